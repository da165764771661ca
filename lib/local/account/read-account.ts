import {
  DescribeImagesCommand,
  DescribeKeyPairsCommand,
  EC2Client,
  EC2ServiceException,
  type Filter,
  paginateDescribeLaunchTemplateVersions,
  paginateDescribeNetworkInterfaces,
  paginateDescribeSecurityGroups,
  paginateDescribeSubnets,
} from '@aws-sdk/client-ec2';
import {
  DescribeTargetGroupsCommand,
  ElasticLoadBalancingV2Client,
  TargetGroupNotFoundException,
} from '@aws-sdk/client-elastic-load-balancing-v2';
import { GetParametersCommand, SSMClient } from '@aws-sdk/client-ssm';
import type { Json, JsonObject } from '../../core/base/json.js';
import { type ReferencedResources, referencedResourcesOf } from './referenced-resources.js';

export interface AccountClients {
  readonly ec2: EC2Client;
  readonly ssm: SSMClient;
  readonly elb: ElasticLoadBalancingV2Client;
}

/** A resource of the account, in the form that `Cloud.Add` takes. */
export interface ResourceToAdd {
  readonly Kind: string;
  readonly ID: string;
  readonly Fields: JsonObject;
}

export interface AccountLookupResult {
  readonly found: readonly ResourceToAdd[];
  /** The referenced resources that do not exist, such as `image ami-0abc`. */
  readonly missing: readonly string[];
}

export const accountClients = (config: {
  readonly profile?: string;
  readonly region?: string;
}): AccountClients => ({
  ec2: new EC2Client(config),
  ssm: new SSMClient(config),
  elb: new ElasticLoadBalancingV2Client(config),
});

/**
 * Looks up the resources that documents reference. It only reads: `ec2:Describe*`, `ssm:GetParameters` and
 * `elasticloadbalancing:Describe*`.
 */
export async function readReferencedResources(
  clients: AccountClients,
  documents: readonly Json[],
): Promise<AccountLookupResult> {
  const named = documents.map(referencedResourcesOf);
  const templates = await Promise.all(
    named.flatMap(({ launchTemplates }) => launchTemplates).map((one) => readTemplate(clients, one)),
  );
  const inside = templates.flatMap(({ versions }) =>
    versions.map((version) => referencedResourcesOf({ RunInstancesInput: version })),
  );
  const all = (key: TextsOf) => [...new Set([...named, ...inside].flatMap((one) => one[key]))];
  const parameters = await readParameters(clients, all('parameters'));
  const ids = [...new Set([...all('images'), ...parameters.map(({ Fields }) => String(Fields.value))])];
  const own = [...new Set(named.flatMap(({ interfaces }) => interfaces.map(({ id }) => id)))];
  const interfaces = await readInterfaces(clients, own);
  const around = interfaces.map(({ Fields }) => String(Fields.subnet));
  const subnets = await readSubnets(clients, [...new Set([...all('subnets'), ...around])]);
  const facts = [
    ...subnets,
    ...interfaces,
    ...(await readImages(clients, ids)),
    ...(await readGroups(clients, 'group-id', all('securityGroups'))),
    ...(await readGroups(clients, 'group-name', all('securityGroupNames'))),
    ...(await readKeyPairs(clients, all('keyPairs'))),
    ...parameters,
    ...(await readTargetGroups(clients, all('targetGroups'))),
    ...templates.flatMap(({ fact }) => fact ?? []),
  ];
  const there = new Set(facts.flatMap(({ ID, Fields }) => [ID, String(Fields.name)]));
  const missing = [
    ...WORDS.flatMap(([what, key]) =>
      (key === 'images' ? ids : all(key)).flatMap((id) => (there.has(id) ? [] : [`${what} ${id}`])),
    ),
    ...own.flatMap((id) => (there.has(id) ? [] : [`network interface ${id}`])),
    ...templates.flatMap(({ fact, name }) => (fact ? [] : [`launch template ${name}`])),
  ];
  return { found: facts, missing };
}

type TextsOf = Exclude<keyof ReferencedResources, 'launchTemplates' | 'interfaces'>;

const WORDS: readonly (readonly [what: string, key: TextsOf])[] = [
  ['image', 'images'],
  ['subnet', 'subnets'],
  ['security group', 'securityGroups'],
  ['security group', 'securityGroupNames'],
  ['key pair', 'keyPairs'],
  ['parameter', 'parameters'],
  ['target group', 'targetGroups'],
];

/**
 * Returns a request with one filter, which skips missing resources instead of failing. EC2 allows 200 values, and documents name
 * far fewer.
 */
const only = (Name: string, Values: readonly string[]): { Filters: Filter[] } => ({
  Filters: [{ Name, Values: [...Values] }],
});

const some = async (
  ids: readonly string[],
  ask: () => Promise<readonly ResourceToAdd[]>,
): Promise<readonly ResourceToAdd[]> => (ids.length === 0 ? [] : ask());

const readImages = ({ ec2 }: AccountClients, ids: readonly string[]) =>
  some(ids, async () => {
    const found: ResourceToAdd[] = [];
    let NextToken: string | undefined;
    do {
      const page = await ec2.send(new DescribeImagesCommand({ ...only('image-id', ids), NextToken }));
      for (const { ImageId: ID = '', Name = ID, Architecture, Platform } of page.Images ?? []) {
        const architecture = Architecture === undefined ? {} : { architecture: Architecture };
        found.push({
          Kind: 'images',
          ID,
          Fields: { name: Name, ...architecture, ...(Platform && { platform: 'windows' }) },
        });
      }
      NextToken = page.NextToken;
    } while (NextToken);
    return found;
  });

