import { contentHash } from '../../core/base/content-hash.js';
import { type SpecHash, specHash } from '../../core/base/ids.js';
import type { ParsedSpec } from '../../ports/spec-parser.js';
import type { Runtime } from '../runtime.js';
import type { CommitOrigin } from './origin.js';

/** Stores a document that no revision has, so that the next one can be compared with it. */
export const storeDocument = async (
  { store }: Runtime,
  { spec, properties }: ParsedSpec,
): Promise<SpecHash> => {
  const stored = { id: spec.id, properties, pins: { images: {}, subnets: [] } };
  const hash = specHash(contentHash(stored));
  await store.putSpec(hash, stored);
  return hash;
};

/**
 * Stores a reverted document as the user wrote it, if its revision keeps the group's current `Max` instead.
 * @returns the stored document's hash, or `undefined` for any other commit.
 */
export const storeRevertedDocument = async (
  runtime: Runtime,
  { reverts, keepsMax, resumed }: CommitOrigin,
  written: ParsedSpec,
): Promise<SpecHash | undefined> =>
  resumed?.document ?? (reverts && keepsMax && storeDocument(runtime, written));
