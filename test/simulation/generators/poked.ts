import { seededRandom } from '../../../lib/local/seeded-random.js';
import { type Dice, dice } from './dice.js';
import { mixedStoryOf } from './mixed.js';
import { lagOf, storyOf } from './plain.js';
import type { Step, Story } from './story.js';

const OF = { plane: 'one', group: 'idle' } as const;

/** A plain or mixed story, stretched so that its groups come to rest between steps, and are then poked. */
export const pokedStoryOf = (seed: number): Story => {
  const luck = dice(seededRandom(seed * 9001 + 17));
  if (seed % 5 === 0) {
    const steps = unseenEnd(luck);
    return { seed, skewMs: 0, lagMs: lagOf(steps), models: false, pokes: true, steps };
  }
  // The story has a seed of its own: the remainders that are used up here choose features there.
  const story = (seed % 2 === 0 ? mixedStoryOf : storyOf)(luck.from(1, 2 ** 30));
  const times = story.steps.map(({ at }) => at);
  const pauses = [luck.one(times), luck.one(times), Math.max(...times) - 1];
  const steps = story.steps.map((step) => ({
    ...step,
    at: step.at + pauses.filter((at) => at < step.at).length * 480_000,
  }));
  return { ...story, pokes: true, steps };
};

/** A group grows while reads lag for a moment, and EC2 terminates the new instance before any read has shown it. */
const unseenEnd = (luck: Dice): readonly Step[] => {
  const size = luck.from(1, 4);
  const at = luck.from(200, 400) * 1000;
  return [
    { at: 0, do: 'commit', ...OF, wanted: { kind: 'cattle', size, version: 0 } },
    { at, do: 'fault', rule: { kind: 'read-lag', ms: luck.from(10, 20) * 1000, forMs: 20_000 } },
    { at, do: 'fault', rule: { kind: 'launch-dies', code: 'Server.InternalError', afterMs: 1000, times: 1 } },
    { at: at + 1000, do: 'scale', ...OF, size: size + 1 },
    { at: at + 600_000, do: 'thaw', ...OF },
  ];
};
