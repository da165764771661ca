import type { Signature } from '../core/access/signature.js';
import type { Instant } from '../core/base/ids.js';

/** The result of verifying a document's signatures. */
export interface SignatureVerification {
  /** The valid signatures by trusted keys, for this text and control plane. A key may occur more than once. */
  readonly signatures: readonly Signature[];
  /** The reason and remedy for each rejected signature. */
  readonly rejected: readonly string[];
  /** Whether a rejected signature is authentic, but names another control plane or a future time. */
  readonly misused: boolean;
}

/** The keys whose signatures a control plane requires on a document. */
export interface DocumentSigners {
  /** The number of keys that must sign. */
  readonly threshold: number;
  readonly keys: readonly Pick<Signature, 'key' | 'name'>[];
  /**
   * Verifies the signatures over `text`. Each item of `armored` has one or more signatures from `ssh-keygen -Y sign`. Invalid ones
   * are reported, never thrown.
   */
  examine(text: string, armored: readonly string[], now: Instant): SignatureVerification;
}
