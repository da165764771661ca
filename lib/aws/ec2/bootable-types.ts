import type { Image } from '@aws-sdk/client-ec2';
import type { InstanceTypeFacts } from './find-types.js';

/**
 * Whether an instance type can boot an image. An image without a boot mode, or with `uefi-preferred`, boots in a mode of the type
 * (EC2 User Guide, "Instance launch behavior with Amazon EC2 boot modes"). Nitro types need an image with the attribute
 * `enaSupport` ("Enable enhanced networking with ENA").
 */
const canBoot = ({ bootModes, needsEna }: InstanceTypeFacts, { BootMode, EnaSupport }: Image): boolean => {
  const lacksMode =
    (BootMode === 'uefi' || BootMode === 'legacy-bios') &&
    bootModes.length > 0 &&
    !bootModes.includes(BootMode);
  return !lacksMode && (!needsEna || EnaSupport === true);
};

/**
 * Returns the instance types that can boot the image of their architecture. If none can, it returns all: scaling or an unchanged
 * commit keeps its stored image and must not fail, and any other commit finds the error in its dry run.
 */
export async function bootableTypes(
  types: readonly InstanceTypeFacts[],
  imageOf: (type: InstanceTypeFacts) => Promise<Image | undefined>,
): Promise<readonly InstanceTypeFacts[]> {
  const images = new Map<string, Image | undefined>();
  for (const type of types)
    if (!images.has(type.architecture)) images.set(type.architecture, await imageOf(type));
  const bootable = types.filter((type) => {
    const image = images.get(type.architecture);
    return image === undefined || canBoot(type, image);
  });
  return bootable.length > 0 ? bootable : types;
}
