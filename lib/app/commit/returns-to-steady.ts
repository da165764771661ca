import type { RevisionDraft } from './draft-revision.js';

/** Whether a commit returns to the last converged config, and so reverts a release that has not finished. */
export const returnsToLastConvergedConfig = ({
  origin,
  record,
  current,
  written,
  parsed,
}: RevisionDraft): boolean => {
  const steady = record?.steady?.configHash;
  // Three hashes are compared, because keeping a current subnet or the current encryption setting changes the hash of the requested
  // config.
  const requestedHashes = [origin.targetConfig, written.spec.configHash, parsed.spec.configHash];
  return steady !== undefined && steady !== current?.spec.configHash && requestedHashes.includes(steady);
};
