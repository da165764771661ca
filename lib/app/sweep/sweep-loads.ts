import { memoizedByKey } from '../../core/base/bounded-cache.js';
import type { LoadAndAlarmReading, LoadTrackingState } from '../../core/scaling/load-changed.js';
import type { GroupSummary } from '../../ports/group-store.js';
import { readFleetLoads } from '../load/read-forecasts.js';
import { readRuleAlarms } from '../load/read-load.js';
import { isIntervalDue, runIsolatedStep, type SweepRun } from './sweep-run.js';

export const trackedLoadOfGroup = ({ watch, status }: GroupSummary): LoadTrackingState | undefined =>
  watch === 'watched' ? status.load : undefined;

/** Returns a key that names the AWS services from which a group's load is read. Groups with the same key are read in one batch. */
export const loadServicesKey = ({ track }: LoadTrackingState): string =>
  [...new Set(track.map((it) => ['queue', 'targetGroup'].find((key) => key in it) ?? 'metric'))]
    .sort()
    .join();

/** Reads the loads and alarms that are due, in batches. A load that could not be read is unknown. */
export const startLoadAndAlarmReads = (
  run: SweepRun,
  groups: readonly GroupSummary[],
): ((group: GroupSummary) => Promise<LoadAndAlarmReading | undefined>) => {
  const { runtime, now } = run;
  const due = groups.flatMap((group) => {
    const load = trackedLoadOfGroup(group);
    return load !== undefined && isIntervalDue(load.everySeconds ?? 0, now)
      ? [{ id: group.id, load, learned: group.status.learned, services: loadServicesKey(load) }]
      : [];
  });
  const byId = new Map(due.map((it) => [it.id, it]));
  const alarms = runIsolatedStep(run, 'read alarms', () =>
    readRuleAlarms(
      runtime,
      due.flatMap(({ load }) => load.rules ?? []),
    ),
  );
  const readBatch = memoizedByKey(async (services: string) => {
    const batch = due.filter((it) => it.services === services);
    const totals = await readFleetLoads(runtime, batch);
    return new Map(batch.map(({ id }, index) => [id, totals[index]]));
  });
  return async ({ id }) => {
    const own = byId.get(id);
    if (own === undefined) return undefined;
    const read = () =>
      readBatch(own.services).then(
        (totals) => totals.get(id),
        // If the batch fails, this group is read alone. Failed AWS calls do not reject, so the cause is some group's damaged data.
        async () => (await readFleetLoads(runtime, [own]))[0],
      );
    const { value: totals = own.load.track.map(() => undefined) } = await runIsolatedStep(
      run,
      'read loads',
      read,
      id,
    );
    return { totals, alarms: own.load.rules?.length ? ((await alarms).value ?? 'unreadable') : new Map() };
  };
};
