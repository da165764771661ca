import { contentHash } from '../../../core/base/content-hash.js';
import { specHash } from '../../../core/base/ids.js';
import type { Issue } from '../../../core/base/issue.js';
import type { Json } from '../../../core/base/json.js';
import { admissionOf } from '../../../core/revision/history.js';
import type { Revision } from '../../../core/spec/group-spec.js';
import { type Restoration, restorationLines, restorations } from '../../commit/restorations.js';
import { sharedTrust } from '../../shared-trust.js';
import type { PassState } from '../pass-state.js';

interface Restored extends Omit<Restoration, 'properties' | 'pins'> {
  readonly revision: Revision;
}

/** The revision that a rollback to `good` would commit now. Nothing is written. */
export const restoredRevision = async (
  { runtime, group: record, revision: current }: PassState,
  good: Revision,
): Promise<Restored> => {
  const { parser } = runtime;
  const issues: Issue[] = [];
  for (const candidate of await restorations(
    runtime,
    { record, good, current, now: runtime.clock.now() },
    await sharedTrust(runtime),
  )) {
    const { properties, pins, ...rest } = candidate;
    const parsed = parser.group(record.id, properties, true);
    if (!parsed.ok) {
      issues.push(...parsed.issues);
      continue;
    }
    const stored = { id: record.id, properties, pins };
    const revision = parser.revision(stored, specHash(contentHash(stored as unknown as Json)), good.number);
    return { ...rest, revision, says: restorationLines(candidate, issues) };
  }
  // Not even the current allocation fits the target. A stored spec that cannot be parsed would stop every later pass.
  return {
    revision: good,
    admission: admissionOf(record, good.number),
    says: restorationLines({ says: [], isFallback: true }, issues),
  };
};
