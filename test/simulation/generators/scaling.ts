import type { Json } from '../../../lib/core/base/json.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { queueUrl } from '../../../lib/local/sqs/local-sqs.js';
import { SCHEDULE } from './cron.js';
import { type Dice, dice } from './dice.js';
import { shortIn } from './short.js';
import { queueOf } from './spec-of.js';
import type { PlaneName, Step, Wanted } from './story.js';

/** One story in this many has a group that scales. */
const ONE_IN = 6;
const REST = 5;

/** The number of messages that one instance handles. */
const PER_INSTANCE = 10;
/** The longest time for which a user holds the group at a size. */
const HOLDS = ['2m', '6m'];

type Scaling = NonNullable<Wanted['scaling']>;

/** The same story, with its group of cattle following a queue or a schedule. Its own random numbers leave the other steps unchanged. */
export const scalingIn = (seed: number, steps: readonly Step[], lengthMs: number): readonly Step[] => {
  if (seed % ONE_IN !== REST) return shortIn(seed, steps, lengthMs);
  const luck = dice(seededRandom(seed * 5003 + 47));
  const of = { plane: 'one', group: 'web' } as const;
  const follows = luck.chance(0.8);
  const [first, later] = [scalingOf(luck, of, follows), scalingOf(luck, of, follows)];
  // Users change the limits, too.
  const changesAt = luck.chance(0.3) ? luck.upTo(lengthMs) : Number.POSITIVE_INFINITY;
  const scaled = steps.map((step): Step => {
    if (!('group' in step) || step.plane !== of.plane || step.group !== of.group) return step;
    if (step.do === 'commit' || step.do === 'upload')
      return { ...step, wanted: { ...step.wanted, scaling: step.at < changesAt ? first : later } };
    return step.do === 'scale' && follows ? { ...step, for: luck.one(HOLDS) } : step;
  });
  return follows ? [...scaled, ...loadsOf(luck, of, lengthMs), ...deafness(luck, lengthMs)] : scaled;
};

const scalingOf = (luck: Dice, { plane, group }: Scene, follows: boolean): Scaling => {
  const Min = luck.from(0, 2);
  const Max = luck.from(3, 7);
  const scaling: Record<string, Json> = { Min, Max };
  if (follows) {
    scaling.Track = [{ Queue: queueUrl(queueOf(plane, group)), PerInstance: PER_INSTANCE }];
    scaling.ScaleIn = {
      After: luck.one(['1m', '2m', '4m']),
      ...(luck.chance(0.1) ? { Enabled: false } : {}),
    };
  }
  if (!follows || luck.chance(0.25))
    scaling.Schedules = [
      {
        ...SCHEDULE,
        ...luck.one([{ Min: 3 }, { Max: 2 }, { Max: 0 }, { Min: 2, Max: 9 }]),
      },
    ];
  return scaling;
};

interface Scene {
  readonly plane: PlaneName;
  readonly group: string;
}

/** The load jumps, and drops to zero. */
const loadsOf = (luck: Dice, of: Scene, lengthMs: number): readonly Step[] => {
  const fill = (at: number, messages: number): Step => ({ at, do: 'fill-queue', ...of, messages });
  const some = () => luck.from(1, 6 * PER_INSTANCE);
  const later = Array.from({ length: luck.from(2, 7) }, () =>
    fill(luck.upTo(lengthMs), luck.chance(0.4) ? 0 : some()),
  );
  return [fill(0, some()), ...later];
};

/** The group's queue cannot be read for a while. */
const deafness = (luck: Dice, lengthMs: number): readonly Step[] =>
  Array.from({ length: luck.from(0, 2) }, (): Step => {
    const rule = { kind: 'throttle', service: 'SQS', operation: 'GetQueueAttributes' } as const;
    return { at: luck.upTo(lengthMs), do: 'fault', rule: { ...rule, forMs: luck.from(30, 600) * 1000 } };
  });
