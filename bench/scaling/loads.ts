import type { MetricPoints } from '../../lib/core/scaling/read-points.js';
import { seededRandom } from '../../lib/local/seeded-random.js';

const DAY = 1_440;
const MINUTES = 14 * DAY;

/** The load of each minute, in any unit. */
export interface Load {
  readonly name: string;
  readonly minutes: MetricPoints;
}

type Luck = () => number;

/** Standard normal, by the Box-Muller transform. */
const normal = (luck: Luck): number => Math.sqrt(-2 * Math.log(1 - luck())) * Math.cos(2 * Math.PI * luck());

/** A curve with multiplicative noise: `noise` is its standard deviation, and `memory` its correlation from minute to minute. */
const generated = (
  name: string,
  seed: number,
  { noise, memory }: { readonly noise: number; readonly memory: number },
  at: (minute: number, luck: Luck) => number,
): Load => {
  const { fraction } = seededRandom(seed);
  let deviation = 0;
  const minutes = Array.from({ length: MINUTES }, (_, minute) => {
    deviation = memory * deviation + noise * Math.sqrt(1 - memory ** 2) * normal(fraction);
    return at(minute, fraction) * Math.exp(deviation);
  });
  return { name, minutes };
};

const CALM = { noise: 0.01, memory: 0.8 };

/** From 10 at night to 50 by day. */
const dayAndNight = (minute: number): number => 30 - 20 * Math.cos((2 * Math.PI * (minute - 180)) / DAY);

/** A web site whose weekends are half as busy. */
const noisy = (seed: number): Load =>
  generated(
    'noisy week',
    seed,
    { noise: 0.2, memory: 0.5 },
    (minute) => dayAndNight(minute) * (Math.floor(minute / DAY) % 7 < 5 ? 1 : 0.5),
  );

/** Every few hours the load is two to four times as high for 10 to 40 minutes. It rises within two minutes. */
const bursty = (seed: number): Load => {
  let [left, height, level] = [0, 1, 1];
  return generated('bursts', seed, CALM, (_, luck) => {
    if (left > 0) left -= 1;
    else if (luck() < 1 / 180) [left, height] = [Math.round(10 + 30 * luck()), 2 + 2 * luck()];
    level += ((left > 0 ? height : 1) - level) / 2;
    return level;
  });
};

/** The load is flat, and jumps to another level every six hours. */
const steps = (seed: number): Load => {
  let level = 0;
  return generated('steps', seed, CALM, (minute, luck) => {
    if (minute % 360 === 0) level = 18 + 22 * luck();
    return level;
  });
};

/** About once a day, an audience of up to eight times the usual one arrives within an hour and stays for two. */
const events = (seed: number): Load => {
  let [age, height] = [Number.POSITIVE_INFINITY, 0];
  return generated('live events', seed, { noise: 0.05, memory: 0.7 }, (minute, luck) => {
    age += 1;
    if (age > 300 && luck() < 1 / 1_000) [age, height] = [0, 40 + 200 * luck()];
    const audience = age < 180 ? Math.min(1, age / 60) ** 2 : Math.exp((180 - age) / 15);
    return dayAndNight(minute) + height * audience;
  });
};

/** Spikes of any height that fade within minutes, as when a link is shared. */
const spikes = (seed: number): Load => {
  let extra = 0;
  return generated('spikes', seed, { noise: 0.15, memory: 0.3 }, (minute, luck) => {
    extra = 0.8 * extra + (luck() < 1 / 120 ? 10 / (1 - 0.99 * luck()) ** 0.7 : 0);
    return 15 + dayAndNight(minute) / 2 + extra;
  });
};

/** Two weeks of each kind of load. */
export const generatedLoads = (seed = 0): readonly Load[] => [
  generated('smooth day', seed + 1, CALM, dayAndNight),
  noisy(seed + 2),
  bursty(seed + 3),
  steps(seed + 4),
  events(seed + 5),
  spikes(seed + 6),
];
