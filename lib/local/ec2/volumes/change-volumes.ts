import type {
  AttachVolumeRequest,
  CreateVolumeRequest,
  ModifyVolumeRequest,
  ModifyVolumeResult,
  Volume,
  VolumeAttachment,
} from '@aws-sdk/client-ec2';
import { canonicalParameters } from '../client-tokens.js';
import type { Ec2Context } from '../context.js';
import {
  dryRunSucceededError,
  ec2NotFoundError,
  invalidCombinationError,
  invalidValueError,
  refusal,
} from '../errors.js';
import { instancesByIds } from '../filter-instances.js';
import { currentInstanceVersion } from '../instance-item.js';
import { validateEc2Tags } from '../tag-rules.js';
import { toSdkVolume } from './describe-volumes.js';
import { snapshotState } from './snapshots.js';
import { currentVolumeVersion, type StoredVolume, volumeVersionAsOf } from './volume-item.js';
import { validateVolumeSettings } from './volume-shape.js';

/** The scope of CreateVolume's client tokens, which keeps them apart from those of RunInstances. */
const TOKENS = 'volumes';

/** The assumed size of a snapshot that was not taken here. Such IDs are accepted, so that a document for AWS runs unchanged. */
const SNAPSHOT_GIB = 8;

/**
 * Emulates CreateVolume (EC2 API Reference). Reusing the token of a failed or deleted volume gives `IdempotentParameterMismatch`
 * (github.com/kubernetes-sigs/aws-ebs-csi-driver, `pkg/cloud/cloud.go`).
 */
export const createVolume =
  (context: Ec2Context) =>
  async (input: CreateVolumeRequest): Promise<Volume> => {
    const { clock, volumes } = context;
    const { AvailabilityZone: zone = '', SnapshotId: snapshot, ClientToken: token } = input;
    if (!context.world().zones.some(({ name }) => name === zone))
      throw refusal('InvalidZone.NotFound', `The zone '${zone}' does not exist.`);
    if (input.Size === undefined && snapshot === undefined)
      throw refusal('MissingParameter', 'The request must contain the parameter size/snapshot');
    if (input.KmsKeyId !== undefined && input.Encrypted !== true)
      throw refusal('InvalidParameterDependency', 'The parameter KmsKeyId requires the parameter Encrypted.');
    const source = volumes.snapshots.get(snapshot ?? '');
    if (source !== undefined && input.Size !== undefined && input.Size < source.sizeGib)
      throw invalidValueError(
        'size',
        input.Size,
        `The snapshot '${source.id}' needs at least ${source.sizeGib} GiB.`,
      );
    const shape = validateVolumeSettings({
      size: input.Size ?? source?.sizeGib ?? SNAPSHOT_GIB,
      type: input.VolumeType ?? 'gp2',
      iops: input.Iops,
      throughput: input.Throughput,
    });
    const specifications = input.TagSpecifications ?? [];
    if (specifications.some(({ ResourceType }) => ResourceType !== 'volume'))
      throw invalidValueError('resourceType', specifications[0]?.ResourceType);
    const tags = validateEc2Tags(specifications.flatMap(({ Tags }) => Tags ?? []));
    if (input.DryRun) throw dryRunSucceededError();
    const parameters = canonicalParameters({ ...input, ClientToken: undefined });
    const earlier = token === undefined ? undefined : context.tokens().repeated(token, TOKENS, parameters);
    if (earlier) return repeated(context, earlier.reservation);
    if (snapshot !== undefined && volumes.isDeletedSnapshot(snapshot))
      throw ec2NotFoundError('InvalidSnapshot.NotFound', 'snapshot', [snapshot]);
    if (source !== undefined && snapshotState(source, clock.now()) !== 'completed')
      throw refusal('IncorrectState', `Snapshot is in invalid state - ${snapshotState(source, clock.now())}`);
    if (source?.isArchived) throw refusal('IncorrectState', `Snapshot '${source.id}' is archived.`);
    const facts = {
      id: context.newId('vol'),
      sequence: context.nextSequence(),
      zone,
      createdAt: clock.now(),
      encrypted: input.Encrypted === true || source?.encrypted === true,
      ...(input.KmsKeyId === undefined ? {} : { kmsKey: input.KmsKeyId }),
      ...(snapshot === undefined ? {} : { snapshot }),
    };
    const item = volumes.make(facts, shape, tags);
    if (token !== undefined)
      context.tokens().bind({ token, scope: TOKENS, parameters, reservation: facts.id, instances: [] });
    return toSdkVolume(facts, currentVolumeVersion(item));
  };

const repeated = ({ volumes }: Ec2Context, id: string): Volume => {
  const item = volumes.get(id);
  const now = item && currentVolumeVersion(item);
  if (item === undefined || now === undefined || now.state === 'deleted' || now.state === 'error')
    throw refusal(
      'IdempotentParameterMismatch',
      'The client token was used before, for a volume that is not there any more.',
    );
  return toSdkVolume(item.facts, now);
};

