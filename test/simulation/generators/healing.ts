import type { JsonObject } from '../../../lib/core/base/json.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { LATE_WINDOW, WINDOW } from './cron.js';
import { type Dice, dice } from './dice.js';
import type { Action, Step, Story, Wanted } from './story.js';

const OF = { plane: 'one', group: 'herd' } as const;
const MINUTE_MS = 60_000;
const FIRST_MS = 6 * MINUTE_MS;
const ZONES = ['eu-west-1a', 'eu-west-1b', 'eu-west-1c'];

const UPDATING: readonly Wanted['updating'][] = [
  {},
  { MaxSurge: 1, MaxUnavailable: 0 },
  { MaxUnavailable: 2, Duration: '2m' },
  { Strategy: 'opportunistic' },
  { MaintenanceWindows: [LATE_WINDOW] },
  { MaintenanceWindows: [WINDOW] },
];

/** Any number of members fail at any intervals, while the group may roll, scale or wait for a window. AWS works, and no user helps. */
export const healingStoryOf = (seed: number): Story => {
  const luck = dice(seededRandom(seed * 8009 + 53));
  const isChecked = luck.chance(0.4);
  const size = luck.one([1, 2, 3, 4, 4, 6, 10]);
  const wanted: Wanted = {
    kind: luck.one(['cattle', 'spread']),
    size,
    version: 0,
    repair: {
      ...luck.one<JsonObject>([{}, {}, { Grace: '3m' }, { Grace: '3m', UnhealthyTimeout: '15m' }]),
      ...((size === 1 || luck.chance(0.2)) && { LaunchFirst: true }),
    },
    updating: luck.one(UPDATING),
    ...(luck.chance(0.5) && { balanced: true }),
    ...(isChecked && { keys: { Flavor: { Properties: { HealthCheck: { TCP: { Port: 80 } } } } } }),
  };
  const failures = luck.chance(0.3) ? blipsOf(luck, size) : failuresOf(luck, size, isChecked);
  const last = Math.max(...failures.map(({ at }) => at));
  const during = (action: Action): Step => ({
    at: luck.from(FIRST_MS - 2 * MINUTE_MS, last + 2 * MINUTE_MS),
    ...action,
  });
  const isShared = luck.chance(0.1);
  const ms = luck.from(3, 12) * MINUTE_MS;
  const steps: Step[] = [
    { at: 0, do: 'commit', ...OF, wanted },
    ...failures,
    ...(luck.chance(0.5) ? [during({ do: 'commit', ...OF, wanted: { ...wanted, version: 1 } })] : []),
    ...(luck.chance(0.3) ? [during({ do: 'scale', ...OF, size: luck.from(2, size + 3) })] : []),
    ...(luck.chance(0.2) ? [during({ do: 'heal', ...OF, luck: luck.fraction() })] : []),
    ...(isShared
      ? ZONES.map((zone): Step => ({ at: FIRST_MS, do: 'fail-zone', zone, how: 'impair', ms }))
      : []),
    // The closing commands would end an outage. After the failure of a new instance, the rule needs the longer time.
    { at: last + (isShared || luck.chance(0.3) ? 62 : 20) * MINUTE_MS, do: 'thaw', ...OF },
  ];
  return {
    seed,
    skewMs: luck.one([0, 5_000]),
    lagMs: 0,
    models: isChecked,
    heals: true,
    steps: steps.sort((a, b) => a.at - b.at),
  };
};

/** Instances are listed oldest first, so a small `luck` hits the first members, and a large one their replacements. */
const failuresOf = (luck: Dice, size: number, isChecked: boolean): readonly Step[] => {
  const usual = isChecked ? 'kill-software' : 'impair';
  const gapMs = luck.one([0, 0, 1, 3, 8]) * MINUTE_MS;
  const sparesNew = gapMs > 0 && luck.chance(0.7);
  let at = FIRST_MS + luck.upTo(MINUTE_MS);
  return Array.from({ length: luck.from(1, size) }, (_, index): Step => {
    at += luck.upTo(gapMs);
    const how = luck.chance(0.8) ? usual : luck.one(['terminate', 'halt', 'stop'] as const);
    return { at, do: how, ...OF, luck: (index + 0.5) / (sparesNew ? size + index : size) };
  });
};

/** The oldest member fails and recovers, so later failures and growth meet its spare. */
const blipsOf = (luck: Dice, size: number): readonly Step[] => {
  const healedAt = FIRST_MS + luck.from(2, 5) * MINUTE_MS;
  const later = Array.from(
    { length: luck.from(0, 2) },
    (): Step => ({
      at: healedAt + luck.upTo(12 * MINUTE_MS),
      do: luck.one(['impair', 'terminate'] as const),
      ...OF,
      luck: (luck.fraction() * size) / (size + 1),
    }),
  );
  return [
    { at: FIRST_MS, do: 'impair', ...OF, luck: 0 },
    { at: healedAt, do: 'heal', ...OF, luck: 0 },
    ...later,
  ];
};
