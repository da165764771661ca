import type { ModifyInstanceAttributeRequest } from '@aws-sdk/client-ec2';
import type { Ec2Context } from '../context.js';
import { dryRunSucceededError, ec2NotFoundError, invalidValueError, refusal } from '../errors.js';
import { instancesByIds } from '../filter-instances.js';
import { currentInstanceVersion, type StoredInstance } from '../instance-item.js';
import { currentVolumeVersion } from './volume-item.js';

/** The size of every disk that a launch creates. */
export const MAPPED_DISK_GIB = 8;

/**
 * Sets `DeleteOnTermination` of attached volumes, which defaults to `true` (EC2 API Reference, ModifyInstanceAttribute,
 * `BlockDeviceMapping.N`). No other attribute is modelled.
 */
export const modifyInstanceAttribute =
  (context: Ec2Context) =>
  async ({
    InstanceId = '',
    BlockDeviceMappings,
    DryRun,
  }: ModifyInstanceAttributeRequest): Promise<object> => {
    if (BlockDeviceMappings === undefined)
      throw refusal('InvalidParameterCombination', 'The local EC2 modifies only BlockDeviceMappings.');
    const time = context.clock.now() - context.faults.readAge('ModifyInstanceAttribute');
    const item = instancesByIds(context, [InstanceId], time)[0]?.item;
    if (item === undefined) throw ec2NotFoundError('InvalidInstanceID.NotFound', 'instance', [InstanceId]);
    const { state, attached = [] } = currentInstanceVersion(item);
    if (state === 'shutting-down' || state === 'terminated')
      throw refusal('IncorrectInstanceState', `The instance '${InstanceId}' is ${state}.`);
    const changes = BlockDeviceMappings.map(({ DeviceName, Ebs }) => {
      const disk = [...item.facts.volumes, ...attached].find(({ device }) => device === DeviceName);
      if (disk === undefined || (Ebs?.VolumeId ?? disk.id) !== disk.id)
        throw invalidValueError('deviceName', DeviceName, 'The volume is not attached there.');
      return { disk, isDeleted: Ebs?.DeleteOnTermination ?? true };
    });
    if (DryRun) throw dryRunSucceededError();
    for (const { disk, isDeleted } of changes) {
      if (context.volumes.get(disk.id) !== undefined) setDeleteOnTermination(context, disk.id, { isDeleted });
      else {
        const others = (currentInstanceVersion(item).keptDevices ?? []).filter(
          (device) => device !== disk.device,
        );
        const keptDevices = isDeleted ? others : [...others, disk.device];
        context.state.change(item, context.clock.now(), { keptDevices });
      }
    }
    return {};
  };

/** Sets `DeleteOnTermination` of a volume that was attached after the launch. The flag ends with its attachment. */
export const setDeleteOnTermination = (
  { volumes }: Ec2Context,
  id: string,
  { isDeleted }: { readonly isDeleted: boolean },
): void => {
  const item = volumes.get(id);
  const attachment = item && currentVolumeVersion(item).attachment;
  if (item === undefined || attachment === undefined) throw new Error(`volume "${id}" is not attached`);
  volumes.change(item, { attachment: { ...attachment, deleteOnTermination: isDeleted } });
};

/**
 * Turns a terminated instance's mapped disks without `DeleteOnTermination` into available volumes. The others are deleted with the
 * instance.
 */
export const preserveMappedDisks = (
  { clock, volumes, nextSequence }: Ec2Context,
  item: StoredInstance,
): void => {
  const { keptDevices = [], volumeTags: tags, launchedAt: createdAt } = currentInstanceVersion(item);
  for (const { id } of item.facts.volumes.filter(({ device }) => keptDevices.includes(device)))
    volumes.add({
      facts: { id, sequence: nextSequence(), zone: item.facts.zone, createdAt, encrypted: false },
      versions: [{ sizeGib: MAPPED_DISK_GIB, type: 'gp3', since: clock.now(), state: 'available', tags }],
      modifiedAt: [],
      holds: 'data',
      formats: 0,
    });
};