const known = (context: Ec2Context, operation: string, id: string | undefined): StoredVolume => {
  const item = context.volumes.get(id ?? '');
  const time = context.clock.now() - context.faults.readAge(operation);
  if (
    item === undefined ||
    volumeVersionAsOf(item, time) === undefined ||
    currentVolumeVersion(item).state === 'deleted'
  )
    throw ec2NotFoundError('InvalidVolume.NotFound', 'volume', [id ?? '']);
  return item;
};

/** Attaches an available volume to a running or stopped instance in its zone (EC2 API Reference, AttachVolume). */
export const attachVolume =
  (context: Ec2Context) =>
  async (input: AttachVolumeRequest): Promise<VolumeAttachment> => {
    const { clock, volumes } = context;
    const item = known(context, 'AttachVolume', input.VolumeId);
    const [instance] = instancesByIds(context, [input.InstanceId ?? ''], clock.now());
    if (instance === undefined) throw ec2NotFoundError('InvalidInstanceID.NotFound', 'instance', []);
    const { facts } = item;
    const device = input.Device ?? '';
    const id = instance.facts.id;
    if (!/^(?:\/dev\/)?(?:sd|xvd)[b-z]\d*$/.test(device))
      throw invalidValueError('device', device, `${device} is not a valid EBS device name.`);
    if (instance.facts.zone !== facts.zone)
      throw refusal(
        'InvalidVolume.ZoneMismatch',
        `The volume '${facts.id}' is not in the same availability zone as instance '${id}'`,
      );
    const { state } = currentInstanceVersion(instance.item);
    if (state !== 'running' && state !== 'stopped')
      throw refusal('IncorrectState', `Instance '${id}' is not 'running'.`);
    const now = currentVolumeVersion(item);
    if (now.attachment !== undefined)
      throw refusal('VolumeInUse', `${facts.id} is already attached to an instance`);
    if (now.state !== 'available') throw refusal('IncorrectState', `${facts.id} is not 'available'.`);
    const others = currentInstanceVersion(instance.item).attached ?? [];
    // Whether the device name is already in use on the instance. The error's wording is from github.com/nanovms/ops, pull request
    // 1189.
    const isTaken =
      others.some((other) => other.device === device) ||
      instance.facts.volumes.some((other) => other.device === device);
    if (isTaken)
      throw refusal(
        'InvalidParameterValue',
        `Invalid value '${device}' for unixDevice. Attachment point ${device} is already in use`,
      );
    if (input.DryRun) throw dryRunSucceededError();
    volumes.attach(item, id, device);
    return {
      VolumeId: facts.id,
      InstanceId: id,
      Device: device,
      State: 'attaching',
      AttachTime: new Date(clock.now()),
    };
  };

/** EC2 API Reference, ModifyVolume: "up to four times within a rolling 24-hour period". */
const MAX_VOLUME_CHANGES_PER_DAY = 4;
const DAY_MS = 24 * 3_600_000;

/** Emulates ModifyVolume. A volume cannot shrink, and takes one modification at a time. */
export const modifyVolume =
  (context: Ec2Context) =>
  async (input: ModifyVolumeRequest): Promise<ModifyVolumeResult> => {
    const { clock, timing, volumes } = context;
    const item = known(context, 'ModifyVolume', input.VolumeId);
    const before = currentVolumeVersion(item);
    const now = clock.now();
    if (before.state !== 'available' && before.state !== 'in-use')
      throw refusal('IncorrectState', `${item.facts.id} is ${before.state}.`);
    const type = input.VolumeType ?? before.type;
    const isSame = type === before.type;
    const to = validateVolumeSettings({
      size: input.Size ?? before.sizeGib,
      type,
      iops: input.Iops ?? (isSame ? before.iops : type.startsWith('io') ? 3_000 : undefined),
      throughput: input.Throughput ?? (isSame ? before.throughput : undefined),
    });
    if (to.sizeGib < before.sizeGib)
      throw invalidValueError('size', to.sizeGib, 'New size cannot be smaller than existing size.');
    const isUnchanged = (['sizeGib', 'type', 'iops', 'throughput'] as const).every(
      (key) => to[key] === before[key],
    );
    if (isUnchanged) throw invalidCombinationError('The request changes nothing.');
    if ((item.modifiedAt.at(-1) ?? 0) + timing.modifyMs > now)
      throw refusal(
        'IncorrectModificationState',
        `Volume ${item.facts.id} in modifying state cannot be modified.`,
      );
    if (item.modifiedAt.filter((at) => now - at < DAY_MS).length >= MAX_VOLUME_CHANGES_PER_DAY)
      throw refusal(
        'VolumeModificationRateExceeded',
        "You've reached the maximum modification rate per volume limit.",
      );
    if (input.DryRun) throw dryRunSucceededError();
    volumes.modify(item, to);
    return {
      VolumeModification: {
        VolumeId: item.facts.id,
        ModificationState: 'modifying',
        OriginalSize: before.sizeGib,
        TargetSize: to.sizeGib,
      },
    };
  };
