import type { GroupRecord, SteadyRevision } from '../../core/group/group-record.js';
import type { RevisionStep } from '../../core/revision/revision-step.js';
import type { Runtime } from '../runtime.js';

/**
 * Returns each later revision with the properties before and after it, newest first. The stored specs are not parsed, so this works
 * even for a spec that this version of Holdfast would reject.
 */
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
