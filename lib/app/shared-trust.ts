/**
 * Each sweep stores the trusted keys in the table. An automatic rollback needs them, and they do not fit into the environment of
 * `reconcile`.
 */

import { hasEnoughSignatures, type RevisionSignatureInfo } from '../core/access/signature.js';
import type { Runtime } from './runtime.js';

/**
 * How long the trusted keys in the table count as current. Older ones may be left from a time when the control plane still required
 * signatures.
 */
const TRUSTED_KEYS_VALID_MS = 10 * 60_000;

export const storeTrustedKeys = async ({ signers, store, clock, log }: Runtime): Promise<void> => {
  if (signers === undefined) return;
  try {
    await store.putTrust({ threshold: signers.threshold, keys: signers.keys, at: clock.now() });
  } catch (error) {
    log.warn('the trusted keys were not stored', { error: String(error) });
  }
};

/** Returns a predicate for whether a revision's signatures are still valid under the trusted keys in the table. */
export const loadSignatureCheck = async ({
  store,
  clock,
}: Runtime): Promise<(admission: RevisionSignatureInfo) => boolean> => {
  const trust = await store.trust();
  if (trust === undefined) return ({ unsigned }) => unsigned !== 'emergency';
  const isStale = clock.now() > trust.at + TRUSTED_KEYS_VALID_MS;
  // If the stored keys are stale, signing may have been turned off, so a revision with neither signatures nor an exemption is
  // accepted.
  return (it) => hasEnoughSignatures(trust, it) || (isStale && (it.signatures ?? it.unsigned) === undefined);
};
