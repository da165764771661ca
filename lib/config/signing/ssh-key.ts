import { createHash, createPublicKey, type KeyObject } from 'node:crypto';
import { SshWireReader } from './ssh-wire.js';

/** A public key of OpenSSH that may sign documents. */
export interface SshKey {
  readonly type: string;
  /** The key in SSH's wire format, which identifies it. */
  readonly blob: Buffer;
  /** The fingerprint that `ssh-keygen -l` prints. */
  readonly fingerprint: string;
  /** The key's comment, or else its fingerprint. */
  readonly name: string;
  readonly algorithm: SshKeyAlgorithm;
  readonly publicKey: KeyObject;
  /** A hardware key's application, such as `ssh:`. */
  readonly application?: Buffer;
}

export interface SshKeyAlgorithm {
  /** Absent for Ed25519, which hashes internally. */
  readonly hash?: string;
  /** Bytes of each of the two numbers of an ECDSA signature. */
  readonly bytes?: number;
}

interface Type extends SshKeyAlgorithm {
  readonly curve: string;
  readonly isHardware?: true;
}

/**
 * The supported key types: RFC 8709 and 5656, and hardware keys from OpenSSH's PROTOCOL.u2f. RSA is left out, because its keys do
 * not fit into a function's environment.
 */
const TYPES: Readonly<Record<string, Type>> = {
  'ssh-ed25519': { curve: 'Ed25519' },
  'ecdsa-sha2-nistp256': { curve: 'P-256', hash: 'sha256', bytes: 32 },
  'ecdsa-sha2-nistp384': { curve: 'P-384', hash: 'sha384', bytes: 48 },
  'ecdsa-sha2-nistp521': { curve: 'P-521', hash: 'sha512', bytes: 66 },
  'sk-ssh-ed25519@openssh.com': { curve: 'Ed25519', isHardware: true },
  'sk-ecdsa-sha2-nistp256@openssh.com': { curve: 'P-256', hash: 'sha256', bytes: 32, isHardware: true },
};

/**
 * Parses the line of a `.pub` file: type, key and comment.
 * @throws {Error} for an invalid line.
 */
export const parseSshKey = (line: string): SshKey => {
  const [, type = '', text = '', comment = ''] = /^(\S+)\s+(\S+)(?:\s+(\S.*))?$/.exec(line.trim()) ?? [];
  const known = Object.hasOwn(TYPES, type) ? TYPES[type] : undefined;
  const shown = line.trim().slice(0, 40);
  if (type === 'ssh-rsa') throw new Error(`"${shown}…" is an RSA key: create one with ssh-keygen -t ed25519`);
  if (known === undefined)
    throw new Error(
      `"${shown}" is not a public key: give the line of a .pub file, such as "ssh-ed25519 AAAA… ada"`,
    );
  const blob = Buffer.from(text, 'base64');
  try {
    const fingerprint = `SHA256:${createHash('sha256').update(blob).digest('base64').replace(/=$/, '')}`;
    const { bytes, hash } = known;
    return {
      type,
      blob,
      fingerprint,
      name: comment || fingerprint,
      algorithm: { ...(hash === undefined ? {} : { hash }), ...(bytes === undefined ? {} : { bytes }) },
      ...partsOf(blob, type, known),
    };
  } catch (cause) {
    throw new Error(`"${shown}…" is damaged: copy the whole line of the .pub file`, { cause });
  }
};

/**
 * Reads the public key from a key's blob, and the application of a hardware key.
 * @throws for a truncated blob, or a point that is not on the curve.
 */
const partsOf = (blob: Buffer, type: string, { curve, isHardware, bytes = 0 }: Type) => {
  const wire = new SshWireReader(blob);
  if (wire.string().toString() !== type) throw new Error('is of another type');
  if (bytes > 0) wire.string();
  const point = wire.string();
  const application = isHardware ? { application: wire.string() } : {};
  if (!wire.isAtEnd) throw new Error('has more than a key');
  const part = (from: number, to?: number) => point.subarray(from, to).toString('base64url');
  const jwk =
    bytes === 0
      ? { kty: 'OKP', crv: curve, x: part(0) }
      : { kty: 'EC', crv: curve, x: part(1, 1 + bytes), y: part(1 + bytes) };
  if (bytes > 0 && (point[0] !== 4 || point.length !== 1 + 2 * bytes)) throw new Error('is no point');
  return { ...application, publicKey: createPublicKey({ key: jwk, format: 'jwk' }) };
};
