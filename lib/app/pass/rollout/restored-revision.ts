import { contentHash } from '../../../core/base/content-hash.js';
import { specHash } from '../../../core/base/ids.js';
import type { InputIssue } from '../../../core/base/issue.js';
import type { Json } from '../../../core/base/json.js';
import { signatureInfoOfRevision } from '../../../core/revision/history.js';
import type { Revision } from '../../../core/spec/group-spec.js';
import {
  planLinesOfRollbackSpec,
  type RollbackSpec,
  rollbackSpecCandidates,
} from '../../commit/restorations.js';
import { loadSignatureCheck } from '../../shared-trust.js';
import type { PassState } from '../pass-state.js';

interface RollbackRevision extends Omit<RollbackSpec, 'properties' | 'pins'> {
  readonly revision: Revision;
}

/** The revision that a rollback to `good` would commit now. Nothing is written. */
export const revisionOfRollback = async (
  { runtime, group: record, revision: current }: PassState,
  good: Revision,
): Promise<RollbackRevision> => {
  const { parser } = runtime;
  const issues: InputIssue[] = [];
  for (const candidate of await rollbackSpecCandidates(
    runtime,
    { record, good, current, now: runtime.clock.now() },
    await loadSignatureCheck(runtime),
  )) {
    const { properties, pins, ...rest } = candidate;
    const parsed = parser.group(record.id, properties, true);
    if (!parsed.ok) {
      issues.push(...parsed.issues);
      continue;
    }
    const stored = { id: record.id, properties, pins };
    const revision = parser.revision(stored, specHash(contentHash(stored as unknown as Json)), good.number);
    return { ...rest, revision, says: planLinesOfRollbackSpec(candidate, issues) };
  }
  // If no candidate is valid, the target is restored unchanged, with its own allocation. Storing a spec that cannot be parsed would
  // stop every later reconcile pass.
  return {
    revision: good,
    admission: signatureInfoOfRevision(record, good.number),
    says: planLinesOfRollbackSpec({ says: [], isFallback: true }, issues),
  };
};
