import { memoizedByKey } from '../../core/base/bounded-cache.js';
import { ThrottledError } from '../../core/base/errors.js';
import type { Instant } from '../../core/base/ids.js';
import type { GroupSummary } from '../../ports/group-store.js';
import type { TargetGroups } from '../../ports/target-groups.js';
import { type CallPacer, createCallPacer, type ThrottleBackoffOptions } from '../health/call-pacer.js';
import { readTargetGroup, type TargetGroupReadings } from '../health/read-target-groups.js';
import {
  awaitWithinSweepDeadline,
  isHealthCheckSweep,
  type SweepReadResult,
  type SweepRun,
  sweepThrottleBackoffOptions,
} from './sweep-run.js';

/**
 * The sweep's share of ELB's rate limit: half of the account's 40 reads at once and 10 a second (ELB User Guide, "Request
 * throttling for the ELB API").
 */
const ELB_READ_BURST = 20;
const GAP_MS = 200;
/** No lookup of a target group's load balancer starts later than this after the sweep began, to leave time for reading its metrics. */
const LAST_LOOKUP_MS = 20_000;
/** After this many load balancer lookups in one sweep, a warm Lambda function reuses the results of the last hour. */
const FRESH_LOOKUPS = 10;
const REUSED_MS = 3_600_000;

const balancerLookups = new WeakMap<
  TargetGroups,
  Map<string, { readonly name: string; readonly at: Instant }>
>();

/**
 * Returns a client for target groups whose health reads and load balancer lookups together stay within the sweep's share of ELB's
 * rate limit.
 */
export const rateLimitedTargetGroups = (run: Pick<SweepRun, 'runtime' | 'now'>): TargetGroups => {
  const { clock, targetGroups } = run.runtime;
  let lastTurn = Number.NEGATIVE_INFINITY;
  const withinShare = (pace: Required<ThrottleBackoffOptions>): CallPacer => {
    const paced = createCallPacer(clock, pace);
    return (call) =>
      paced(async () => {
        const turn = Math.max(lastTurn, clock.now() - ELB_READ_BURST * GAP_MS) + GAP_MS;
        if (turn >= pace.until) throw new ThrottledError("the sweep has used its share of ELB's rate limit");
        lastTurn = turn;
        if (turn > clock.now()) await clock.sleep(turn - clock.now());
        return call();
      });
  };
  const [health, lookUp] = [
    withinShare(sweepThrottleBackoffOptions(run)),
    withinShare(sweepThrottleBackoffOptions(run, LAST_LOOKUP_MS)),
  ];
  const known = balancerLookups.get(targetGroups) ?? new Map<string, never>();
  balancerLookups.set(targetGroups, known);
  let count = 0;
  return {
    ...targetGroups,
    health: (arn) =>
      awaitWithinSweepDeadline(
        run,
        'read target health',
        health(() => targetGroups.health(arn)),
      ),
    balancer: memoizedByKey(async (arn: string) => {
      const earlier = known.get(arn);
      count += 1;
      if (count > FRESH_LOOKUPS && earlier !== undefined && run.now < earlier.at + REUSED_MS)
        return earlier.name;
      const name = await lookUp(() => targetGroups.balancer(arn));
      if (name !== undefined) balancerLookups.get(targetGroups)?.set(arn, { name, at: run.now });
      return name;
    }),
  };
};

export const targetGroupArnsToSweep = ({ watch, status }: GroupSummary): readonly string[] =>
  watch === 'watched' ? (status.targetGroups ?? []) : [];

/** Reads each target group once, first for the groups that have waited longest. A group that is not due gets no reading. */
export const startTargetGroupReads = (
  run: SweepRun,
  groups: readonly GroupSummary[],
): ((group: GroupSummary) => Promise<SweepReadResult<TargetGroupReadings> | undefined>) => {
  const read = memoizedByKey(
    async (arn: string) => [arn, await readTargetGroup(run.runtime.targetGroups, arn)] as const,
  );
  const started = run.earlier.then((earlier) => {
    const lagOf = ({ id }: GroupSummary) => earlier.get(id)?.lags?.targets;
    // Groups whose last read was throttled go first. Those whose read failed otherwise go last, so that a broken target group does
    // not always take the first slot.
    const waitsSince = (group: GroupSummary) => {
      const lag = lagOf(group);
      return lag?.throttled ? lag.since : run.now + Number(lag !== undefined);
    };
    const due = groups
      .filter((group) => isHealthCheckSweep(run) || lagOf(group)?.throttled)
      .sort((one, other) => waitsSince(one) - waitsSince(other));
    return new Map(due.map((group) => [group.id, targetGroupArnsToSweep(group).map(read)]));
  });
  return async (group) => {
    if (targetGroupArnsToSweep(group).length === 0) return {};
    const reads = (await started).get(group.id);
    if (reads === undefined) return undefined;
    const value = new Map(await Promise.all(reads));
    const [unread] = [...value.values()].flatMap((reading) =>
      reading.kind === 'unreadable'
        ? { why: reading.reason, throttled: reading.throttled, call: reading.call }
        : [],
    );
    return { value, unread };
  };
};
