import { isJsonObject, type Json } from '../../../core/base/json.js';
import type { Revision } from '../../../core/spec/group-spec.js';
import { ROOT_DEVICE_NAMES } from '../../../core/spec/launch-defaults.js';
import type { Runtime } from '../../runtime.js';
import type { CommitFindings } from '../findings.js';
import { undefinedIfEc2Unavailable } from '../unoffered-zones.js';

/**
 * Warns of a block device mapping that uses a common root device name which is not the root device of the group's image. An image
 * that cannot be read now causes no warning.
 */
export const checkRootDevice = async (
  runtime: Pick<Runtime, 'pins'>,
  { spec, pins }: Revision,
): Promise<CommitFindings> => {
  const { properties } = spec.instance;
  const mapped = [jsonFieldOrNull(jsonFieldOrNull(properties, 'RunInstancesInput'), 'BlockDeviceMappings')]
    .flat()
    .flatMap((it: Json, index) => {
      const device = String(jsonFieldOrNull(it, 'DeviceName'));
      return ROOT_DEVICE_NAMES.includes(device) && jsonFieldOrNull(it, 'NoDevice') === null
        ? { device, index }
        : [];
    });
  if (mapped.length === 0) return {};
  const roots =
    pins.rootDevices ?? (await undefinedIfEc2Unavailable(runtime.pins.rootDevices(properties, pins))) ?? {};
  const warnings = Object.entries<string>(roots).flatMap(([image, root]) =>
    mapped
      .filter(({ device }) => device !== root && ROOT_DEVICE_NAMES.includes(root))
      .map(
        ({ device, index }) =>
          `Instance.Properties.RunInstancesInput.BlockDeviceMappings[${index}].DeviceName: the root device of ${image} is ${root}, so "${device}" does not set the root volume's size or encryption; write "${root}"`,
      ),
  );
  return { warnings };
};

const jsonFieldOrNull = (value: Json, key: string): Json =>
  isJsonObject(value) ? (value[key] ?? null) : null;
