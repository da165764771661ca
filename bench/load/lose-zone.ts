import { DEFAULT_EC2_DELAYS } from '../../lib/local/ec2/world.js';
import { LAUNCH_TOKEN_BUCKET } from '../../lib/local/faults/faults.js';
import { countCalls } from '../count-calls.js';
import type { Figure } from '../figure.js';
import { median } from '../median.js';
import type { Fleet } from './fleet.js';
import { quantile } from './quantile.js';

const ZONE = 'eu-west-1a';
const OUT_MS = 6 * 3_600_000;
/** The fault counts its uses down from here, which tells how often the zone was asked. */
const USES = 1_000_000;
const STEP_MS = 5 * 60_000;
const BOOT_SECONDS = (DEFAULT_EC2_DELAYS.bootMs + DEFAULT_EC2_DELAYS.checksMs) / 1000;

/**
 * A zone with a third of all instances ends at one moment, and has no capacity while the fleet is repaired elsewhere. `share`: of the
 * account's limits, as the fleet was started with. Another client uses the rest.
 */
export const loseZone = async (fleet: Fleet, share: number): Promise<readonly Figure[]> => {
  const { clock, cloud, failures, faults, store, watch } = fleet;
  const lost = watch.soundIn(ZONE);
  const counted = countCalls(cloud.callLog);
  const runInstances = () => cloud.callLog.total({ service: 'EC2', operation: 'RunInstances' });
  const [before, passes] = [runInstances(), store.passes];
  const [buried, failed] = [fleet.buried(), failures.length];
  const started = clock.now();
  const outage = faults.add({ kind: 'no-capacity', zone: ZONE, forMs: OUT_MS, times: USES });
  for (const id of lost) cloud.ec2.others.terminate(id);
  const neighbour = share < 1 ? callBeside(fleet) : undefined;
  while (watch.divergent() > 0 && clock.now() < started + OUT_MS) await clock.advance(STEP_MS);
  if (neighbour !== undefined) neighbour.isThere = false;
  const ends = watch.spells.map(({ from, ms }) => (from + ms - started) / 1000);
  const launches = runInstances() - before;
  const intoZone = USES - (faults.list().find(({ id }) => id === outage)?.usesLeft ?? 0);
  const last = quantile(ends, 1);
  const beyondBurst = Math.max(0, lost.length - LAUNCH_TOKEN_BUCKET.holds * share);
  const floor = beyondBurst / (LAUNCH_TOKEN_BUCKET.refillsPerSecond * share) + BOOT_SECONDS;
  const figures: readonly Figure[] = [
    {
      what: `${lost.length} instances lost at once: until the last group has converged, of the floor`,
      value: Math.round((last / floor) * 100) / 100,
      unit: '×',
      limit: { atMost: 1.15 },
      detail: `${Math.round(last)} s, floor ${Math.round(floor)} s; ${store.passes - passes} passes; ${counted().named('EC2')}`,
    },
    {
      what: 'RunInstances calls that ask the lost zone',
      value: Math.round((intoZone / launches) * 1000) / 10,
      unit: '%',
      limit: { atMost: 10 },
      detail: `${intoZone} of ${launches}`,
    },
    {
      what: 'the last group converged, of the median one',
      value: Math.round((last / median(ends)) * 100) / 100,
      unit: '×',
      limit: { atMost: 3 },
      detail: `p50 ${Math.round(median(ends))} s, p99 ${Math.round(quantile(ends, 0.99))} s`,
    },
    ...(neighbour === undefined
      ? []
      : [
          {
            what: 'calls of another client refused, which reads and launches one instance once a second each',
            value: neighbour.refused,
            unit: 'calls',
            limit: { atMost: 0 },
            detail: `of ${neighbour.calls}`,
          },
        ]),
    {
      what: 'groups not converged while it was out',
      value: watch.divergent(),
      unit: 'groups',
      limit: { atMost: 0 },
    },
    {
      what: 'wakes in the dead-letter queue',
      value: fleet.buried() - buried,
      unit: 'wakes',
      limit: { atMost: 0 },
    },
    {
      what: 'runs that failed',
      value: failures.length - failed,
      unit: 'runs',
      detail: namesOf(failures.slice(failed)),
    },
  ];
  return figures.map((figure) => ({ ...figure, what: `${share * 100}% of the limits: ${figure.what}` }));
};

/** Another client of the account, which knows nothing of the control plane. */
const callBeside = ({ clock, faults, limits }: Fleet) => {
  const neighbour = { calls: 0, refused: 0, isThere: true };
  const call = () => {
    if (!neighbour.isThere) return;
    for (const operation of ['DescribeInstances', 'RunInstances']) {
      neighbour.calls += 1;
      if (!limits.takes(operation) || (operation === 'RunInstances' && !faults.mayLaunch(1)))
        neighbour.refused += 1;
    }
    clock.at(clock.now() + 1_000, call);
  };
  call();
  return neighbour;
};

/** How often each function failed; a failure begins with its function's name. */
const namesOf = (failures: readonly string[]): string => {
  const counts = new Map<string, number>();
  for (const failure of failures) {
    const name = failure.slice(0, failure.indexOf(':'));
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return [...counts].map(([name, count]) => `${name} ${count}`).join(', ');
};
