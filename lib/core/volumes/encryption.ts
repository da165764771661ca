import type { DeclaredVolume, VolumeDescription } from './volume.js';

type Declared = Pick<DeclaredVolume, 'encrypted' | 'kmsKey'>;
type Seen = Pick<VolumeDescription, 'encrypted' | 'kmsKey'>;

/**
 * Whether an existing volume has this key, which is an ID, an alias or an ARN. EC2 reports the key's ARN (EC2 API Reference, "Volume"),
 * so the answer for an alias is `undefined` unless the volume is not encrypted at all.
 */
export const hasKmsKey = ({ encrypted, kmsKey = '' }: Seen, key: string): boolean | undefined => {
  if (!encrypted) return false;
  return key.includes('alias/') ? undefined : kmsKey === key || kmsKey.endsWith(`:key/${key}`);
};

/** Whether the document certainly claims an encryption or a key that the volume lacks. */
export const lacksDeclaredEncryption = (seen: Seen, { encrypted, kmsKey }: Declared): boolean =>
  (encrypted === true && !seen.encrypted) || (kmsKey !== undefined && hasKmsKey(seen, kmsKey) === false);

/**
 * Whether an existing volume allows the change of its declared key from `old` to `next`. The new document may state the volume's
 * actual key, or remove a key that it does not have.
 */
export const allowsKmsKeyChange = (seen: Seen, old: Declared, next: Declared): boolean => {
  if (next.kmsKey !== undefined) return hasKmsKey(seen, next.kmsKey) === true;
  return old.kmsKey !== undefined && hasKmsKey(seen, old.kmsKey) === false;
};
