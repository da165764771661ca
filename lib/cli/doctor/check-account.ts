import { DescribeAddressesCommand } from '@aws-sdk/client-ec2';
import { GetRoleCommand } from '@aws-sdk/client-iam';
import { GetAccountSettingsCommand } from '@aws-sdk/client-lambda';
import { GetParameterCommand, paginateListDocuments } from '@aws-sdk/client-ssm';
import { FUNCTION_NAMES, RECONCILE_CONCURRENCY } from '../../core/deployment.js';
import type { GroupSpec } from '../../core/spec/group-spec.js';
import { collectPages, type DoctorAccount, quotaIncreaseCommand, readServiceQuota } from './account.js';
import {
  type DoctorFinding,
  failedVerdict,
  okVerdict,
  runDoctorCheck,
  undefinedOnAwsError,
  warningVerdict,
} from './finding.js';
import { checkNamedResources, readGroupAccountRequirements } from './group-needs.js';
import { isAmazonPool } from './template-needs.js';

/** The bootstrap version that the CDK's `DefaultStackSynthesizer` requires, and its default qualifier. */
const BOOTSTRAP_VERSION = 6;
const DEFAULT_QUALIFIER = 'hnb659fds';

export const checkCdkBootstrap = (
  { ssm, region }: DoctorAccount,
  qualifier = DEFAULT_QUALIFIER,
): Promise<DoctorFinding> =>
  runDoctorCheck('bootstrap', 'CDK bootstrap', async () => {
    const Name = `/cdk-bootstrap/${qualifier}/version`;
    const found = await ssm
      .send(new GetParameterCommand({ Name }))
      .catch(undefinedOnAwsError('ParameterNotFound'));
    const run = `npx cdk bootstrap${qualifier === DEFAULT_QUALIFIER ? '' : ` --qualifier ${qualifier}`}`;
    if (found === undefined)
      return failedVerdict(
        `${region} has none; run "${run}". If you deploy the plain template, give --without-cdk`,
      );
    const version = found.Parameter?.Value;
    return Number(version) >= BOOTSTRAP_VERSION
      ? okVerdict(`version ${version}`)
      : failedVerdict(`version ${version} is older than ${BOOTSTRAP_VERSION}; run "${run}"`);
  });

const CONCURRENT_EXECUTIONS = 'L-B99A9384';

/** Checks that the account's Lambda concurrency is enough to reconcile all groups at once, plus one call of each other function. */
export const checkLambdaConcurrency = (account: DoctorAccount, groups: number): Promise<DoctorFinding> =>
  runDoctorCheck('lambda', 'Lambda concurrency', async () => {
    const { AccountLimit } = await account.lambda.send(new GetAccountSettingsCommand({}));
    const limit = AccountLimit?.UnreservedConcurrentExecutions ?? AccountLimit?.ConcurrentExecutions ?? 0;
    const others = FUNCTION_NAMES.length - 1;
    const needed = Math.min(Math.max(groups, 1), RECONCILE_CONCURRENCY) + others;
    if (limit < needed)
      return warningVerdict(
        `${limit} unreserved, and the control plane may need ${needed}, so some passes will be late. Raise it: ${quotaIncreaseCommand(account, 'lambda', CONCURRENT_EXECUTIONS, 1000)}`,
      );
    return okVerdict(
      `${limit} unreserved${limit < RECONCILE_CONCURRENCY + others ? `, enough for ${limit - others} groups` : ''}`,
    );
  });

const SSM_DOCUMENTS = 'L-60D2045D';

/**
 * Checks that the quota of SSM documents has room for the deployment.
 * @param needed how many the deployment creates; 0 after it.
 */
export const checkSsmDocumentQuota = (account: DoctorAccount, needed: number): Promise<DoctorFinding> =>
  runDoctorCheck('documents', 'SSM documents', async () => {
    const pages = paginateListDocuments(
      { client: account.ssm },
      { Filters: [{ Key: 'Owner', Values: ['Self'] }] },
    );
    const [own, quota] = await Promise.all([
      collectPages(pages, (page) => page.DocumentIdentifiers),
      readServiceQuota(account, 'ssm', SSM_DOCUMENTS),
    ]);
    const seen = `${own.length} of ${quota} are in use${needed === 0 ? '' : `, and the deployment creates ${needed}`}`;
    return own.length + needed <= quota
      ? okVerdict(seen)
      : failedVerdict(
          `${seen}. Delete documents, let clusters share a control plane, or ask AWS Support to raise the quota`,
        );
  });

const ELASTIC_IPS = 'L-0263D0A3';

/**
 * Checks the quota of Elastic IP addresses, of which the CDK gives each NAT gateway one. EC2 also lists the addresses that a load
 * balancer manages, which do not count towards the quota (github.com/jantman/awslimitchecker, issue 594).
 */
export const checkElasticIps = (account: DoctorAccount, needed: number): Promise<DoctorFinding> =>
  runDoctorCheck('elastic-ips', 'Elastic IP addresses', async () => {
    const [{ Addresses = [] }, quota] = await Promise.all([
      account.ec2.send(new DescribeAddressesCommand({})),
      readServiceQuota(account, 'ec2', ELASTIC_IPS),
    ]);
    const used = Addresses.filter((it) => !it.ServiceManaged && isAmazonPool(it.PublicIpv4Pool)).length;
    const seen = `${used} of ${quota} are in use, and the deployment creates ${needed}`;
    return used + needed <= quota
      ? okVerdict(seen)
      : warningVerdict(
          `${seen}. If it is deployed already, give --stack. Otherwise release addresses, or raise the quota: ${quotaIncreaseCommand(account, 'ec2', ELASTIC_IPS, used + needed)}`,
        );
  });

const SERVICE_ROLES = {
  spot: { name: 'AWSServiceRoleForEC2Spot', createdBy: 'the first Spot launch' },
  elasticloadbalancing: {
    name: 'AWSServiceRoleForElasticLoadBalancing',
    createdBy: 'the first load balancer',
  },
} as const;

/** Checks that the service-linked roles that the groups need exist. */
export async function checkServiceRoles(
  account: DoctorAccount,
  groups: readonly GroupSpec[],
): Promise<readonly DoctorFinding[]> {
  const findings = await checkNamedResources<keyof typeof SERVICE_ROLES>(
    'service-roles',
    groups,
    async (spec) => {
      const { isAllSpot, hasTargetGroups } = await readGroupAccountRequirements(account, spec);
      return [
        ...(isAllSpot || spec.spot ? (['spot'] as const) : []),
        ...(hasTargetGroups ? (['elasticloadbalancing'] as const) : []),
      ].map((use) => ({ name: SERVICE_ROLES[use].name, use }));
    },
    async (RoleName, service) =>
      (await account.iam
        .send(new GetRoleCommand({ RoleName }))
        .catch(undefinedOnAwsError('NoSuchEntityException')))
        ? okVerdict('exists')
        : warningVerdict(
            `is missing. AWS creates it with ${SERVICE_ROLES[service].createdBy}, unless a permissions boundary or your organization forbids that. To create it now: aws iam create-service-linked-role --aws-service-name ${service}.amazonaws.com`,
          ),
  );
  return findings.length > 0
    ? findings
    : [{ check: 'service-roles', subject: 'service-linked roles', ...okVerdict('none is needed') }];
}
