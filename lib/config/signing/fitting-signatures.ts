import { parseSshKey, type SshKey } from './ssh-key.js';
import { isSignatureOf, parseSshSignatures, type SshSignature } from './ssh-signature.js';
import { SshWireReader } from './ssh-wire.js';

/** One of the signatures of a file. */
export interface MatchingSignature {
  /** The signature's text in the file. */
  readonly armored: string;
  /** Fingerprint of its key. */
  readonly key: string;
}

/** The signatures over exactly this text, by any key. Signatures of earlier versions are omitted. */
export const signaturesMatchingText = (text: string, armored: string): readonly MatchingSignature[] =>
  parseSshSignatures(armored).flatMap((signature) => {
    const key = signature && keyOf(signature);
    if (signature === undefined || key === undefined) return [];
    return isSignatureOf(signature, key, Buffer.from(text))
      ? [{ armored: signature.armored, key: key.fingerprint }]
      : [];
  });

const keyOf = ({ blob }: SshSignature): SshKey | undefined => {
  try {
    return parseSshKey(`${new SshWireReader(blob).string()} ${blob.toString('base64')}`);
  } catch {
    return undefined;
  }
};
