import { createHash } from 'node:crypto';
import type { Json } from '../../core/base/json.js';
import type { ResourceToAdd } from './read-account.js';
import {
  type CloudFormationTemplate,
  type DeploymentTarget,
  type StackOutputReference,
  type TemplateResource,
  TemplateValueResolver,
} from './template-values.js';

/** The resources that a CloudFormation template would create, as far as groups need them. */
export interface TemplateGroups {
  /** The resources that the groups reference, in the form that `Cloud.Add` takes. */
  readonly facts: readonly ResourceToAdd[];
  /** The groups, in the order in which CloudFormation creates them. */
  readonly groups: readonly TemplateGroup[];
}

interface TemplateGroup {
  readonly id: string;
  readonly properties: Json;
  /** Whether the deployment waits until the group has converged. */
  readonly waits: boolean;
  readonly onRemoval: 'destroy' | 'unwatch' | 'retain';
}

const GROUP = 'Custom::HoldfastGroup';
const PREFIXES: Readonly<Record<string, string>> = {
  'AWS::EC2::VPC': 'vpc',
  'AWS::EC2::Subnet': 'subnet',
  'AWS::EC2::SecurityGroup': 'sg',
  'AWS::EC2::NetworkInterface': 'eni',
};

const NETWORK_ID = /^(?:vpc|subnet|sg)-/;

/** The account of the local cloud. */
const ACCOUNT = '000000000000';

/**
 * Reads a template's text as if it were deployed to the local cloud. `otherStacks` has the texts of the templates whose outputs
 * it may use, by stack.
 * @throws when the text is not a template, or uses an unsupported feature.
 */
export const parseTemplateForLocalCloud = (
  text: string,
  region: string,
  otherStacks: ReadonlyMap<string, string> = new Map(),
): TemplateGroups => {
  const template: unknown = readJson(text);
  if (!isTemplate(template)) throw new Error('it has no Resources: give a template that cdk synth wrote');
  const producers = new Map<string, CloudFormationTemplate>();
  const place = { region, account: ACCOUNT, outputOf };
  function outputOf(wanted: StackOutputReference): unknown {
    for (const [stack, other] of otherStacks) {
      if ('stack' in wanted && wanted.stack !== stack) continue;
      try {
        const producer: CloudFormationTemplate = producers.get(stack) ?? JSON.parse(other);
        const [, output] =
          Object.entries(producer.Outputs ?? {}).find(([name, { Export }]) =>
            'stack' in wanted ? name === wanted.output : Export?.Name === wanted.exported,
          ) ?? [];
        if (output === undefined) continue;
        const value = valuesOf(producer, place).resolve(output.Value);
        if (NETWORK_ID.test(String(value))) producers.set(stack, producer);
        return value;
      } catch {
        // An output that cannot be resolved is ignored. The local cloud cannot know every value, and most of them only end up in a
        // script.
      }
    }
    return undefined;
  }
  const { facts, groups } = groupsOfTemplate(template, place);
  const imported: ResourceToAdd[] = [];
  // Adds the networks of the stacks whose outputs are used. Resolving one can add a further stack to `producers`, which the loop
  // then visits too.
  for (const it of producers.values()) imported.push(...networkOf(it, valuesOf(it, place)));
  return { facts: [...imported, ...facts], groups };
};

const readJson = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new Error('it is not JSON: give a template that cdk synth wrote', { cause });
  }
};

const isTemplate = (value: unknown): value is CloudFormationTemplate =>
  typeof value === 'object' &&
  value !== null &&
  'Resources' in value &&
  typeof value.Resources === 'object' &&
  value.Resources !== null;

type Account = Pick<DeploymentTarget, 'region' | 'account' | 'outputOf'>;

const valuesOf = (template: CloudFormationTemplate, account: Account): TemplateValueResolver => {
  const names = Object.entries(template.Resources).flatMap(([id, { Type }]) =>
    PREFIXES[Type] ? [[id, idFor(PREFIXES[Type], id)]] : [],
  );
  return new TemplateValueResolver(template, { ...account, names: Object.fromEntries(names) });
};

