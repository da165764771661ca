import { isJsonObject, type Json } from '../base/json.js';
import { getAtPath, keysAtPath } from '../base/json-path.js';
import type { ValuesResolvedAtCommit } from './group-spec.js';
import { imageForInstanceType } from './instance-types.js';

/** The launch defaults that were fixed at commit time, and that apply where the instance's properties set no value. */
export type PinnedLaunchDefaults = Pick<ValuesResolvedAtCommit, 'hopLimit' | 'rootDevices'>;

/** The usual names of a root device. Which one is the root differs by image (EC2 User Guide, "Device names on Linux instances"). */
export const ROOT_DEVICE_NAMES: readonly string[] = ['/dev/xvda', '/dev/sda1'];

const inRequest = (properties: Json, ...path: readonly string[]): Json | undefined =>
  getAtPath(properties, ['RunInstancesInput', ...path]);

/**
 * Whether the properties name a launch template. Such a launch gets no default, because a value in the request would override the
 * template's.
 */
export const hasLaunchTemplate = (properties: Json): boolean =>
  inRequest(properties, 'LaunchTemplate') !== undefined;

const statedHopLimit = (properties: Json): Json | undefined =>
  inRequest(properties, 'MetadataOptions', 'HttpPutResponseHopLimit');

/**
 * Returns the metadata hop limit fixed at commit time, if it applies: the properties name neither a hop limit nor a launch
 * template.
 */
export const defaultHopLimit = (properties: Json, { hopLimit }: PinnedLaunchDefaults): number | undefined =>
  hasLaunchTemplate(properties) || statedHopLimit(properties) !== undefined ? undefined : hopLimit;

/**
 * Whether the launch's metadata hop limit is known to be 1. If Holdfast sets none, an image, an account or a launch template may
 * set a higher one.
 */
export const hasMetadataHopLimitOne = (properties: Json, pins: PinnedLaunchDefaults): boolean =>
  (statedHopLimit(properties) ?? defaultHopLimit(properties, pins)) === 1;

/** The root device of an image, if a launch of these properties encrypts it by default. */
export const rootDeviceToEncrypt = (
  properties: Json,
  pins: PinnedLaunchDefaults,
  image: string,
): string | undefined => {
  const device = pins.rootDevices?.[image];
  const mappings = inRequest(properties, 'BlockDeviceMappings');
  const root = [mappings].flat().find((it) => isJsonObject(it) && it.DeviceName === device);
  const isStated = getAtPath(root, ['Ebs', 'Encrypted']) !== undefined;
  return isStated || hasLaunchTemplate(properties) ? undefined : device;
};

/** Returns what the instance's volumes state as `BeforeServices`. They are mounted together, so one `true` decides. */
export const statedBeforeServices = (properties: Json): boolean | undefined => {
  const stated = keysAtPath([properties], ['Volumes'])
    .map((name) => getAtPath(properties, ['Volumes', name, 'BeforeServices']))
    .filter((it) => typeof it === 'boolean');
  return stated.length === 0 ? undefined : stated.includes(true);
};

/** The IDs of the images that an instance's properties name, for all pinned types. */
export const launchedImageIds = (properties: Json, pins: ValuesResolvedAtCommit): readonly string[] => {
  const named = (pins.types?.map(({ name }) => name) ?? [undefined]).flatMap(
    (type) => imageForInstanceType(properties, pins, type) ?? inRequest(properties, 'ImageId') ?? [],
  );
  return [...new Set(named.map(String).map((image) => pins.images[image] ?? image))];
};

/** Whether two revisions of one config launch with the same defaults. */
export const hasSameLaunchDefaults = (a: PinnedLaunchDefaults, b: PinnedLaunchDefaults): boolean =>
  a.hopLimit === b.hopLimit && (a.rootDevices === undefined) === (b.rootDevices === undefined);
