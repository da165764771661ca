import { disruptionBudgetOf } from '../../../core/spec/amount.js';
import { changedKeys } from '../../../core/spec/changed-keys.js';
import { declaredSize, type GroupSpec } from '../../../core/spec/group-spec.js';
import { plural } from '../../../core/text/plural.js';
import type { CommitEffects } from '../commit-effects.js';
import { explainAdoptedWithOtherConfig } from './explain-members.js';
import { hasOnlyOneDataCopy } from './explain-quorum.js';

/**
 * Returns the plan's lines about adopted and unmanaged instances and about the keys that change, which InfraKit's plan does not
 * have.
 */
export const explainChanges = (commit: CommitEffects): readonly string[] => {
  const { parsed, before, adoption, record, becomes: revision, members, beginsRollout, rollsAnew } = commit;
  const outdated = beginsRollout ? members.outdated : 0;
  const hashes = { from: before?.spec.configHash ?? parsed.spec.configHash, to: parsed.spec.configHash };
  const keys = changedKeys(before?.properties ?? parsed.properties, parsed.properties, hashes);
  const adopted = adoption.ids.length;
  const foreign = record?.foreign.length ?? 0;
  return [
    adopted > 0 ? `Adopting ${plural(adopted, 'instance')}` : '',
    explainAdoptedWithOtherConfig(members, revision),
    foreign > 0
      ? `${plural(foreign, 'foreign instance carries', 'foreign instances carry')} Holdfast's tags: not counted, never touched`
      : '',
    ...keys.rolling.map(
      (key) => `${outdated > 0 ? 'Rolls because of' : 'Changes new instances only:'} ${key}`,
    ),
    outdated > 0 && !rollsAnew
      ? `Rolls because of an earlier change or restart, which left ${plural(outdated, 'instance')} outdated`
      : '',
    ...keys.quiet.map((key) => `Changes without a roll: ${key}`),
    outdated > 0 && !hasOnlyOneDataCopy(commit) ? explainOutage(revision.spec) : '',
  ].filter((line) => line !== '');
};

/**
 * Warns if a rollout may leave no instance running. A surge alone does not prevent that: the old instances are terminated as soon
 * as the minimum available allows it.
 */
const explainOutage = (spec: GroupSpec): string => {
  const size = declaredSize(spec.allocation);
  const { floor, ceiling } = disruptionBudgetOf(spec);
  if (size === 0 || floor > 0) return '';
  const remedy =
    spec.allocation.kind === 'size'
      ? '; to avoid that, set MaxSurge: 1 with MaxUnavailable: 0 in Updating'
      : '';
  return `size ${size}, surge ${ceiling - size}: for a time no instance may be running${remedy}`;
};

export const explainChangedImageAliases = ({
  stored: { pins },
  resolved,
}: CommitEffects): readonly string[] =>
  Object.entries(resolved.images).flatMap(([alias, image]) => {
    const pinned = pins.images[alias];
    return pinned === undefined || pinned === image
      ? []
      : [`${alias} has moved from ${pinned} to ${image}: restart the group to take it`];
  });
