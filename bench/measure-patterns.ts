import { replayAgainstAutoscaler } from '../lib/core/scaling/play-load.js';
import { countCalls } from './count-calls.js';
import { cattle } from './documents.js';
import type { Figure, Measurement } from './figure.js';
import { type Plane, startPlane, WIDE_SUBNET } from './plane.js';
import { readPrices } from './prices.js';
import { batches, clockLoad, clockLoads } from './scaling/clock-loads.js';
import { playOf } from './scaling/compare-systems.js';
import type { Load } from './scaling/loads.js';
import { clairvoyant } from './scaling/rivals.js';
import { replayWithShort } from './scaling/systems.js';

const MINUTE_MS = 60_000;
const DAY = 1_440;
const BOOT_MINUTES = [2, 10];
/** The hours of these loads have a target. The others are harder for any policy that does not know the future. */
const TARGETED = /^(office|market|batches)(, edges ±4 minutes)?$/;

/** What `Scaling.Short` needs for loads that repeat by the clock. */
export const measurePatterns: Measurement = {
  name: 'patterns',
  title: 'Loads that repeat by the clock (virtual time)',
  run: async () => ({
    figures: [
      ...clockLoads().flatMap((load) => BOOT_MINUTES.flatMap((boot) => replayed(load, boot))),
      ...(await running()),
    ],
    notes: [
      'Each generated load has four weeks and a mean of 20 instances, and its second half is scored with Short: 1%. Hours are those of the replay over those of the clairvoyant policy, which pays for boots and is never short.',
      `The running group has 15 days of history in CloudWatch, and runs for ${RUN_MINUTES / 60} hours on the local cloud.`,
    ],
  }),
};

const replayed = (load: Load, bootMinutes: number): readonly Figure[] => {
  const play = playOf(load, bootMinutes * 60);
  const { instanceHours, minutesShort, patternMinutes } = replayWithShort(play);
  const scored = play.needs.length - play.scoreFrom;
  const what = `${load.name}, boot of ${bootMinutes} minutes`;
  return [
    {
      what: `${what}: hours`,
      value: instanceHours / replayAgainstAutoscaler(play, clairvoyant(play)).instanceHours,
      unit: '×',
      ...(TARGETED.test(load.name) ? { limit: { atMost: 1.15 } } : {}),
      detail: `pattern in use in ${Math.round((100 * patternMinutes) / scored)} % of minutes`,
    },
    { what: `${what}: minutes short`, value: (100 * minutesShort) / scored, unit: '%', limit: { atMost: 1 } },
  ];
};

const PAST_MINUTES = 15 * DAY;
const RUN_MINUTES = DAY;
const PER_INSTANCE = 100;

/** The whole control plane on the load `batches`. */
const running = async (): Promise<readonly Figure[]> => {
  const { needs } = playOf(clockLoad('batches', batches, { seed: 41, jitter: 4, days: 16 }));
  const plane = await startPlane({ startsAt: Date.UTC(2026, 10, 24) });
  try {
    const { clock, cloud } = plane;
    const start = clock.now() - PAST_MINUTES * MINUTE_MS;
    for (const [minute, need = 0] of needs.entries()) {
      const at = start + minute * MINUTE_MS;
      const point = { namespace: 'App', metric: 'Load', dimensions: {}, value: need * PER_INSTANCE, at };
      if (minute < PAST_MINUTES - 1) cloud.cloudwatch.put(point);
      else clock.at(at + 1.75 * MINUTE_MS, () => cloud.cloudwatch.put(point));
    }
    const { ID, Properties } = cattle('web', 20, WIDE_SUBNET);
    const Track = [{ Metric: { Namespace: 'App', Name: 'Load', Stat: 'Sum' }, PerInstance: PER_INSTANCE }];
    const Scaling = { Min: 1, Max: 200, Short: '1%', Track };
    await plane.commit([{ ID, Properties: { ...Object(Properties), Scaling } }]);
    return await measured(plane, needs.slice(PAST_MINUTES));
  } finally {
    await plane.stop();
  }
};

/** The group's first boot is not scored. */
const FIRST_MINUTES = 5;

const measured = async (plane: Plane, needs: Load['minutes']): Promise<readonly Figure[]> => {
  const counted = countCalls(plane.cloud.callLog);
  let [billed, short] = [0, 0];
  await plane.clock.advance(MINUTE_MS / 2 - (plane.clock.now() % MINUTE_MS));
  for (let minute = 0; minute < RUN_MINUTES; minute += 1) {
    const [line] = (await plane.call('Group.List', {})).Groups;
    if (minute >= FIRST_MINUTES) {
      billed += line?.Instances ?? 0;
      if ((line?.Healthy ?? 0) < (needs[minute] ?? 0)) short += 1;
    }
    await plane.toMinute(MINUTE_MS / 2);
  }
  const units = counted().units((principal) => principal !== plane.principal('group-api'));
  const bootSeconds =
    (await plane.call('Group.DescribeGroup', { ID: 'web' })).Scaling?.Short?.BootSeconds ?? 0;
  const play = { needs, first: 20, bootSeconds, scoreFrom: FIRST_MINUTES };
  const prices = readPrices();
  const perMonth = (prices.monthHours * 60) / RUN_MINUTES;
  return [
    {
      what: 'a running group, batches, edges ±4 minutes: hours',
      value: billed / 60 / replayAgainstAutoscaler(play, clairvoyant(play)).instanceHours,
      unit: '×',
      limit: { atMost: 1.15 },
      detail: `boot of ${bootSeconds} s`,
    },
    {
      what: 'the same group: minutes short',
      value: (100 * short) / (RUN_MINUTES - FIRST_MINUTES),
      unit: '%',
    },
    {
      what: 'the same group: DynamoDB, a month',
      value:
        perMonth *
        (units.read * prices.usd('dynamodb.onDemand.readUnit') +
          units.write * prices.usd('dynamodb.onDemand.writeUnit')),
      unit: '$',
      detail: `${Math.round(units.read)} read and ${Math.round(units.write)} write units in the day, with every launch and termination`,
    },
  ];
};
