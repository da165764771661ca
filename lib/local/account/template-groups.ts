import { createHash } from 'node:crypto';
import type { Json } from '../../core/base/json.js';
import type { AccountFact } from './read-account.js';
import { type Place, type Template, type TemplateResource, TemplateValues } from './template-values.js';

/** The resources that a CloudFormation template would create, as far as groups need them. */
export interface TemplateGroups {
  /** The resources that the groups reference, in the form that `Cloud.Add` takes. */
  readonly facts: readonly AccountFact[];
  /** The groups, in the order in which CloudFormation creates them. */
  readonly groups: readonly { readonly id: string; readonly properties: Json }[];
}

const GROUP = 'Custom::HoldfastGroup';
const PREFIXES: Readonly<Record<string, string>> = {
  'AWS::EC2::VPC': 'vpc',
  'AWS::EC2::Subnet': 'subnet',
  'AWS::EC2::SecurityGroup': 'sg',
  'AWS::EC2::NetworkInterface': 'eni',
};

/** The account of the local cloud. */
const ACCOUNT = '000000000000';

/**
 * Reads a template's text as if it were deployed to the local cloud.
 * @throws when the text is not a template, or uses an unsupported feature.
 */
export const localTemplate = (text: string, region: string): TemplateGroups => {
  const template: unknown = readJson(text);
  if (!isTemplate(template)) throw new Error('it has no Resources: give a template that cdk synth wrote');
  return templateGroups(template, { region, account: ACCOUNT });
};

const readJson = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new Error('it is not JSON: give a template that cdk synth wrote', { cause });
  }
};

const isTemplate = (value: unknown): value is Template =>
  typeof value === 'object' &&
  value !== null &&
  'Resources' in value &&
  typeof value.Resources === 'object' &&
  value.Resources !== null;

/** Reads a synthesized template as a deployment to that account and region would. The same template gives the same ids. */
export const templateGroups = (
  template: Template,
  { region, account }: Pick<Place, 'region' | 'account'>,
): TemplateGroups => {
  const resources = Object.entries(template.Resources);
  const names = Object.fromEntries(
    resources.flatMap(([id, { Type }]) => (PREFIXES[Type] ? [[id, idFor(PREFIXES[Type], id)]] : [])),
  );
  const values = new TemplateValues(template, { region, account, names });
  const text = (value: unknown): string => values.text(value);
  const facts = resources.flatMap(([id, { Type, Properties = {} }]): AccountFact[] => {
    const ID = names[id] ?? '';
    switch (Type) {
      case 'AWS::EC2::Subnet': {
        const [zone, cidr] = [text(Properties.AvailabilityZone), text(Properties.CidrBlock)];
        return [{ Kind: 'subnets', ID, Fields: { zone, cidr, vpc: text(Properties.VpcId) } }];
      }
      case 'AWS::EC2::SecurityGroup':
        return [{ Kind: 'security-groups', ID, Fields: { name: id, vpc: text(Properties.VpcId) } }];
      case 'AWS::ElasticLoadBalancingV2::TargetGroup': {
        const { VpcId, TargetType } = Properties;
        const Fields = {
          ...(VpcId === undefined ? {} : { vpc: text(VpcId) }),
          ...(TargetType === undefined ? {} : { type: text(TargetType) }),
        };
        return [{ Kind: 'target-groups', ID: text({ Ref: id }), Fields }];
      }
      default:
        return [];
    }
  });
  const groups = inOrder(resources.filter(([, { Type }]) => Type === GROUP)).map(({ Properties = {} }) => ({
    id: text(Properties.GroupId),
    properties: JSON.parse(text(Properties.Properties)) as Json,
  }));
  const declared = JSON.stringify(groups);
  // These follow the subnets. Alarms that no group names are the control plane's own, or of no use here.
  const named = resources.flatMap(([id, { Type, Properties = {} }]): AccountFact[] => {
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
