import { memoizedByKey } from '../../core/base/bounded-cache.js';
import type { Instant } from '../../core/base/ids.js';
import type { OrphanedInstances, SweepCheckLog } from '../../core/group/check-log.js';
import { type CheckedGroup, hasStaleHealth, nextCheckLog } from '../../core/group/health-age.js';
import type { GroupSummary } from '../../ports/group-store.js';
import { SWEEP_PERIOD_MS, type WakeRequest } from '../../ports/outbox.js';
import { dueLaunchChecks } from '../launch-check/due-launch-checks.js';
import type { Runtime } from '../runtime.js';
import { findOrphans } from './find-orphans.js';
import { recordSweepFailure } from './record-failure.js';
import { type SweepReadingsOfGroup, startSweepReads } from './sources.js';
import { loadServicesKey, trackedLoadOfGroup } from './sweep-loads.js';
import { groupStateOfSummary, publishFleetMetrics } from './sweep-metrics.js';
import { isHealthCheckedInstance, type ProviderSweepReads, startProviderReads } from './sweep-provider.js';
import {
  awaitWithinSweepDeadline,
  reportSweepError,
  runIsolatedStep,
  type SweepRun,
  sweepIntervalMs,
} from './sweep-run.js';
import { wakesForScheduledEvents } from './sweep-scheduled.js';
import { rateLimitedTargetGroups, targetGroupArnsToSweep } from './sweep-targets.js';
import { wakesForImpairedVolumes } from './sweep-volumes.js';
import { reconcileRequestForGroup } from './wake-for.js';
import { createBatchingWakeSender } from './wake-sender.js';

export interface SweepResult {
  readonly groups: number;
  readonly woken: number;
}

/**
 * How long the sweep delays a reconcile request until the group's other reads have finished, because their results save the pass
 * its own health check.
 */
const HINT_WAIT_MS = 3_000;

/**
 * Runs the periodic sweep: reads the state of all groups concurrently, and requests a reconcile pass for each as soon as its own
 * readings show a need. It decides nothing else, and no plan uses its readings. A converged group causes no write or log line, and
 * only one message an hour, for its launch check.
 */
export const sweep = async (runtime: Runtime): Promise<SweepResult> => {
  const now = runtime.clock.now();
  const errors: unknown[] = [];
  const known = new Set<string>();
  // A damaged DynamoDB item fails the sweep at its end, because that group has no metrics, so only the Lambda function's alarm can
  // report it.
  const all = await runtime.store.list((id, error) => known.add(id) && errors.push(error));
  for (const { id } of all) known.add(id);
  const log = runIsolatedStep({ runtime, now, errors }, 'read the log of checks', () =>
    runtime.store.checkLog(),
  );
  const run: SweepRun = {
    runtime: { ...runtime, targetGroups: rateLimitedTargetGroups({ runtime, now }) },
    now,
    errors,
    earlier: log.then(({ value }) => new Map(value?.groups.map((it) => [it.id, it]))),
  };
  const damaged = all.filter((group) => !isReadable(run, group));
  const groups = all.filter((group) => !damaged.includes(group));
  const swept = groups.filter(({ watch, status }) => watch !== 'free' || status.instancePlugin === undefined);
  const providerOf = memoizedByKey((plugin: string | undefined) =>
    startProviderReads(
      run,
      plugin,
      swept.filter(({ status }) => status.instancePlugin === plugin),
    ),
  );
  const sourcesOf = startSweepReads(run, swept);
  const sendWake = createBatchingWakeSender(runtime.wakes);
  const sent: Promise<unknown>[] = [];
  const wake = (it: WakeRequest) => void sent.push(sendWake(it).catch((error) => errors.push(error)));

  let timer: { cancel(): void } | undefined;
  const hintWait = new Promise<void>((resolve) => {
    timer = runtime.clock.at(runtime.clock.now() + HINT_WAIT_MS, resolve);
  });
  const checked = Promise.all(
    swept.map(async (group): Promise<readonly CheckedGroup[]> => {
      const provider = providerOf(group.status.instancePlugin);
      const readings = await followGroup(run, group, sourcesOf(group, provider), hintWait, wake);
      const check = await provider.nextCheck(group);
      const runs = readings.instances?.value?.some(isHealthCheckedInstance) ?? group.status.instances > 0;
      const unlisted = readings.instances?.unread && true;
      return group.watch === 'watched' && runs ? [{ id: group.id, check, unlisted, attempts: readings }] : [];
    }),
  );
  const orphans = log.then(({ value }) =>
    findOrphans(run, providerOf, { swept, known, before: value?.orphans ?? [] }),
  );
  // A group with a damaged item gets a reconcile pass, which may be able to rewrite the item.
  for (const { id } of damaged) wake({ group: id });
  dueLaunchChecks(runtime, groups, now).forEach(wake);
  const steps = await Promise.allSettled([
    runIsolatedStep(run, 'send timers', () => sendTimers(runtime, groups, now)),
    runIsolatedStep(run, 'resume commits', async () => (await stalledCommits(runtime, now)).forEach(wake)),
    runIsolatedStep(run, 'read scheduled events', async () =>
      (await wakesForScheduledEvents(run, groups, providerOf(undefined))).forEach(wake),
    ),
    // A failure of the volume checks does not fail the sweep, because no repair depends on them.
    runIsolatedStep({ ...run, errors: [] }, 'read the checks of volumes', async () =>
      (await wakesForImpairedVolumes(run, groups, providerOf(undefined))).forEach(wake),
    ),
    runIsolatedStep(run, 'publish metrics', () => publishFleetMetrics(runtime, groups, now)),
    // The listing is recorded only after the reconcile requests are sent, because a sweep that dies before then has had no effect.
    recordListing(run, providerOf(undefined), () =>
      Promise.race([checked.then(() => Promise.all(sent)), hintWait]),
    ),
    Promise.all([log, checked, orphans]).then(([{ value }, results, found]) =>
      saveCheckLog(run, value, results.flat(), found),
    ),
  ]);
  timer?.cancel();
  await Promise.all(sent);
  errors.push(...steps.flatMap((step) => (step.status === 'rejected' ? [step.reason] : [])));
  if (errors.length > 0) throw errors[0];
  return { groups: all.length, woken: sent.length };
};

