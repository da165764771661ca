import { DescribeLaunchTemplateVersionsCommand, type RunInstancesRequest } from '@aws-sdk/client-ec2';
import { ec2LaunchValueResolver } from '../../aws/ec2/pin-resolver.js';
import { declaredVolumes } from '../../config/keys/volumes.js';
import { instanceId } from '../../core/base/ids.js';
import { mapConcurrently } from '../../core/base/in-flight.js';
import { withoutNulls } from '../../core/base/json.js';
import type { GroupSpec } from '../../core/spec/group-spec.js';
import { ROOT_DEVICE_NAMES } from '../../core/spec/launch-defaults.js';
import { installsSsmAgent } from '../../core/spec/user-data.js';
import type { DeclaredVolume } from '../../core/volumes/volume.js';
import { flavorRegistry } from '../../flavors/index.js';
import type { HealthProbe } from '../../ports/flavor.js';
import type { DoctorAccount } from './account.js';
import {
  type DoctorCheckName,
  type DoctorFinding,
  type DoctorVerdict,
  runDoctorCheck,
  verdictOnError,
} from './finding.js';

/** Properties of `aws/ec2-instance` that have passed its schema, as far as the doctor reads them. */
interface Ec2Properties {
  readonly RunInstancesInput?: Partial<RunInstancesRequest>;
  readonly Subnets?: readonly string[];
  readonly InstanceTypes?: readonly string[];
  readonly InstanceRequirements?: object;
  readonly ImageIds?: object;
  readonly TargetGroupARNs?: readonly string[];
  readonly NetworkInterfaceIds?: Readonly<Record<string, string>>;
}

/** The resources that a group needs in its account. */
export interface GroupAccountRequirements {
  /** Whether the launch request itself asks for Spot. `spec.spot` is the other way to get Spot instances. */
  readonly isAllSpot: boolean;
  /** The subnet IDs; empty for the default subnets, and where there are `interfaces`. */
  readonly subnets: readonly string[];
  readonly interfaces: readonly string[];
  /** The security groups; empty for the VPC's default group. */
  readonly securityGroups: readonly string[];
  /** Whether instances get a public address; absent where the subnet decides. */
  readonly publicAddress: boolean | undefined;
  readonly image: string | undefined;
  /** The name or ARN of the instance profile; absent for the control plane's own. */
  readonly profile: string | undefined;
  /** The name or ID of the launch template. With one, the control plane adds no profile of its own. */
  readonly template: string | undefined;
  /** Each disk's key; `undefined` for the account's default key. */
  readonly disks: readonly { readonly key: string | undefined; readonly isEncrypted: boolean }[];
  readonly hasTargetGroups: boolean;
  /** Whether the group's flavor sends commands to nodes, which needs the SSM agent. */
  readonly usesAgent: boolean;
  /** The nodes download the agent from S3 before their boot script runs. */
  readonly installsAgent: boolean;
  /** The nodes read their cluster's secrets from Parameter Store. */
  readonly usesParameters: boolean;
}

/** EC2's default (API Reference, RunInstances, `InstanceType`). */
const DEFAULT_TYPE = 'm1.small';

/**
 * Returns the resources that a group needs in its account. It reads the launch template where the group names one; the request's
 * values override the template's.
 */
export async function readGroupAccountRequirements(
  account: DoctorAccount,
  spec: GroupSpec,
): Promise<GroupAccountRequirements> {
  const properties = withoutNulls(spec.instance.properties) as Ec2Properties;
  const own = properties.RunInstancesInput ?? {};
  const template = own.LaunchTemplate && (await templateData(account, own.LaunchTemplate));
  const input = { ...template, ...own };
  const [first] = input.NetworkInterfaces ?? [];
  const subnet = own.SubnetId ?? first?.SubnetId;
  const mappings = [...(template?.BlockDeviceMappings ?? []), ...(own.BlockDeviceMappings ?? [])];
  const devices = new Map(mappings.map(({ DeviceName, Ebs }) => [DeviceName, Ebs]));
  const volumes: readonly Pick<DeclaredVolume, 'kmsKey' | 'encrypted'>[] = declaredVolumes(
    spec.instance.properties,
  );
  return {
    isAllSpot: input.InstanceMarketOptions?.MarketType === 'spot',
    subnets: properties.Subnets ?? (subnet === undefined ? [] : [subnet]),
    interfaces: Object.values(properties.NetworkInterfaceIds ?? {}),
    securityGroups: first?.Groups ?? input.SecurityGroupIds ?? input.SecurityGroups ?? [],
    publicAddress: first?.AssociatePublicIpAddress,
    image: input.ImageId,
    profile: input.IamInstanceProfile?.Arn ?? input.IamInstanceProfile?.Name,
    template: own.LaunchTemplate?.LaunchTemplateName ?? own.LaunchTemplate?.LaunchTemplateId,
    disks: [
      ...[...devices].flatMap(([device = '', ebs]) => {
        // Whether Holdfast encrypts this device by default, as it does for the root volume of a new config without a launch
        // template.
        const byDefault = own.LaunchTemplate === undefined && ROOT_DEVICE_NAMES.includes(device);
        return ebs ? [{ key: ebs.KmsKeyId, isEncrypted: ebs.Encrypted ?? byDefault }] : [];
      }),
      // Adds the image's root volume, unless a mapping already covers it.
      ...(ROOT_DEVICE_NAMES.some((it) => devices.get(it))
        ? []
        : [{ key: undefined, isEncrypted: own.LaunchTemplate === undefined }]),
      ...volumes.map(({ kmsKey, encrypted }) => ({ key: kmsKey, isEncrypted: encrypted === true })),
    ],
    hasTargetGroups: (properties.TargetGroupARNs ?? []).length > 0,
    usesAgent: usesAgent(spec),
    installsAgent: installsSsmAgent(spec.instance.properties),
    usesParameters: usesParameters(spec),
  };
}

