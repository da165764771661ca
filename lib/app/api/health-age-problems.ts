import type { GroupId } from '../../core/base/ids.js';
import { HEALTH_SOURCES, type HealthSource, type SweepCheckLog } from '../../core/group/check-log.js';
import { type AdviceStep, adviceOutsideHoldfast, adviceToInspect } from '../../core/state/advice/step.js';
import type { GroupSummary } from '../../ports/group-store.js';
import type { Runtime } from '../runtime.js';
import type { FleetProblemView } from '../views/api-views.js';
import { adviceStepView, commandsAmongSteps } from '../views/problem-views.js';
import { isoTimestamp } from './iso.js';

const HEALTH_SOURCE_NAMES: Readonly<Record<HealthSource, string>> = {
  status: 'status checks',
  targets: 'target health',
  nodes: 'node checks',
};

const RAISE_RATE = adviceOutsideHoldfast(
  'rate-limit',
  "reduce the account's other calls to this API, ask AWS Support for a higher rate, or raise probeInterval",
);

/** Returns, for each source of health, the groups whose health is stale, and a notice if a rate limit has slowed the reads. */
export const healthFreshnessProblems = async (
  { store }: Pick<Runtime, 'store'>,
  groups: readonly GroupSummary[],
): Promise<readonly FleetProblemView[]> => {
  const log = await store.checkLog();
  const watched = groups.filter(({ watch }) => watch === 'watched');
  const ids = new Set(watched.map(({ id }) => id));
  return HEALTH_SOURCES.flatMap((source) => [
    ...staleHealthProblems(log, source, ids),
    ...slowedCheckProblems(log, source, watched),
  ]);
};

const staleHealthProblems = (
  log: SweepCheckLog,
  source: HealthSource,
  watched: ReadonlySet<GroupId>,
): readonly FleetProblemView[] => {
  const lagging = log.groups.flatMap(({ id, lags }) => {
    const lag = lags?.[source];
    return lag?.stale && !lag.unlisted && watched.has(id) ? [{ id, ...lag }] : [];
  });
  const [oldest] = lagging.toSorted((one, other) => one.since - other.since);
  if (oldest === undefined) return [];
  return [
    {
      Level: 'warning',
      Name: 'health stale',
      Cause: `the sweep has not read ${HEALTH_SOURCE_NAMES[source]} since ${isoTimestamp(oldest.since)}, so failures can go unnoticed: ${oldest.why}`,
      Groups: lagging.map(({ id }) => id),
      Diagnosis: {
        Kind: 'health-stale',
        Resource: HEALTH_SOURCE_NAMES[source],
        Since: isoTimestamp(oldest.since),
        ...(oldest.call && { Calls: [oldest.call] }),
      },
      ...stepsView([
        oldest.throttled
          ? RAISE_RATE
          : adviceOutsideHoldfast(
              'control-plane',
              'fix the cause of this error; the sweep retries by itself',
            ),
        adviceToInspect(`flavor healthy ${oldest.id}`, 'runs a health check on each member'),
      ]),
    },
  ];
};

const slowedCheckProblems = (
  log: SweepCheckLog,
  source: HealthSource,
  watched: readonly GroupSummary[],
): readonly FleetProblemView[] => {
  const everyMs = log.slowed?.[source]?.everyMs;
  const users = watched.filter(({ status }) =>
    source === 'nodes' ? status.asksNodes : source === 'targets' && status.targetGroups?.length,
  );
  if (everyMs === undefined || users.length === 0) return [];
  return [
    {
      Level: 'notice',
      Name: 'checks slowed',
      Cause: `the rate limit is too low for this fleet, so the sweep reads each group's ${HEALTH_SOURCE_NAMES[source]} about every ${everyMs / 60_000} minutes`,
      Groups: users.map(({ id }) => id),
      Diagnosis: { Kind: 'checks-slowed', Resource: HEALTH_SOURCE_NAMES[source] },
      ...stepsView([RAISE_RATE]),
    },
  ];
};

const stepsView = (steps: readonly AdviceStep[]): Pick<FleetProblemView, 'Next' | 'Steps'> => {
  const Steps = steps.map(adviceStepView);
  return { Next: commandsAmongSteps(Steps), Steps };
};
