import type { Draft } from './draft-revision.js';

/** Whether a commit returns to the last converged config, and so reverts a release that has not finished. */
export const returnsToSteady = ({ origin, record, current, written, parsed }: Draft): boolean => {
  const steady = record?.steady?.configHash;
  // A kept subnet or a step of encryption changes the hash of the config that was asked for.
  const asked = [origin.targetConfig, written.spec.configHash, parsed.spec.configHash];
  return steady !== undefined && steady !== current?.spec.configHash && asked.includes(steady);
};
