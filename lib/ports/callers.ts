import type { CallerProof } from '../core/access/caller-proof.js';

export interface CallerVerifier {
  /**
   * Returns the ARN of the principal that signed this digest, or `undefined` if it cannot be verified. Never throws.
   */
  prove(proof: CallerProof, digest: string): Promise<string | undefined>;
}
