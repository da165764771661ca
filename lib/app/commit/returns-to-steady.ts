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
  // A preserved subnet or a step of encryption changes the hash of the requested config, so each variant is compared.
  const requestedHashes = [origin.targetConfig, written.spec.configHash, parsed.spec.configHash];
  return steady !== undefined && steady !== current?.spec.configHash && requestedHashes.includes(steady);
};