/** The type that a group launches first. */
export async function firstInstanceTypeOf(account: DoctorAccount, spec: GroupSpec): Promise<string> {
  const properties = withoutNulls(spec.instance.properties) as Ec2Properties;
  const { InstanceTypes, InstanceRequirements, ImageIds, RunInstancesInput: own = {} } = properties;
  if (InstanceRequirements === undefined) {
    const template = own.LaunchTemplate && (await templateData(account, own.LaunchTemplate));
    return InstanceTypes?.[0] ?? own.InstanceType ?? template?.InstanceType ?? DEFAULT_TYPE;
  }
  // Subnets are left out, since those of a template do not exist before its deployment.
  const RunInstancesInput = { ImageId: own.ImageId, LaunchTemplate: own.LaunchTemplate };
  const question = JSON.stringify({ InstanceRequirements, ImageIds, RunInstancesInput });
  const { types } = await account.once(question, () =>
    ec2LaunchValueResolver(account).resolve(JSON.parse(question)),
  );
  return types?.[0]?.name ?? DEFAULT_TYPE;
}

const templateData = (account: DoctorAccount, named: NonNullable<RunInstancesRequest['LaunchTemplate']>) =>
  account.once(`template ${JSON.stringify(named)}`, async () => {
    const { Version = '$Default', ...which } = named;
    const { LaunchTemplateVersions } = await account.ec2.send(
      new DescribeLaunchTemplateVersionsCommand({ ...which, Versions: [String(Version)] }),
    );
    return LaunchTemplateVersions?.[0]?.LaunchTemplateData;
  });

const usesParameters = ({ id, allocation, flavor: { plugin, properties } }: GroupSpec): boolean =>
  flavorRegistry().find(plugin)?.cluster?.(properties, { stack: 'doctor', group: id, allocation }) !==
  undefined;

const usesAgent = ({ id, allocation, flavor: { plugin, properties } }: GroupSpec): boolean => {
  const flavor = flavorRegistry().find(plugin);
  if (flavor === undefined) return true;
  const context = { stack: 'doctor', group: id, allocation };
  const member = { id: instanceId('i-0') };
  const runsOnNodes = (probe: HealthProbe): boolean =>
    probe.kind === 'several'
      ? probe.probes.some(runsOnNodes)
      : probe.kind === 'each' || probe.kind === 'speakers';
  return (
    runsOnNodes(flavor.probe(properties, context, [member])) ||
    flavor.drain(properties, context, member, false) !== undefined
  );
};

/** One resource that a group names. Groups that use the same resource in the same way share a line of the report. */
export interface NamedResource<Use> {
  readonly name: string;
  readonly use: Use;
}

/** The number of concurrent checks. IAM's simulator and Service Quotas allow few calls a second. */
const AT_ONCE = 3;

/** Checks each resource once, however many groups name it. */
export async function checkNamedResources<Use>(
  check: DoctorCheckName,
  groups: readonly GroupSpec[],
  namedBy: (spec: GroupSpec) => Promise<readonly NamedResource<Use>[]>,
  judge: (name: string, use: Use) => Promise<DoctorVerdict>,
): Promise<readonly DoctorFinding[]> {
  const unread: DoctorFinding[] = [];
  const things = new Map<string, NamedResource<Use> & { readonly groups: Set<string> }>();
  for (const spec of groups) {
    try {
      for (const named of await namedBy(spec)) {
        const key = JSON.stringify(named);
        const thing = things.get(key) ?? { ...named, groups: new Set() };
        thing.groups.add(spec.id);
        things.set(key, thing);
      }
    } catch (error) {
      unread.push({ check, subject: `group ${spec.id}`, ...verdictOnError(error) });
    }
  }
  const judged = await mapConcurrently(AT_ONCE, [...things.values()], ({ name, use, groups: ids }) =>
    runDoctorCheck(check, `${name} (${[...ids].join(', ')})`, () => judge(name, use)),
  );
  return [...unread, ...judged];
}
