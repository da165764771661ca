import {
  UNHASHED_INSTANCE_KEYS,
  UNHASHED_VOLUME_KEYS,
  unhashedFlavorKeys,
} from '../../core/spec/config-hash.js';

/** The effect of changing a field on running instances. */
export type FieldEffect = 'replaces instances' | 'replaces that instance' | 'never';

const isShape = (key: string): boolean => UNHASHED_VOLUME_KEYS.includes(key);

/**
 * The effect of changing the field at a dotted path. The config hash covers `Encryption`, and most keys of `Instance`
 * and `Flavor`. It is `undefined` for an object whose fields differ in their effects.
 */
export const effectOfFieldChange = (path: string): FieldEffect | undefined => {
  const [part, below, key, , inner] = path.split('.');
  if (path === 'Flavor.Properties.Etcd') return undefined;
  if (path === 'Flavor.Properties.Etcd.Addresses') return 'never';
  // The flavor's name is not checked, because no other built-in flavor has a key with the name of an unhashed key of `cluster` or
  // `postgres`.
  if (part === 'Flavor')
    return ['cluster', 'postgres'].flatMap(unhashedFlavorKeys).includes(key ?? '')
      ? 'never'
      : 'replaces instances';
  if (part === 'Encryption') return 'replaces instances';
  if (part !== 'Instance') return 'never';
  if (below === 'Plugin') return 'replaces instances';
  if (key === undefined) return undefined;
  if (key === 'Volumes')
    return inner === undefined ? undefined : isShape(inner) ? 'never' : 'replaces instances';
  // This key is not part of the config hash, so a change replaces only the instance whose interface changed.
  if (key === 'NetworkInterfaceIds') return 'replaces that instance';
  return UNHASHED_INSTANCE_KEYS.includes(key) ? 'never' : 'replaces instances';
};
