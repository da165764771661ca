/** Reports open and failed restores. No plan depends on these problems. */

import type { Instant } from '../base/ids.js';
import { freezeInForce } from '../group/freeze.js';
import type { GroupRecord } from '../group/group-record.js';
import type { InstanceRecord } from '../member/instance.js';
import type { Problem } from '../problem/problem.js';
import type { Revision } from '../spec/group-spec.js';
import { truncatedListText } from '../text/first-of.js';
import { describeRestore, type PetRestore, sourcesOfRestore } from '../volumes/pet-restore.js';
import {
  heldRestoreFailsAt,
  lastRestoreOutcomes,
  RESTORE_FAILURE_SHOWN_MS,
  type RestoreOutcome,
  reportedRestoreFailures,
} from '../volumes/restore-outcomes.js';

interface Facts {
  readonly group: GroupRecord;
  readonly revision: Revision;
  readonly records: readonly InstanceRecord[];
}

const MAX_NAMED_RESTORES = 3;
/** A restored pet that is not healthy is reported as starting for this long. Its own problems explain a longer outage. */
const STARTING_SHOWN_MS = 3_600_000;

const iso = (at: Instant): string => new Date(at).toISOString();

/** Returns a volume that the pet has now. Naming it in `volume restore` cancels the pet's restore. */
export const volumeThatCancelsRestore = (
  { group, revision }: Omit<Facts, 'records'>,
  slot: string,
): string | undefined =>
  group.volumes?.find((it) => it.slot === slot && revision.volumes?.some(({ name }) => name === it.name))?.id;

/** Whether a declared pet has got its restored volumes, and has not been healthy on them yet. */
export const isRestoredPetStarting = (
  { revision: { spec }, records }: Omit<Facts, 'group'>,
  { slot, state, endedAt }: RestoreOutcome,
  now: Instant,
): boolean =>
  state === 'done' &&
  now < endedAt + STARTING_SHOWN_MS &&
  spec.allocation.kind === 'logicalIds' &&
  spec.allocation.logicalIds.includes(slot) &&
  // EC2 truncates launch times to seconds.
  !records.some((it) => it.logicalId === slot && it.everHealthy && it.launchedAt > endedAt - 1_000);

export const restoreProblems = (facts: Facts, now: Instant): readonly (Problem | undefined)[] => [
  openRestoreNotice(facts, now) ?? startingPetNotice(facts, now),
  failedRestoreProblem(facts, now),
];

const openRestoreNotice = (facts: Facts, now: Instant): Problem | undefined => {
  const { restores = [] } = facts.group;
  const [first] = restores;
  if (first === undefined) return undefined;
  const isFrozen = freezeInForce(facts.group, now) !== undefined;
  const textOf = (restore: PetRestore): string => {
    const failsAt = heldRestoreFailsAt(restore);
    const step = restore.isReady ? 'waits for the termination of its instance' : 'waits for its volumes';
    const end = failsAt === undefined ? '' : `, and fails at ${iso(failsAt)} if the pet still serves`;
    return `the ${describeRestore(restore.slot, sourcesOfRestore(restore))} ${isFrozen ? 'begins at the thaw' : `${step}${end}`}`;
  };
  return {
    name: 'restoring',
    why: `${truncatedListText(restores.map(textOf), MAX_NAMED_RESTORES)}; writes until then stay only on the replaced volumes`,
    cause: {
      kind: 'restore-open',
      since: first.at,
      resource: first.slot,
      volume: volumeThatCancelsRestore(facts, first.slot),
      ...(isFrozen && { isFrozen }),
    },
  };
};

const startingPetNotice = (facts: Facts, now: Instant): Problem | undefined => {
  const starting = lastRestoreOutcomes(facts.group).filter((it) => isRestoredPetStarting(facts, it, now));
  const [last] = starting;
  if (last === undefined) return undefined;
  const texts = starting.map(
    ({ slot, from }) => `${slot} has the data of ${from.join(', ')}, and is not healthy yet`,
  );
  return {
    name: 'restoring',
    why: truncatedListText(texts, MAX_NAMED_RESTORES),
    cause: { kind: 'restored-pet-starting', since: last.at },
  };
};

const failedRestoreProblem = (facts: Facts, now: Instant): Problem | undefined => {
  const failed = reportedRestoreFailures(facts.group, now);
  const [last] = failed;
  if (last === undefined) return undefined;
  const texts = failed.map(({ slot, from, why }) => `the ${describeRestore(slot, from)} has failed: ${why}`);
  return {
    name: 'restore failed',
    why: `${truncatedListText(texts, MAX_NAMED_RESTORES)}; ${failed.length > 1 ? 'these pets have their' : `${last.slot} has its`} data as before`,
    cause: {
      kind: 'restore-failed',
      since: last.endedAt,
      retryAt: last.endedAt + RESTORE_FAILURE_SHOWN_MS,
      resource: last.slot,
      sources: last.from.join(' '),
      volume: volumeThatCancelsRestore(facts, last.slot),
    },
  };
};
