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
  memoizedByKey,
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

/** How long a wake waits for its group's other sources, because their results save the pass its own health check. */
const HINT_WAIT_MS = 3_000;

/**
 * Reads all sources side by side, and wakes each group as soon as its own sources show that it needs a pass. It decides nothing else,
 * and no plan uses its reads. A converged group causes no write or log line, and one message an hour for its launch check.
 */
export const sweep = async (runtime: Runtime): Promise<SweepResult> => {
  const now = runtime.clock.now();
  const errors: unknown[] = [];
  const known = new Set<string>();
  // A group with a damaged item has no metrics, so only the function's alarm can report it.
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
  // A pass may be able to rewrite a damaged item.
  for (const { id } of damaged) wake({ group: id });
  dueLaunchChecks(runtime, groups, now).forEach(wake);
  const steps = await Promise.allSettled([
    runIsolatedStep(run, 'send timers', () => sendTimers(runtime, groups, now)),
    runIsolatedStep(run, 'resume commits', async () => (await stalledCommits(runtime, now)).forEach(wake)),
    runIsolatedStep(run, 'read scheduled events', async () =>
      (await wakesForScheduledEvents(run, groups, providerOf(undefined))).forEach(wake),
    ),
    // No repair depends on this check, so its failure is not the sweep's.
    runIsolatedStep({ ...run, errors: [] }, 'read the checks of volumes', async () =>
      (await wakesForImpairedVolumes(run, groups, providerOf(undefined))).forEach(wake),
    ),
    runIsolatedStep(run, 'publish metrics', () => publishFleetMetrics(runtime, groups, now)),
    // A sweep that dies before its wakes are sent has observed nothing.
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
    // Such a group has no metrics, so only the function's alarm can report it.
    run.errors.push(error);
    return false;
  }
};

/** Wakes the group as its sources answer: once, and again if its health then turns out to have changed. */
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

/** Returns the group's wake, or a plain one if its status cannot be compared: a pass rewrites such a status. */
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

/** Stores the log of checks. A log that could not be read is not replaced, so that no age starts again. */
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

/** Sends the timers that end a wait before the next sweep. One that cannot be sent is left to that sweep. */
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

/** Wakes that resume the commits whose function was killed before all their groups were written. */
const stalledCommits = async (
  { store }: Pick<Runtime, 'store'>,
  now: Instant,
): Promise<readonly WakeRequest[]> =>
  (await store.openCommits()).flatMap(({ id, until, groups: [first] }) =>
    first !== undefined && until <= now ? [{ group: first.id, commit: id }] : [],
  );
