import type { GroupRecord, SteadyRevision } from '../../core/group/group-record.js';
import type { RevisionStep } from '../../core/revision/revision-step.js';
import type { Runtime } from '../runtime.js';

/** The changes since a revision, newest first. The specs are not parsed, so one that this release refuses is no obstacle. */
export const readChangesSinceRevision = async (
  { store }: Pick<Runtime, 'store'>,
  { id, history }: Pick<GroupRecord, 'id' | 'history'>,
  since: SteadyRevision,
): Promise<readonly RevisionStep[]> => {
  const later = history.filter(({ number }) => number > since.number);
  if (later.length === 0) return [];
  const specs = await Promise.all([...later, since].map(({ specHash }) => store.spec(id, specHash)));
  return later.flatMap((entry, index) => {
    const [after, before] = [specs[index]?.properties, specs[index + 1]?.properties];
    if (after === undefined || before === undefined) return [];
    const previous = later[index + 1] ?? since;
    const hasGap = previous.number !== entry.number - 1;
    return [{ entry, before, after, hasGap, isRelease: !hasGap && previous.configHash !== entry.configHash }];
  });
};
