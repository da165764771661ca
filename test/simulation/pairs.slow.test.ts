import { describe, expect, it } from 'vitest';
import { seededRandom } from '../../lib/local/seeded-random.js';
import { scenario } from '../support/scenario/scenario.js';
import { dice } from './generators/dice.js';
import {
  type Feature,
  POSSIBLE,
  pairName,
  pairsTable,
  REFUSED,
  storiesByPair,
} from './generators/features.js';
import { mixedStoryOf, wantedWith } from './generators/mixed.js';
import { specOf } from './generators/spec-of.js';
import type { Wanted } from './generators/story.js';
import { type Outcome, runStory } from './runner/run-story.js';

/** `npm run simulate -- --mixed --seeds 400` prints a new list. */
const SEEDS = [
  10, 31, 32, 40, 59, 64, 76, 77, 82, 83, 85, 87, 89, 94, 95, 97, 114, 123, 134, 143, 164, 167, 169, 176, 184,
  188, 671,
];

const outcomes = new Map<number, Promise<Outcome>>();

const played = (seed: number): Promise<Outcome> => {
  const outcome = outcomes.get(seed) ?? runStory(mixedStoryOf(seed), { notesPairs: true });
  outcomes.set(seed, outcome);
  return outcome;
};

describe('features that act together', () => {
  it.each(SEEDS)('break no rule in the mixed story %i', async (seed) => {
    expect((await played(seed)).violations, `npm run simulate -- --mixed --seed ${seed}`).toEqual([]);
  });

  it('leave no cell of the table empty', async () => {
    const shown = [];
    for (const seed of SEEDS) shown.push((await played(seed)).pairs);
    const stories = storiesByPair(shown);
    const empty = POSSIBLE.map(pairName).filter((pair) => !stories.has(pair));
    expect(empty, pairsTable(stories).join('\n')).toEqual([]);
  });

  it('are not counted merely because the document declares them', async () => {
    const wanted = wantedOf(['Warm', 'Lifetime', 'Refresh', 'canary', 'window', 'Hooks']);
    const steps = [{ at: 0, do: 'commit', plane: 'one', group: 'mixed', wanted } as const];
    const { pairs } = await runStory(
      { seed: 1, skewMs: 0, lagMs: 0, models: false, steps },
      { notesPairs: true },
    );
    expect(pairs.filter((pair) => /Lifetime|Refresh|window/.test(pair))).toEqual([]);
    expect(pairs).toContain('Warm + Hooks');
  });
});

const wantedOf = (features: readonly Feature[]): Wanted =>
  wantedWith(new Set(features), dice(seededRandom(1)));

/** The pair in a group of cattle and in one of pets, with no other mistake. */
const documentsOf = (pair: readonly Feature[]) =>
  (['cattle', 'named'] as const).map((kind) => {
    const spot = pair.includes('Spot') ? { spotShare: { OnDemandBase: 2 } } : {};
    const runners = pair.includes('Ephemeral') ? { ephemeral: {} } : {};
    const wanted = { ...wantedOf(pair), ...spot, ...runners, updating: {} };
    return specOf('one', 'mixed', { ...wanted, kind, size: pair.includes('size 0') ? 0 : 3 });
  });

const REASONS: Partial<Record<Feature, RegExp>> = {
  Warm: /needs Size: an instance with an identity|cannot be set together with (Spot|Ephemeral)/,
  Ephemeral: /must be false for a group with LogicalIDs/,
  schedule: /must not be set for a group with LogicalIDs/,
  load: /must not be set for a group with LogicalIDs/,
  'size 0': /Allocation must not be blank/,
  volumes: /needs LogicalIDs: .* a volume/,
  interfaces: /needs LogicalIDs: .* an interface/,
};

scenario(
  'a commit refuses each pair that no story covers, for cattle and for pets',
  async (world) => {
    for (const pair of REFUSED)
      for (const Spec of documentsOf(pair)) {
        const reasons = pair.flatMap((feature) => REASONS[feature]?.source ?? []);
        await expect(world.api('Group.CommitGroup', { Spec }), pairName(pair)).rejects.toThrow(
          new RegExp(reasons.join('|')),
        );
      }
  },
  { alone: true },
);
