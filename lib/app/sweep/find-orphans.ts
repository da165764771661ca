import { DamagedItemError } from '../../core/base/errors.js';
import { type GroupId, groupId } from '../../core/base/ids.js';
import { mapConcurrently } from '../../core/base/in-flight.js';
import type { OrphanedInstances } from '../../core/group/check-log.js';
import { type InstanceDescription, MAX_READ_LAG_MS } from '../../core/member/instance.js';
import type { GroupSummary } from '../../ports/group-store.js';
import type { ProviderSweepReads } from './sweep-provider.js';
import { awaitWithinSweepDeadline, type SweepRun } from './sweep-run.js';

const MAX_GROUPS = 1_000;
const READS_AT_ONCE = 25;

interface OrphanSearchInput {
  /** The groups whose providers the sweep lists anyway. */
  readonly swept: readonly GroupSummary[];
  /** The IDs of all listed groups, also unwatched or damaged ones. */
  readonly known: ReadonlySet<string>;
  readonly before: readonly OrphanedInstances[];
}

/**
 * Finds the instances that have this control plane's tag but no group. A provider that does not answer keeps its last result. An
 * instance plugin that no group uses is never called, because `holdfast up` always configures Docker and Vagrant, and must not
 * contact them needlessly.
 */
export const findOrphans = async (
  run: SweepRun,
  providerOf: (plugin: string | undefined) => ProviderSweepReads,
  { swept, known, before }: OrphanSearchInput,
): Promise<readonly OrphanedInstances[]> => {
  const plugins = new Set(swept.flatMap(({ status }) => status.instancePlugin ?? []));
  const confirmed = new Set(before.map(({ group }) => group));
  const ofProvider = async (plugin: string | undefined): Promise<readonly OrphanedInstances[]> => {
    const value = await providerOf(plugin).searched;
    if (value === undefined) return before.filter((it) => it.plugin === plugin && !known.has(it.group));
    const unknown = [...value].filter(([group]) => !known.has(group)).slice(0, MAX_GROUPS);
    const found = await mapConcurrently(READS_AT_ONCE, unknown, async ([name, instances]) => {
      const group = groupId(name);
      const ids = instances.filter((it) => !isProvisioned(it)).map(({ id }) => id);
      const [first] = ids.sort();
      const areOrphans = first !== undefined && (confirmed.has(group) || (await isMissing(run, group)));
      return areOrphans ? [{ group, plugin, count: ids.length, first }] : [];
    });
    return found.flat().sort((a, b) => (a.group < b.group ? -1 : 1));
  };
  return (await Promise.all([undefined, ...plugins].map(ofProvider))).flat();
};

/**
 * Whether the instance was launched by the command `instance provision`, and so needs no group. Its client token is then a hash,
 * whereas a group's launches use a UUID.
 */
const isProvisioned = ({ token }: InstanceDescription): boolean =>
  token?.length === 32 && !token.includes('-');

/**
 * Whether a consistent read confirms that the group does not exist. The index may not list a new group yet, and EC2 may still list
 * the members of one that was just destroyed.
 */
const isMissing = async (run: SweepRun, id: GroupId): Promise<boolean> => {
  try {
    const group = await awaitWithinSweepDeadline(run, 'read a group', run.runtime.store.read(id));
    return (
      group === undefined ||
      (group.watch === 'destroyed' && run.now - (group.observedAt ?? 0) > MAX_READ_LAG_MS)
    );
  } catch (error) {
    return error instanceof DamagedItemError;
  }
};