const readSubnets = ({ ec2 }: AccountClients, ids: readonly string[]) =>
  some(ids, async () => {
    const found: ResourceToAdd[] = [];
    for await (const { Subnets = [] } of paginateDescribeSubnets({ client: ec2 }, only('subnet-id', ids))) {
      for (const { SubnetId: ID = '', AvailabilityZone = '', CidrBlock = '', VpcId = '' } of Subnets) {
        const Fields = { zone: AvailabilityZone, cidr: CidrBlock, vpc: VpcId };
        found.push({ Kind: 'subnets', ID, Fields });
      }
    }
    return found;
  });

const readInterfaces = ({ ec2 }: AccountClients, ids: readonly string[]) =>
  some(ids, async () => {
    const found: ResourceToAdd[] = [];
    const pages = paginateDescribeNetworkInterfaces({ client: ec2 }, only('network-interface-id', ids));
    for await (const { NetworkInterfaces = [] } of pages) {
      for (const one of NetworkInterfaces) {
        const { NetworkInterfaceId: ID = '', SubnetId = '', PrivateIpAddress = '', Association } = one;
        const publicIp = Association?.PublicIp === undefined ? {} : { 'public-ip': Association.PublicIp };
        const Fields = { subnet: SubnetId, address: PrivateIpAddress, ...publicIp };
        found.push({ Kind: 'network-interfaces', ID, Fields });
      }
    }
    return found;
  });

const readGroups = ({ ec2 }: AccountClients, by: string, values: readonly string[]) =>
  some(values, async () => {
    const found: ResourceToAdd[] = [];
    const pages = paginateDescribeSecurityGroups({ client: ec2 }, only(by, values));
    for await (const { SecurityGroups = [] } of pages) {
      for (const { GroupId: ID = '', GroupName = ID, VpcId = '' } of SecurityGroups) {
        found.push({ Kind: 'security-groups', ID, Fields: { name: GroupName, vpc: VpcId } });
      }
    }
    return found;
  });

const readKeyPairs = ({ ec2 }: AccountClients, names: readonly string[]) =>
  some(names, async () => {
    const { KeyPairs = [] } = await ec2.send(new DescribeKeyPairsCommand(only('key-name', names)));
    return KeyPairs.map(({ KeyName: ID = '' }) => ({ Kind: 'key-pairs', ID, Fields: {} }));
  });

/** SSM's limit on names per request. */
const MAX_PARAMETER_NAMES_PER_READ = 10;

const readParameters = ({ ssm }: AccountClients, names: readonly string[]) =>
  some(names, async () => {
    const found: ResourceToAdd[] = [];
    for (let at = 0; at < names.length; at += MAX_PARAMETER_NAMES_PER_READ) {
      const Names = names.slice(at, at + MAX_PARAMETER_NAMES_PER_READ);
      const { Parameters = [] } = await ssm.send(new GetParametersCommand({ Names }));
      for (const { Name = '', Value = '', Selector = '' } of Parameters) {
        found.push({ Kind: 'parameters', ID: `${Name}${Selector}`, Fields: { value: Value } });
      }
    }
    return found;
  });

/** Reads target groups one at a time, because ELB fails a whole list for one missing target group. */
const readTargetGroups = ({ elb }: AccountClients, arns: readonly string[]) =>
  some(arns, async () => {
    const found: ResourceToAdd[] = [];
    for (const arn of arns) {
      try {
        const command = new DescribeTargetGroupsCommand({ TargetGroupArns: [arn] });
        const { TargetGroups = [] } = await elb.send(command);
        for (const { VpcId = '' } of TargetGroups) {
          found.push({ Kind: 'target-groups', ID: arn, Fields: { vpc: VpcId } });
        }
      } catch (error) {
        if (!(error instanceof TargetGroupNotFoundException)) throw error;
      }
    }
    return found;
  });

interface LaunchTemplateLookup {
  readonly name: string;
  readonly versions: readonly Json[];
  readonly fact?: ResourceToAdd;
}

/** Reads every version of a launch template, so that each keeps its number. */
const readTemplate = async (
  { ec2 }: AccountClients,
  { id, name = id ?? '' }: ReferencedResources['launchTemplates'][number],
): Promise<LaunchTemplateLookup> => {
  const which = id === undefined ? { LaunchTemplateName: name } : { LaunchTemplateId: id };
  const versions: Json[] = [];
  let fact: ResourceToAdd | undefined;
  try {
    for await (const page of paginateDescribeLaunchTemplateVersions({ client: ec2 }, which)) {
      for (const version of page.LaunchTemplateVersions ?? []) {
        const { LaunchTemplateId = '', LaunchTemplateName = '', VersionNumber = 1 } = version;
        versions[VersionNumber - 1] = JSON.parse(JSON.stringify(version.LaunchTemplateData ?? {}));
        const before = fact?.Fields.default;
        const standard = version.DefaultVersion ? VersionNumber : before;
        const Fields = { name: LaunchTemplateName, ...(standard && { default: standard }) };
        fact = { Kind: 'launch-templates', ID: LaunchTemplateId, Fields };
      }
    }
  } catch (error) {
    const isMissing = error instanceof EC2ServiceException && error.name.includes('NotFound');
    if (!isMissing) throw error;
  }
  // A deleted version leaves a gap in the numbers.
  const whole = Array.from(versions, (version) => version ?? {});
  if (fact === undefined) return { name, versions: [] };
  return { name, versions: whole, fact: { ...fact, Fields: { ...fact.Fields, versions: whole } } };
};
