import { seededRandom } from '../../../lib/local/seeded-random.js';
import { dice } from './dice.js';
import type { Step } from './story.js';

/** In one story of six, every group has an `UnhealthyTimeout` that is shorter or longer than the usual `Grace`. */
export const withUnhealthyTimeout = (seed: number, steps: readonly Step[]): readonly Step[] => {
  const luck = dice(seededRandom(seed * 5011 + 67));
  if (!luck.chance(1 / 6)) return steps;
  const UnhealthyTimeout = luck.one(['10s', '30s', '5m', '15m']);
  return steps.map((step) =>
    'wanted' in step
      ? { ...step, wanted: { ...step.wanted, repair: { ...step.wanted.repair, UnhealthyTimeout } } }
      : step,
  );
};
