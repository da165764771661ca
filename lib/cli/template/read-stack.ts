import {
  DescribeStacksCommand,
  GetTemplateCommand,
  paginateListExports,
  paginateListStackResources,
  type Stack,
} from '@aws-sdk/client-cloudformation';
import { GetParameterCommand, SSMServiceException } from '@aws-sdk/client-ssm';
import { parse } from 'yaml';
import { contentHash } from '../../core/base/content-hash.js';
import type { Json } from '../../core/base/json.js';
import { type AccountClients, collectPages } from '../doctor/account.js';
import { CommandFailure, usageError } from '../failure.js';
import type { SynthesizedStack } from './read-template.js';
import { ReferenceResolver } from './references.js';
import {
  asObjectOrEmpty,
  type CfnTemplate,
  type DeployedStack,
  type ProducerStack,
  templateSectionOf,
} from './template.js';

type Clients = Pick<AccountClients, 'region' | 'cloudFormation' | 'ssm'>;

/** The states in which a stack has no resources, so that the CDK creates it anew. */
const EMPTY = ['REVIEW_IN_PROGRESS', 'ROLLBACK_COMPLETE'];

/**
 * Reads the deployed stack that a template would update. `readers` names the stacks whose use of this stack's outputs led to this
 * read.
 */
export async function readDeployedStack(
  clients: Clients,
  synthesized: SynthesizedStack,
  readers: readonly string[] = [],
): Promise<DeployedStack> {
  const { stack: wanted, template: next } = synthesized;
  const { cloudFormation: client, region } = clients;
  const { name: StackName } = wanted;
  if ((wanted.region ?? region) !== region)
    throw usageError(
      `stack "${StackName}" is for ${wanted.region}, not ${region}: give --region ${wanted.region}`,
    );
  const stack = await describeStack(clients, StackName);
  const [, partition, , , account] = stack?.StackId?.split(':') ?? [];
  if (account !== undefined && (wanted.account ?? account) !== account)
    throw usageError(
      `stack "${StackName}" is for account ${wanted.account}, not ${account}: give its --profile`,
    );
  // The body may be YAML, because the CDK sends a small template in that format.
  const body = stack && (await client.send(new GetTemplateCommand({ StackName }))).TemplateBody;
  const template = asObjectOrEmpty(
    body?.startsWith('{') ? JSON.parse(body) : parse(body ?? '', { logLevel: 'error' }),
  );
  const resources = stack
    ? await collectPages(
        paginateListStackResources({ client }, { StackName }),
        (it) => it.StackResourceSummaries,
      )
    : [];
  const imports = JSON.stringify([template, next]).includes('"Fn::ImportValue"');
  const exports = imports ? await collectPages(paginateListExports({ client }, {}), (it) => it.Exports) : [];
  const producers = new Map<string, ProducerStack>();
  const path = [...readers, StackName];
  for (const name of new Set(producersIn([template, next], region)))
    if (!path.includes(name))
      producers.set(
        name,
        await readProducer(clients, name, await synthesized.sibling(name, region), stack, path),
      );
  const pseudo = Object.entries({
    'AWS::Partition': partition,
    'AWS::Region': region,
    'AWS::AccountId': account ?? wanted.account,
    'AWS::StackName': StackName,
    'AWS::StackId': stack?.StackId,
    'AWS::URLSuffix': partition === 'aws' ? 'amazonaws.com' : undefined,
  });
  const hidden = templateSectionOf(template, 'Parameters');
  const given = (stack?.Parameters ?? []).filter(
    (it) => String(hidden.get(it.ParameterKey ?? '')?.NoEcho) !== 'true',
  );
  return {
    template,
    resources: mapOf(resources.map((it) => [it.LogicalResourceId, it.PhysicalResourceId])),
    parameters: mapOf([
      ...pseudo,
      ...given.map((it): Entry => [it.ParameterKey, it.ResolvedValue ?? it.ParameterValue]),
    ]),
    nextParameters: mapOf([...pseudo, ...(await nextParameters(clients, stack, next))]),
    exports: mapOf(exports.map((it) => [it.Name, it.Value])),
    producers,
  };
}

