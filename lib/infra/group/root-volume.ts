import { Annotations, type Size, Token } from 'aws-cdk-lib';
import type { Construct } from 'constructs';
import { unknownPropsCheck } from '../unknown-props.js';
import { publicImageAlias } from './public-image.js';

/** An encrypted gp3 root volume. Setting or changing it replaces the instances. */
export interface RootVolume {
  /** The size, in whole GiB. @default the image's */
  readonly size?: Size;
  /**
   * The image's `RootDeviceName`.
   * @default known for the public parameters of Amazon Linux, Debian and Ubuntu; otherwise required
   */
  readonly deviceName?: string;
}

/** Finds the unknown props of `RootVolume`. @internal */
export const checkRootVolumeProps = unknownPropsCheck<RootVolume>({
  size: true,
  deviceName: true,
});

/**
 * The root device differs by image (EC2 User Guide, "Device names on Linux instances"). Never extend this list: an
 * `InstanceGroup` with a newly known image would gain a mapping, which replaces its instances.
 */
const ROOT_DEVICES = [
  ['ami-amazon-linux-latest/al20', '/dev/xvda'],
  ['ami-amazon-linux-latest/amzn2-', '/dev/xvda'],
  ['ecs/optimized-ami/amazon-linux-2', '/dev/xvda'],
  ['debian/', '/dev/xvda'],
  ['canonical/ubuntu/', '/dev/sda1'],
] as const;

/** The root device that all these images are known to have. */
export function rootDeviceOf(images: readonly string[]): string | undefined {
  const [first, ...others] = images
    .map(publicImageAlias)
    .map(
      (image) => ROOT_DEVICES.find(([start]) => image.startsWith(`resolve:ssm:/aws/service/${start}`))?.[1],
    );
  return others.every((it) => it === first) ? first : undefined;
}

/** The advice for an image whose root device is unknown. */
const NAME_THE_DEVICE =
  'set rootVolume.deviceName to the RootDeviceName that "aws ec2 describe-images" shows, such as /dev/xvda or /dev/sda1';

/** The entry of `BlockDeviceMappings` for a root volume. @throws if the device is neither given nor known. */
export function rootBlockDeviceMapping(
  scope: Construct,
  { size, deviceName }: RootVolume,
  images: readonly string[],
) {
  const known = rootDeviceOf(images);
  const DeviceName = deviceName ?? known;
  if (DeviceName === undefined) {
    const names = images.map((it) => (Token.isUnresolved(it) ? 'the image' : `"${it}"`)).join(' and ');
    throw new Error(`${scope.node.path}: the root device of ${names} is unknown: ${NAME_THE_DEVICE}`);
  }
  if (known !== undefined && known !== DeviceName && !Token.isUnresolved(DeviceName))
    Annotations.of(scope).addWarningV2(
      'holdfast:rootDevice',
      `rootVolume.deviceName: "${DeviceName}" adds a second volume, because the image's root is ${known}; remove it`,
    );
  return {
    DeviceName,
    Ebs: {
      ...(size && { VolumeSize: size.toGibibytes() }),
      VolumeType: 'gp3',
      Encrypted: true,
      DeleteOnTermination: true,
    },
  } as const;
}
