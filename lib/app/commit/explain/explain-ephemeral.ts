import { declaredSize, type Revision } from '../../../core/spec/group-spec.js';
import type { CommitFindings } from '../findings.js';

/** Explains how a smaller size affects the jobs of an ephemeral group. `before` and `revision` have the sizes in force. */
export const explainEphemeralScaleIn = (before: Revision | undefined, { spec }: Revision): CommitFindings => {
  const size = declaredSize(spec.allocation);
  const shrinks = before !== undefined && size < declaredSize(before.spec.allocation);
  if (!spec.ephemeral || !(shrinks || spec.scaling !== undefined)) return { says: [], warnings: [] };
  const seconds = spec.scaleInTimeoutSeconds;
  if (seconds === undefined)
    return {
      says: [],
      warnings: [
        'Ephemeral: a smaller size terminates runners at once and can cut off their jobs: set ScaleInTimeout to let them finish',
      ],
    };
  const line = `A smaller size is reached as runners finish; the rest are terminated after ${seconds} s (ScaleInTimeout)`;
  return { says: [line], warnings: [] };
};
