/**
 * An alarm notifies only when its state changes (CloudWatch User Guide, "Alarm actions"). So while one group keeps an alarm of the fleet
 * raised, a later problem of another group needs an event (docs/internals/protocol/health.md#alarms).
 */

import type { GroupId, Instant } from '../base/ids.js';
import { DIVERGED_AFTER_MS, divergenceAlarmStartTime } from '../group/group-status.js';
import { findingByName } from '../problem/lasting-problems.js';
import { alarmOfProblem, type Problem, type ProblemAlarm } from '../problem/problem.js';
import { type GroupStateInput, groupNoticesOf, groupState } from './group-state.js';

/** A managed group, with the CloudWatch alarms that its problems raise. */
export interface AlarmingGroup {
  readonly id: GroupId;
  readonly facts: GroupStateInput;
  readonly alarms: readonly ProblemAlarm[];
}

export interface ProblemMaskedByActiveAlarm {
  readonly group: GroupId;
  readonly problem: Problem;
  readonly alarm: ProblemAlarm;
  /** The group that has raised the alarm first. */
  readonly raisedBy: GroupId;
  /** When the event that reports this problem is due. The time does not change while the problem lasts. */
  readonly dueAt: Instant;
}

/** Nodes report a certificate this long before it expires. */
const CERTIFICATE_NOTICE_MS = 14 * 86_400_000;

/**
 * For each fleet-wide alarm, a function that returns since when a group has raised it. `SweepMissing` is left out, because it
 * concerns no single group.
 */
const RAISED_SINCE: Readonly<
  Record<Exclude<ProblemAlarm, 'SweepMissing'>, (facts: GroupStateInput) => Instant | undefined>
> = {
  GroupsDivergent: ({ status }) => divergenceAlarmStartTime(status),
  BreakersOpen: ({ breaker }) => breaker.openSince,
  RolloutsStuck: ({ status }) => status.rollout?.alarmingSince,
  QuorumsLost: ({ status }) => status.noQuorumSince ?? findingByName(status, 'cluster down')?.cause?.since,
  BackupsLate: ({ status }) => status.backupLateAt,
  CertificatesEnding: ({ status }) => status.certificate && status.certificate.endsAt - CERTIFICATE_NOTICE_MS,
};

/** The problems whose alarm another group has raised earlier. A divergence is left out, because it has the event `group.diverged`. */
export const problemsMaskedByActiveAlarms = (
  groups: readonly AlarmingGroup[],
  now: Instant,
): readonly ProblemMaskedByActiveAlarm[] =>
  (Object.keys(RAISED_SINCE) as readonly (keyof typeof RAISED_SINCE)[]).flatMap((alarm) => {
    const isDivergence = alarm === 'GroupsDivergent';
    const [first, ...others] = groups
      .filter(({ facts, alarms }) =>
        isDivergence ? divergenceAlarmStartTime(facts.status) !== undefined : alarms.includes(alarm),
      )
      // A problem that was stored without a start time sorts as the earliest.
      .map((group) => ({ ...group, since: RAISED_SINCE[alarm](group.facts) ?? 0 }))
      .sort((one, other) => one.since - other.since);
    return others.flatMap(({ id, facts, since }) => {
      if (first === undefined || since === first.since || (isDivergence && facts.status.divergence > 0))
        return [];
      const shown = [...groupState(facts, now).problems, ...groupNoticesOf(facts, now)];
      const problem = shown.find((it) => alarmOfProblem(it) === alarm);
      const dueAt = isDivergence ? since + DIVERGED_AFTER_MS : since;
      return problem === undefined ? [] : { group: id, problem, alarm, raisedBy: first.id, dueAt };
    });
  });
