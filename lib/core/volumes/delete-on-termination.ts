import type { InstanceId, VolumeId } from '../base/ids.js';
import type { DiskMapping, InstanceDescription } from '../member/instance.js';

/** The mappings of these volumes that EC2 would delete when the instance is terminated. */
export const mappingsDeletedOnTermination = (
  instance: Pick<InstanceDescription, 'deletedOnTermination'> | undefined,
  volumes: readonly { readonly id: VolumeId }[],
): readonly DiskMapping[] =>
  (instance?.deletedOnTermination ?? []).filter(({ volume }) => volumes.some(({ id }) => id === volume));

export const deletedOnTerminationText = (instance: InstanceId, { volume }: DiskMapping): string =>
  `EC2 would delete ${volume} with ${instance}, because its attachment has DeleteOnTermination`;

/**
 * Returns the arguments of `aws ec2` that clear a volume's `DeleteOnTermination` (EC2 User Guide, "Preserve data when an instance
 * is terminated").
 */
export const cliArgumentsToPreserveVolume = (instance: string, device: string): string =>
  `modify-instance-attribute --instance-id ${instance} --block-device-mappings 'DeviceName=${device},Ebs={DeleteOnTermination=false}'`;
