import { DEFAULT_EC2_DELAYS } from '../lib/local/ec2/world.js';
import { AWS_TIMINGS } from '../test/support/aws-timings.js';
import { memoryGroupStore, memoryTable } from '../test/support/memory-store.js';
import { unitsText } from './count-calls.js';
import type { Figure, Limit, Measurement } from './figure.js';
import { floorSeconds, type Roll, rollOnce, type Watching } from './roll.js';

const BOOT_SECONDS = 60;
const DRAIN_SECONDS = 10;
const SLOW = { bootSeconds: BOOT_SECONDS, drainSeconds: DRAIN_SECONDS };
const AT_AWS = {
  bootSeconds: (DEFAULT_EC2_DELAYS.bootMs + AWS_TIMINGS.checksMs) / 1000,
  checksMs: AWS_TIMINGS.checksMs,
  drainSeconds: AWS_TIMINGS.drainSeconds,
  isBalanced: true,
} as const;
const INSTANT = { bootSeconds: 0, drainSeconds: 0 };

/** Instances, `MaxUnavailable`, and what that comes to: a percentage rounds down, to one at least. */
const GROUPS: readonly (readonly [number, number | string, number])[] = [
  [10, 1, 1],
  [10, '10%', 1],
  [10, '25%', 2],
  [100, 1, 1],
  [100, '10%', 10],
  [100, '25%', 25],
  [300, 1, 1],
  [300, '10%', 30],
  [300, '25%', 75],
];
const OTHER_BOOTS = [15, 20, 30, 45, 80, 90, 120, 180];

/** Time and calls of rolling updates. */
export const measureRoll: Measurement = {
  name: 'roll',
  title: 'To roll a group (virtual time)',
  run: async () => {
    const figures: Figure[] = [];
    for (const [size, maxUnavailable, atOnce] of GROUPS)
      figures.push(await timeOf({ size, maxUnavailable, ...SLOW }, atOnce));
    figures.push(
      await timeOf({ size: 12, maxUnavailable: 1, ...AT_AWS }, 1),
      await timeOf({ size: 12, maxUnavailable: '25%', ...AT_AWS }, 3),
    );
    figures.push(await otherBoots());
    figures.push(await instantly(10, 25, 110), await instantly(100, 250, 1_013));
    figures.push(
      ...(await callsOf('10 one at a time, no boot', 1, INSTANT, { atMost: 45 }, 78)),
      ...(await callsOf(`10 one at a time, boot ${BOOT_SECONDS} s`, 1, SLOW, { atMost: 65 }, 78)),
      ...(await callsOf('10, MaxUnavailable 5, no boot', 5, INSTANT, { atMost: 20 })),
      ...(await callsOf(`10, MaxUnavailable 5, boot ${BOOT_SECONDS} s`, 5, SLOW, { atMost: 20 })),
    );
    return { figures, notes: NOTES };
  },
};

const NOTES = [
  `The minimum time of a rollout is (1 + ⌈(n − 1) / MaxUnavailable⌉) × (drain + boot): one instance is replaced first, and the rest in batches. A boot takes ${BOOT_SECONDS} s from the launch until the status checks pass, and a drain ${DRAIN_SECONDS} s; with "no boot" both take no time. At [AWS's timings](../docs/reference/figures.md#awss-timings), the drain is a target group's deregistration delay. The minimum omits the 15 s until a new target is healthy. Calls take no time, so the excess is the delay until a health check finds a healthy instance.`,
  "EC2 calls exclude the sweep's, and grow with the number of batches.",
];

/** A store in memory, so that time is spent on Holdfast and not on the emulator of DynamoDB. */
const inMemory = (): Watching<undefined> => {
  const table = memoryTable();
  return {
    store: memoryGroupStore({ table }),
    watch: () => () => undefined,
  };
};

const timeOf = async (roll: Roll, atOnce: number): Promise<Figure> => {
  const { seconds, calls } = await rollOnce(roll, inMemory());
  const floor = floorSeconds(roll, atOnce);
  return {
    what: `${roll.size} instances, MaxUnavailable ${roll.maxUnavailable}${roll.isBalanced ? ", at AWS's timings" : ''}: time over the minimum`,
    value: seconds / floor,
    unit: '×',
    limit: { atMost: 1.1 },
    detail: `${seconds} s, minimum ${floor} s; ${calls.total('EC2', (it) => !it.endsWith('-sweep'))} EC2 calls`,
  };
};

const otherBoots = async (): Promise<Figure> => {
  const ratios: { readonly boot: number; readonly ratio: number }[] = [];
  for (const boot of OTHER_BOOTS) {
    const roll = { size: 10, maxUnavailable: 1, bootSeconds: boot, drainSeconds: DRAIN_SECONDS };
    const { seconds } = await rollOnce(roll, inMemory());
    ratios.push({ boot, ratio: seconds / floorSeconds(roll, 1) });
  }
  return {
    what: '10 one at a time, other boots: longest time over the minimum',
    value: Math.max(...ratios.map(({ ratio }) => ratio)),
    unit: '×',
    detail: ratios.map(({ boot, ratio }) => `boot ${boot} s: ${ratio.toFixed(2)}`).join(', '),
  };
};

const instantly = async (size: number, mostSeconds: number, infrakit: number): Promise<Figure> => {
  const { seconds } = await rollOnce({ size, maxUnavailable: 1, ...INSTANT }, inMemory());
  return {
    what: `${size} one at a time, no boot: time`,
    value: seconds,
    unit: 's',
    limit: { atMost: mostSeconds },
    infrakit,
  };
};

const callsOf = async (
  name: string,
  maxUnavailable: number,
  cloud: Pick<Roll, 'bootSeconds' | 'drainSeconds'>,
  limit: Limit,
  infrakit?: number,
): Promise<readonly Figure[]> => {
  const rolled = await rollOnce(
    { size: 10, maxUnavailable, ...cloud },
    { watch: (plane) => () => (principal: string) => principal !== plane.principal('sweep') },
  );
  const { calls, seen: notSweep } = rolled;
  const others = ['DynamoDB', 'SQS', 'EventBridge', 'SSM', 'SFN', 'Lambda'];
  const counts = others.map((service) => ({ service, calls: calls.total(service, notSweep) }));
  return [
    {
      what: `${name}: EC2 calls`,
      value: calls.total('EC2', notSweep),
      unit: 'calls',
      limit,
      ...(infrakit === undefined ? {} : { infrakit }),
      detail: calls.named('EC2', notSweep),
    },
    {
      what: `${name}: other calls`,
      value: counts.reduce((sum, count) => sum + count.calls, 0),
      unit: 'calls',
      detail: `${counts.map((count) => `${count.service} ${count.calls}`).join(', ')}; ${unitsText(calls.units(notSweep))}`,
    },
  ];
};