/** Whether the fields that are read for all groups together are intact, so that a damaged item cannot fail the others. */
const isReadable = (run: SweepRun, group: GroupSummary): boolean => {
  try {
    const load = trackedLoadOfGroup(group);
    groupStateOfSummary(group, run.now);
    if (load !== undefined) loadServicesKey(load);
    const lists = [
      group.impaired,
      group.foreign,
      group.status.reasons,
      targetGroupArnsToSweep(group),
      load?.rules ?? [],
    ];
    if (!lists.every(Array.isArray)) throw new TypeError('its item lacks a list');
    return true;
  } catch (error) {
    reportSweepError(run, 'read the group', error, group.id);
    // The error fails the sweep at its end, because an unreadable group has no metrics, so only the Lambda function's alarm can
    // report it.
    run.errors.push(error);
    return false;
  }
};

/**
 * Requests a reconcile pass for the group as soon as its readings call for one. It sends a second request only if a later reading
 * shows that health has changed.
 */
const followGroup = async (
  run: SweepRun,
  group: GroupSummary,
  sources: readonly Promise<SweepReadingsOfGroup>[],
  hintWait: Promise<void>,
  send: (wake: WakeRequest) => void,
): Promise<SweepReadingsOfGroup> => {
  const readings: SweepReadingsOfGroup = {};
  const pending = new Set<Promise<unknown>>();
  for (const source of sources) {
    const merged: Promise<unknown> = source.then(
      (part) => Object.assign(readings, part) && pending.delete(merged),
    );
    pending.add(merged);
  }
  await Promise.race([Promise.all(pending), hintWait]);
  for (let sent: WakeRequest | undefined; ; await Promise.race(pending)) {
    const wake = safeWakeFor(run, group, readings);
    if (
      wake !== undefined &&
      (sent === undefined || (wake.impaired === 'changed' && sent.impaired !== 'changed'))
    ) {
      sent = wake;
      send(wake);
    }
    if (pending.size === 0) return readings;
  }
};

/**
 * Returns the reconcile request that the group needs, if any. If its status is too damaged to compare, it requests a pass, which
 * rewrites the status.
 */
const safeWakeFor = (
  run: SweepRun,
  group: GroupSummary,
  readings: SweepReadingsOfGroup,
): WakeRequest | undefined => {
  try {
    return reconcileRequestForGroup(run, group, readings);
  } catch (error) {
    reportSweepError(run, 'compare the group', error, group.id);
    return { group: group.id };
  }
};

/** Stores when EC2 showed the fleet, or why it did not. */
const recordListing = async (
  run: SweepRun,
  { listing, statusChecks }: ProviderSweepReads,
  wakesSent: () => Promise<unknown>,
): Promise<void> => {
  let isListed: true | undefined;
  try {
    await awaitWithinSweepDeadline(run, 'list instances', listing);
    isListed = true;
    if (statusChecks !== undefined) await awaitWithinSweepDeadline(run, 'read status checks', statusChecks);
  } catch (error) {
    return recordSweepFailure(run.runtime, error, run.now, isListed);
  }
  await wakesSent();
  await run.runtime.store.putSeenAt(run.now);
};

/**
 * Stores the sweep's log of pending health checks and their delays. If the old log could not be read, it is not overwritten, which
 * would reset those delays.
 */
const saveCheckLog = async (
  { runtime, now }: SweepRun,
  before: SweepCheckLog | undefined,
  checked: readonly CheckedGroup[],
  orphans: readonly OrphanedInstances[],
): Promise<void> => {
  if (before === undefined) return;
  const log = {
    ...nextCheckLog(before, checked, sweepIntervalMs(runtime.probeIntervalSeconds), now),
    ...(orphans.length > 0 && { orphans }),
  };
  const value = log.groups.filter(hasStaleHealth).length;
  if (value > 0) runtime.metrics.publish([{ name: 'HealthStale', value, unit: 'Count' }], now);
  if (JSON.stringify(log) !== JSON.stringify(before)) await runtime.store.putCheckLog(log);
};

/**
 * Sends a delayed reconcile request for each group whose wait ends before the next sweep. If one cannot be sent, that sweep
 * triggers the pass.
 */
const sendTimers = async (
  { wakes }: Runtime,
  groups: readonly GroupSummary[],
  now: Instant,
): Promise<void> => {
  const near = groups.filter(
    ({ status, lookAgainAt }) =>
      status.sendsTimer && now < lookAgainAt && lookAgainAt < now + SWEEP_PERIOD_MS,
  );
  await Promise.allSettled(
    near.map(({ id, lookAgainAt: due }) => wakes.send({ group: id, due }, Math.ceil((due - now) / 1000))),
  );
};

/** Returns a request to finish each commit whose Lambda function was killed before all its groups were written. */
const stalledCommits = async (
  { store }: Pick<Runtime, 'store'>,
  now: Instant,
): Promise<readonly WakeRequest[]> =>
  (await store.openCommits()).flatMap(({ id, until, groups: [first] }) =>
    first !== undefined && until <= now ? [{ group: first.id, commit: id }] : [],
  );
