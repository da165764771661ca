import { RefusedError } from '../../../core/base/errors.js';
import { freezeInForce } from '../../../core/group/freeze.js';
import { groupEvent } from '../../../core/group/group-event.js';
import { type InstanceState, isLiveState } from '../../../core/member/instance.js';
import { DEFAULT_SET_ASIDE_MS, type SetAsideEntry } from '../../../core/member/set-aside.js';
import { absenceProvesGoneAt } from '../../../core/member/stale-reads.js';
import { readTargetGroups } from '../../health/read-target-groups.js';
import { publishEvents } from '../../publish-events.js';
import {
  deregisterTargets,
  targetGroupMayHaveConnections,
  targetGroupMaySendTrafficTo,
} from '../drain/deregister.js';
import { type PassState, saveGroupRecord } from '../pass-state.js';

/**
 * Detaches the members that a user asked to detach, once their connections have drained: removes Holdfast's tag, publishes the
 * event, then deletes the record. After a crash in between, the instance is still a member, and the next reconcile pass continues.
 * @throws {ConflictError} when a user's command came in between.
 */
export const detachMembers = async (state: PassState): Promise<void> => {
  const { runtime, group } = state;
  const now = runtime.clock.now();
  const detached = (group.aside ?? []).filter(({ as }) => as === 'detached');
  if (detached.length === 0 || runtime.observes || group.watch !== 'watched') return;
  if (freezeInForce(group, now) !== undefined) return;
  const leaving = await drainedForDetach(
    state,
    detached.filter(({ since, left }) => since !== undefined && !left),
    now,
  );
  const left = leaving.length === 0 ? [] : await releaseDetachedInstances(state, leaving);
  if (left.length > 0) {
    const detachedEvent = ({ instance, reason, since }: SetAsideEntry) =>
      groupEvent(
        since ?? now,
        'instance.detached',
        group.id,
        `it keeps running, and is no longer a member: ${reason}`,
        {
          instance,
          what: `detached-${instance}`,
        },
      );
    await publishEvents(runtime, left.map(detachedEvent));
    const aside = (group.aside ?? []).map((it) => (left.includes(it) ? { ...it, left: true as const } : it));
    await saveGroupRecord(state, { aside }, true);
  }
  await dropDetachedRecords(state);
  await reportOverdueDetached(state, now);
};

/**
 * Removes this control plane's tag from the members to detach, and returns those for which that worked. If EC2 refuses, they stay
 * in standby, and the refusal is published once.
 */
const releaseDetachedInstances = async (
  { runtime, group }: PassState,
  leaving: readonly SetAsideEntry[],
): Promise<readonly SetAsideEntry[]> => {
  try {
    const done = await runtime.instances.release(leaving.map(({ instance }) => instance));
    return leaving.filter(({ instance }) => done.includes(instance));
  } catch (error) {
    if (!(error instanceof RefusedError)) throw error;
    await publishEvents(
      runtime,
      leaving.map(({ instance, since, at }) =>
        groupEvent(since ?? at, 'instance.blocked', group.id, error.message, {
          instance,
          what: `detached-${instance}`,
        }),
      ),
    );
    return [];
  }
};

/** The members that have left all target groups, or whose `DrainTimeout` is over and whose deregistration is accepted. */
const drainedForDetach = async (
  state: PassState,
  leaving: readonly SetAsideEntry[],
  now: number,
): Promise<readonly SetAsideEntry[]> => {
  const { runtime, revision } = state;
  const arns = revision.targetGroups ?? [];
  if (leaving.length === 0 || arns.length === 0) return leaving;
  const readings = [...(await readTargetGroups(runtime.targetGroups, arns)).values()];
  const patience = revision.spec.updating.drainTimeoutSeconds * 1000;
  const due = leaving.filter(
    (it) => now >= (it.since ?? now) + patience || !readings.some(targetGroupMayHaveConnections(it)),
  );
  const inDoubt = due.filter((it) => readings.some(targetGroupMaySendTrafficTo(it)));
  const refusals = await deregisterTargets(state, arns, inDoubt);
  return due.filter(({ instance }) => !refusals.has(instance));
};

const dropDetachedRecords = async (state: PassState): Promise<void> => {
  const left = new Set((state.group.aside ?? []).flatMap((it) => (it.left ? [it.instance] : [])));
  const known = state.records.filter(({ id }) => left.has(id)).map(({ id }) => id);
  if (known.length === 0) return;
  await state.runtime.store.dropInstances(state.group.id, known, state.group.fence);
  state.records = state.records.filter(({ id }) => !left.has(id));
  state.listed = state.listed.filter(({ id }) => !left.has(id));
};

/** Reports a detached instance that still runs after its deadline, daily, until it is terminated or taken back. */
const reportOverdueDetached = async (state: PassState, now: number): Promise<void> => {
  const { aside = [], id } = state.group;
  const due = aside.filter(({ left, until }) => left && now >= until);
  if (due.length === 0) return;
  const shown = await state.runtime.instances.byIds(due.map(({ instance }) => instance));
  const states = new Map(shown.map((it) => [it.id, it.state]));
  const live = new Set(shown.filter((it) => isLiveState(it.state)).map((it) => it.id));
  await publishEvents(
    state.runtime,
    due
      .filter(({ instance }) => live.has(instance))
      .map(({ instance, until, reason }) =>
        groupEvent(
          until,
          'instance.detached',
          id,
          `it still runs: terminate it, or take it back (${reason})`,
          {
            instance,
            what: `detached-${instance}`,
          },
        ),
      ),
  );
  const next = aside.flatMap((it) =>
    due.includes(it) ? detachedAfterObservation(it, states.get(it.instance), now) : it,
  );
  await saveGroupRecord(state, { aside: next.length === 0 ? undefined : next }, true);
};

/**
 * Returns the updated tracking entry of a detached instance after EC2 was asked for it, or none once it is terminated. One lookup
 * that misses the instance is not enough to drop the entry, because an untracked instance could be adopted again.
 */
const detachedAfterObservation = (
  { unseen, ...entry }: SetAsideEntry,
  state: InstanceState | undefined,
  now: number,
): readonly SetAsideEntry[] => {
  if (state !== undefined) return isLiveState(state) ? [{ ...entry, until: now + DEFAULT_SET_ASIDE_MS }] : [];
  return unseen
    ? []
    : [{ ...entry, unseen: true, until: absenceProvesGoneAt({ launchedAt: entry.at }, now) }];
};