/** A template's subnets, security groups and target groups. */
const networkOf = (
  template: CloudFormationTemplate,
  values: TemplateValueResolver,
): readonly ResourceToAdd[] =>
  Object.entries(template.Resources).flatMap(([id, { Type, Properties = {} }]): ResourceToAdd[] => {
    const text = (value: unknown): string => values.text(value);
    const ID = idFor(PREFIXES[Type] ?? '', id);
    switch (Type) {
      case 'AWS::EC2::Subnet': {
        const [zone, cidr] = [text(Properties.AvailabilityZone), text(Properties.CidrBlock)];
        return [{ Kind: 'subnets', ID, Fields: { zone, cidr, vpc: text(Properties.VpcId) } }];
      }
      case 'AWS::EC2::SecurityGroup':
        return [{ Kind: 'security-groups', ID, Fields: { name: id, vpc: text(Properties.VpcId) } }];
      case 'AWS::ElasticLoadBalancingV2::TargetGroup': {
        const { VpcId, TargetType, TargetGroupAttributes: attributes } = Properties;
        const delay: unknown = Array.isArray(attributes)
          ? attributes.find((it) => it?.Key === 'deregistration_delay.timeout_seconds')?.Value
          : undefined;
        const Fields = {
          ...(VpcId === undefined ? {} : { vpc: text(VpcId) }),
          ...(TargetType === undefined ? {} : { type: text(TargetType) }),
          // The local cloud cannot resolve a dynamic reference, and keeps the default.
          ...(typeof delay === 'string' && /^\d{1,4}$/.test(delay) && { 'deregistration-delay': delay }),
        };
        return [{ Kind: 'target-groups', ID: text({ Ref: id }), Fields }];
      }
      default:
        return [];
    }
  });

/** Reads a synthesized template as a deployment to that account and region would. The same template gives the same ids. */
export const groupsOfTemplate = (
  template: CloudFormationTemplate,
  { region, account, outputOf }: Account,
): TemplateGroups => {
  const resources = Object.entries(template.Resources);
  const values = valuesOf(template, { region, account, ...(outputOf && { outputOf }) });
  const text = (value: unknown): string => values.text(value);
  const facts = networkOf(template, values);
  const groups = inOrder(resources.filter(([, { Type }]) => Type === GROUP)).map(
    ({ Properties = {}, DeletionPolicy }): TemplateGroup => ({
      id: text(Properties.GroupId),
      properties: JSON.parse(text(Properties.Properties)) as Json,
      waits: String(Properties.Wait) !== 'false',
      onRemoval: String(DeletionPolicy).startsWith('Retain')
        ? 'retain'
        : Properties.OnDelete === 'destroy'
          ? 'destroy'
          : 'unwatch',
    }),
  );
  const declared = JSON.stringify(groups);
  // These resources are added after the subnets. Alarms that no group names are left out: they are the control plane's own, or not
  // needed here.
  const named = resources.flatMap(([id, { Type, Properties = {} }]): ResourceToAdd[] => {
    const isAlarm = /^AWS::CloudWatch::(?:Composite)?Alarm$/.test(Type);
    if (!isAlarm && Type !== 'AWS::EC2::NetworkInterface') return [];
    const ID = text({ Ref: id });
    if (!declared.includes(JSON.stringify(ID))) return [];
    if (isAlarm) return [{ Kind: 'alarms', ID, Fields: {} }];
    const { SubnetId, PrivateIpAddress } = Properties;
    const address = PrivateIpAddress === undefined ? {} : { address: text(PrivateIpAddress) };
    return [{ Kind: 'network-interfaces', ID, Fields: { subnet: text(SubnetId), ...address } }];
  });
  return { facts: [...facts, ...named], groups };
};

const idFor = (prefix: string, id: string): string =>
  `${prefix}-${createHash('sha256').update(id).digest('hex').slice(0, 17)}`;

/** Sorts resources so that each follows its dependencies. */
const inOrder = (
  resources: readonly (readonly [id: string, TemplateResource])[],
): readonly TemplateResource[] => {
  const made = new Set<string>();
  const ordered: TemplateResource[] = [];
  const make = (id: string, resource: TemplateResource): void => {
    if (made.has(id)) return;
    made.add(id);
    const needs = [resource.DependsOn ?? []].flat().map(String);
    for (const [other, needed] of resources) if (needs.includes(other)) make(other, needed);
    ordered.push(resource);
  };
  for (const [id, resource] of resources) make(id, resource);
  return ordered;
};
