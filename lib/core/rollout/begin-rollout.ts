import type { Instant, RolloutId } from '../base/ids.js';
import type { GroupRecord } from '../group/group-record.js';
import { revisionOriginOf } from '../revision/origin.js';
import { currentRollback } from '../revision/rollback-target.js';
import { isRolloutRunning, isRolloutSuspended, type Rollout, undrainedMembersOf } from '../rollout.js';
import type { Revision } from '../spec/group-spec.js';
import type { RolloutFacts } from './rollout-facts.js';

/** The rollout in force, and the one that it superseded. */
export interface BegunRollout {
  readonly rollout?: Rollout;
  readonly superseded?: Rollout;
}

/**
 * Continues the rollout to the declared config, or begins one if members are outdated or a launch would test an untried revision
 * (`tries`). An unfinished rollout to another config is superseded, so that a failing rollout never blocks a newer revision.
 */
export const beginRollout = (
  group: GroupRecord,
  revision: Revision,
  facts: RolloutFacts,
  now: Instant,
  freshId: RolloutId | undefined,
  tries = false,
): BegunRollout => {
  const { rollout } = group;
  const isOpen = isRolloutRunning(rollout) || isRolloutSuspended(rollout);
  if (rollout !== undefined && isOpen && group.watch !== 'watched')
    return {
      rollout: { ...rollout, status: 'stopped', reason: `the group is ${group.watch}`, endedAt: now },
    };
  if (rollout !== undefined && isOpen && targetsDeclaredConfig(group, rollout))
    return { rollout: continuedRollout(rollout, revision) };
  const isUnfinished = isOpen && rollout?.endedAt === undefined;
  const superseded =
    rollout !== undefined && isUnfinished ? supersededBy(rollout, group, revision, now) : undefined;
  const rolls = revision.spec.updating.strategy === 'rolling' && group.watch === 'watched';
  const outdated = facts.outdated + facts.outdatedUnderWay;
  const replaces = rolls && outdated > 0;
  if (freshId === undefined || !(replaces || tries)) {
    // A failed rollout blocks every `Refresh`, so a rollback or revert ends it even if no member is left to replace.
    const isUndone =
      rollout?.status === 'failed' && (outdated === 0 || (currentRollback(group)?.number ?? 0) > rollout.to);
    const last = isUndone ? supersededBy(rollout, group, revision, now) : (superseded ?? rollout);
    return last === undefined ? {} : { rollout: last };
  }
  const begun = newRollout(group, revision, outdated + facts.fresh, now, freshId);
  const trial = {
    reason: `revision ${revision.number} is untried`,
    ...(rolls ? {} : { opportunistic: true as const }),
  };
  return {
    rollout: replaces ? begun : { ...begun, ...trial },
    ...(superseded === undefined ? {} : { superseded }),
  };
};

/** Whether the rollout targets the declared config. A restart needs a new rollout, and so does a config that returns after another. */
export const targetsDeclaredConfig = (
  { configHash, restartBefore, history }: Pick<GroupRecord, 'configHash' | 'restartBefore' | 'history'>,
  rollout: Rollout,
): boolean =>
  rollout.configHash === configHash &&
  rollout.restartBefore === restartBefore &&
  (!history.some((entry) => entry.number > rollout.to && entry.configHash !== configHash) ||
    isRolloutRunning(rollout));

/** After a commit that replaces no instances, the rollout continues under the newer revision. */
const continuedRollout = (rollout: Rollout, { number, spec }: Revision): Rollout => {
  const current = rollout.to === number ? rollout : { ...rollout, to: number };
  const { opportunistic, ...replacing } = current;
  if (spec.updating.strategy === 'rolling') return opportunistic ? replacing : current;
  if (!isRolloutRunning(current) || opportunistic) return current;
  return { ...current, status: 'stopped', reason: 'Updating.Strategy is opportunistic now' };
};

const supersededBy = (rollout: Rollout, group: GroupRecord, { number }: Revision, now: Instant): Rollout => {
  const isRestart = rollout.configHash === group.configHash && currentRollback(group) === undefined;
  const why = isRestart ? 'a restart was requested' : `revision ${number} was committed`;
  return {
    ...rollout,
    status: 'superseded',
    reason: `${why}; ${rollout.replaced} of ${rollout.total} done`,
    endedAt: now,
    waitsFor: '',
  };
};

const newRollout = (
  group: GroupRecord,
  { number }: Revision,
  there: number,
  now: Instant,
  id: RolloutId,
): Rollout => ({
  id,
  number: (group.rollout?.number ?? 0) + 1,
  status: 'running',
  reason: reasonOf(group, number),
  from: group.steady?.number ?? group.history[1]?.number ?? number - 1,
  to: number,
  configHash: group.configHash,
  ...(group.restartBefore === undefined ? {} : { restartBefore: group.restartBefore }),
  isRollback: revisionOriginOf(group.history[0]) === 'rollback' || currentRollback(group) !== undefined,
  startedAt: now,
  resumedAt: now,
  phase: 'canary',
  checkpoints: 0,
  replaced: 0,
  total: there,
  failures: 0,
  failed: [],
  ...(undrainedMembersOf(group.rollout).length > 0 && { undrained: undrainedMembersOf(group.rollout) }),
  progressedAt: now,
  waitsFor: '',
  execution: 0,
  beatBy: now,
});

const reasonOf = ({ history }: Pick<GroupRecord, 'history'>, number: number): string => {
  const origin = revisionOriginOf(history[0]);
  if (origin === 'restart' || origin === 'rollback') return `a ${origin} was requested`;
  if (origin === 'refresh') return 'a Refresh found other images';
  return `revision ${number} was committed`;
};
