/**
 * Each sweep stores the trusted keys in the table. An automatic rollback needs them, and they do not fit into the environment of
 * `reconcile`.
 */

import { hasEnoughSignatures, type RevisionSignatureInfo } from '../core/access/signature.js';
import type { Runtime } from './runtime.js';

/** How long stored keys are valid. Older keys may belong to a control plane that no longer requires signatures. */
const TRUSTED_KEYS_VALID_MS = 10 * 60_000;

export const storeTrustedKeys = async ({ signers, store, clock, log }: Runtime): Promise<void> => {
  if (signers === undefined) return;
  try {
    await store.putTrust({ threshold: signers.threshold, keys: signers.keys, at: clock.now() });
  } catch (error) {
    log.warn('the trusted keys were not stored', { error: String(error) });
  }
};

/** Returns the test of whether a revision's signatures still count. */
export const loadSignatureCheck = async ({
  store,
  clock,
}: Runtime): Promise<(admission: RevisionSignatureInfo) => boolean> => {
  const trust = await store.trust();
  if (trust === undefined) return ({ unsigned }) => unsigned !== 'emergency';
  const isStale = clock.now() > trust.at + TRUSTED_KEYS_VALID_MS;
  // Without signers, a revision records no admission.
  return (it) => hasEnoughSignatures(trust, it) || (isStale && (it.signatures ?? it.unsigned) === undefined);
};
