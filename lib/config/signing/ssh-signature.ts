import { createHash, verify } from 'node:crypto';
import type { SshKey } from './ssh-key.js';
import { encodeSshString, SshWireReader } from './ssh-wire.js';

/** A signature of `ssh-keygen -Y sign` (OpenSSH, PROTOCOL.sshsig). */
export interface SshSignature {
  /** The signature's original text. */
  readonly armored: string;
  /** The signer's public key, in SSH's wire format. */
  readonly blob: Buffer;
  /** The signature's purpose; see `signatureNamespace`. */
  readonly namespace: string;
  readonly hash: 'sha256' | 'sha512';
  readonly signature: Buffer;
}

const MAGIC = Buffer.from('SSHSIG');
const ARMORED = /-----BEGIN SSH SIGNATURE-----\s([A-Za-z0-9+/=\s]*)-----END SSH SIGNATURE-----/g;

/** Parses every signature in the text. A malformed one becomes `undefined`. */
export const parseSshSignatures = (text: string): readonly (SshSignature | undefined)[] =>
  [...text.matchAll(ARMORED)].map(([armored, base64 = '']) => {
    try {
      return { armored, ...read(new SshWireReader(Buffer.from(base64, 'base64'))) };
    } catch {
      return undefined;
    }
  });

const read = (wire: SshWireReader): Omit<SshSignature, 'armored'> => {
  if (!wire.take(MAGIC.length).equals(MAGIC) || wire.number() !== 1) throw new Error('is of another version');
  const [blob, namespace, , hash] = [wire.string(), wire.string(), wire.string(), wire.string().toString()];
  const signature = wire.string();
  if ((hash !== 'sha256' && hash !== 'sha512') || !wire.isAtEnd) throw new Error('is damaged');
  return { blob, namespace: namespace.toString(), hash, signature };
};

/** Whether the key has signed these bytes in the signature's namespace. Never throws. */
export const isSignatureOf = (given: SshSignature, key: SshKey, bytes: Uint8Array): boolean => {
  try {
    if (!given.blob.equals(key.blob)) return false;
    const { namespace, hash } = given;
    const parts = [namespace, '', hash, createHash(hash).update(bytes).digest()];
    return holds(
      new SshWireReader(given.signature),
      key,
      Buffer.concat([MAGIC, ...parts.map(encodeSshString)]),
    );
  } catch {
    return false;
  }
};

const holds = (wire: SshWireReader, key: SshKey, message: Buffer): boolean => {
  const { algorithm, publicKey, type, application } = key;
  if (wire.string().toString() !== type) return false;
  const signature = wire.string();
  const signed = application === undefined ? message : byHardware(wire, application, message);
  if (signed === undefined || !wire.isAtEnd) return false;
  const { hash, bytes } = algorithm;
  if (hash === undefined || bytes === undefined) return verify(null, signed, publicKey, signature);
  const numbers = new SshWireReader(signature);
  const both = Buffer.concat([ofLength(numbers.string(), bytes), ofLength(numbers.string(), bytes)]);
  return numbers.isAtEnd && verify(hash, signed, { key: publicKey, dsaEncoding: 'ieee-p1363' }, both);
};

/** Pads a number to `bytes` bytes. SSH omits a number's leading zeros, and adds a zero byte if the top bit is set. */
const ofLength = (number: Buffer, bytes: number): Buffer => {
  const digits = number.subarray(number.findIndex((byte) => byte !== 0));
  if (digits.length > bytes) throw new RangeError('is too large');
  return Buffer.concat([Buffer.alloc(bytes - digits.length), digits]);
};

/** The user presence flag. */
const TOUCHED = 1;

/**
 * The bytes that a hardware key signs (OpenSSH, PROTOCOL.u2f, "SSH U2F Signatures"), or `undefined` without user
 * presence.
 */
const byHardware = (wire: SshWireReader, application: Buffer, message: Buffer): Buffer | undefined => {
  const [flags, counter] = [wire.take(1), wire.take(4)];
  const digest = (bytes: Buffer) => createHash('sha256').update(bytes).digest();
  if (((flags[0] ?? 0) & TOUCHED) === 0) return undefined;
  return Buffer.concat([digest(application), flags, counter, digest(message)]);
};