/** The names of the stacks of this account and region whose outputs a template reads. */
function producersIn(value: Json | undefined, region: string): readonly string[] {
  if (typeof value !== 'object' || value === null) return [];
  const { StackName, Region, RoleArn } = asObjectOrEmpty(asObjectOrEmpty(value)['Fn::GetStackOutput']);
  if (typeof StackName !== 'string') return Object.values(value).flatMap((it) => producersIn(it, region));
  return RoleArn === undefined && (typeof Region !== 'string' || Region === region) ? [StackName] : [];
}

async function readProducer(
  clients: Clients,
  name: string,
  synthesized: SynthesizedStack | undefined,
  reader: Stack | undefined,
  readers: readonly string[],
): Promise<ProducerStack> {
  const stack = await describeStack(clients, name);
  const outputs = mapOf((stack?.Outputs ?? []).map((it) => [it.OutputKey, it.OutputValue]));
  const references =
    synthesized &&
    ReferenceResolver.of(await readDeployedStack(clients, synthesized, readers), synthesized.template);
  const changes = (key: string) =>
    references !== undefined &&
    contentHash(references.before.output(key)) !== contentHash(references.after.output(key));
  return {
    outputs,
    changing: new Set([...outputs.keys()].filter(changes)),
    isNewer: deployedAt(stack) > deployedAt(reader),
  };
}

const deployedAt = (stack: Stack | undefined): number =>
  (stack?.LastUpdatedTime ?? stack?.CreationTime)?.getTime() ?? 0;

type Entry = readonly [string | undefined, string | undefined];

const mapOf = (entries: readonly Entry[]): ReadonlyMap<string, string> =>
  new Map(
    entries.flatMap(([key, value]) => (key === undefined || value === undefined ? [] : [[key, value]])),
  );

async function describeStack({ cloudFormation }: Clients, StackName: string): Promise<Stack | undefined> {
  const described = await cloudFormation
    .send(new DescribeStacksCommand({ StackName }))
    .catch((error: unknown) => {
      // CloudFormation has no code of its own for a missing stack.
      if (error instanceof Error && error.message.endsWith('does not exist')) return undefined;
      throw error;
    });
  const [stack] = described?.Stacks ?? [];
  const status = stack?.StackStatus ?? '';
  if (stack === undefined || EMPTY.includes(status)) return undefined;
  if (status.endsWith('_COMPLETE')) return stack;
  throw new CommandFailure(
    'Refused',
    `stack "${StackName}" is ${status}, so its resources may differ from its template: compare it once it is complete`,
  );
}

/**
 * Returns the values that a template's parameters will have in the next deployment. `cdk deploy` keeps a parameter's previous
 * value, and uses the default for a new one. CloudFormation reads Parameter Store again in each deployment, so a new image needs no
 * change of the template.
 */
function nextParameters(
  { ssm }: Clients,
  stack: Stack | undefined,
  next: CfnTemplate,
): Promise<readonly Entry[]> {
  const used = JSON.stringify([next.Resources, next.Conditions]);
  const parameters = [...templateSectionOf(next, 'Parameters')].filter(([id]) => used.includes(id));
  return Promise.all(
    parameters.map(async ([id, { Type, Default, NoEcho }]): Promise<Entry> => {
      const previous = stack?.Parameters?.find((it) => it.ParameterKey === id)?.ParameterValue;
      const value = String(NoEcho) === 'true' ? undefined : (previous ?? Default?.toString());
      if (value === undefined || !String(Type).startsWith('AWS::SSM::Parameter::Value')) return [id, value];
      const read = await ssm.send(new GetParameterCommand({ Name: value })).catch((error: unknown) => {
        if (error instanceof SSMServiceException) return undefined;
        throw error;
      });
      return [id, read?.Parameter?.Value];
    }),
  );
}
