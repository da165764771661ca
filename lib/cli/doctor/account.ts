import { CloudFormationClient } from '@aws-sdk/client-cloudformation';
import { EC2Client } from '@aws-sdk/client-ec2';
import { type ContextEntry, IAMClient, SimulatePrincipalPolicyCommand } from '@aws-sdk/client-iam';
import { KMSClient } from '@aws-sdk/client-kms';
import { LambdaClient } from '@aws-sdk/client-lambda';
import {
  GetAWSDefaultServiceQuotaCommand,
  GetServiceQuotaCommand,
  ServiceQuotasClient,
} from '@aws-sdk/client-service-quotas';
import { SNSClient } from '@aws-sdk/client-sns';
import { SSMClient } from '@aws-sdk/client-ssm';
import { proxyClientConfig } from '../target/proxy.js';
import { InconclusiveError, undefinedOnAwsError } from './finding.js';

export type AccountClients = Awaited<ReturnType<typeof accountClients>>;

export interface DoctorAccount extends AccountClients {
  /** Caches a read that many groups share. */
  once<T>(key: string, read: () => Promise<T>): Promise<T>;
}

/** The clients of one account and region. @throws when there is no region, or there are no credentials. */
export async function accountClients(where: { readonly profile?: string; readonly region?: string }) {
  const connection = proxyClientConfig({
    connectionTimeout: 5_000,
    requestTimeout: 30_000,
    socketTimeout: 30_000,
    throwOnRequestTimeout: true,
  });
  const ec2 = new EC2Client({ ...where, ...connection });
  const region = await ec2.config.region();
  // The credentials are resolved once, because a profile may run a program to get them.
  const config = { ...where, ...connection, credentials: await ec2.config.credentials() };
  return {
    region,
    ec2,
    cloudFormation: new CloudFormationClient(config),
    iam: new IAMClient(config),
    kms: new KMSClient(config),
    lambda: new LambdaClient(config),
    quotas: new ServiceQuotasClient(config),
    sns: new SNSClient(config),
    ssm: new SSMClient(config),
  };
}

/** Adds a cache of reads to the clients, for one run of the doctor. */
export function addReadCacheToClients(clients: AccountClients): DoctorAccount {
  const answers = new Map<string, Promise<unknown>>();
  return {
    ...clients,
    once: <T>(key: string, read: () => Promise<T>) => {
      if (!answers.has(key)) answers.set(key, read());
      return answers.get(key) as Promise<T>;
    },
  };
}

/** The account's value of a quota, or AWS's default where none is applied. */
export async function readServiceQuota(
  { quotas }: DoctorAccount,
  ServiceCode: string,
  QuotaCode: string,
): Promise<number> {
  const applied = await quotas
    .send(new GetServiceQuotaCommand({ ServiceCode, QuotaCode }))
    .catch(undefinedOnAwsError('NoSuchResourceException'));
  const { Quota } =
    applied ?? (await quotas.send(new GetAWSDefaultServiceQuotaCommand({ ServiceCode, QuotaCode })));
  if (Quota?.Value === undefined) throw new Error(`Service Quotas has no value for ${QuotaCode}`);
  return Quota.Value;
}

export const quotaIncreaseCommand = (
  { region }: DoctorAccount,
  service: string,
  code: string,
  value: number,
): string =>
  `aws service-quotas request-service-quota-increase --region ${region} --service-code ${service} --quota-code ${code} --desired-value ${value}`;

/**
 * The actions that IAM's simulator denies a role, by its policies and its boundary.
 * @throws {InconclusiveError} when the organization's policies deny one.
 */
export async function deniedActions(
  { iam, region }: DoctorAccount,
  role: string,
  actions: readonly string[],
  resource = '*',
  context: Readonly<Record<string, string | boolean>> = {},
): Promise<readonly string[]> {
  const { EvaluationResults = [] } = await iam.send(
    new SimulatePrincipalPolicyCommand({
      PolicySourceArn: role,
      ActionNames: [...actions],
      ResourceArns: [resource],
      ContextEntries: Object.entries<string | boolean>({ 'aws:RequestedRegion': region, ...context }).map(
        ([ContextKeyName, value]): ContextEntry => ({
          ContextKeyName,
          ContextKeyType: typeof value === 'boolean' ? 'boolean' : 'string',
          ContextKeyValues: [String(value)],
        }),
      ),
    }),
  );
  const denied = actions.filter(
    (action) =>
      !EvaluationResults.some((it) => it.EvalActionName === action && it.EvalDecision === 'allowed'),
  );
  // A denial by an organization's policy is inconclusive, because the policy may depend on request context that the simulator lacks
  // (aws/aws-sdk, issue 102).
  if (
    EvaluationResults.some(
      (it) =>
        it.EvalDecision !== 'allowed' && it.OrganizationsDecisionDetail?.AllowedByOrganizations === false,
    )
  )
    throw new InconclusiveError(
      `a service control policy denies ${denied.join(', ')} to ${role} in IAM's simulator, but may allow the real calls; check its conditions`,
    );
  return denied;
}

/** All items of a paginated answer. */
export async function collectPages<Page, Item>(
  pages: AsyncIterable<Page>,
  itemsOf: (page: Page) => readonly Item[] | undefined,
): Promise<readonly Item[]> {
  const items: Item[] = [];
  for await (const page of pages) items.push(...(itemsOf(page) ?? []));
  return items;
}
