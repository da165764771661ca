import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { breaksAccount, breaksFixedPoint, breaksTimer } from '../../simulation/laws/plan-laws.js';
import { seeds, situatedOf } from '../../support/planner/arbitrary-features.js';
import { withSparesOf } from '../../support/planner/arbitrary-spares.js';
import { crowdedOf } from '../../support/planner/arbitrary-stand-ins.js';
import { carriedOut, planned, played } from '../../support/planner/planner-rounds.js';
import { destroyed, NOON } from '../../support/planner/planner-samples.js';
import { thoroughly } from '../../support/thorough.js';

/** These groups have a stand-in beyond the maximum size during a rollout, a Spot exchange that a scale-in would not complete, or a duplicate pet as canary. */
const RARE = [29_943, 30_928, 46_165, 14_963, 17_743, 42_698_003].map((seed): [number, boolean] => [
  seed,
  false,
]);

/** A history makes members less alike, so some groups have none. */
const histories = fc.noShrink(fc.constantFrom(true, true, true, false));

describe.each([
  ['any group', situatedOf, thoroughly(5_000, 300)],
  ['a group with several stand-ins', crowdedOf, thoroughly(1_000, 60)],
  ['a group with spares', withSparesOf, thoroughly(1_000, 60)],
])('for %s, planGroup never', (_, groupOf, numRuns) => {
  const never = (breaks: (of: ReturnType<typeof planned>) => string | undefined) =>
    fc.assert(
      fc.property(
        seeds,
        histories,
        (seed, hasHistory) => void expect(breaks(planned(groupOf(seed, { hasHistory })))).toBeUndefined(),
      ),
      { numRuns, seed: 52, examples: RARE },
    );

  it('keeps acting while all its launches become healthy', () =>
    never(({ given }) => {
      const { rests, plans } = played(given);
      return rests ? undefined : JSON.stringify(plans.slice(-4).map(({ actions }) => actions));
    }));

  it('leaves a result on which a second plan would differ', () =>
    never(({ stored, plan, rests }) => (rests ? breaksFixedPoint(stored, plan, NOON) : undefined)));

  it('acts or changes its problems before its timer', () =>
    never(({ stored, plan, rests }) =>
      rests ? breaksTimer(stored, plan, NOON, plan.lookAgainAt) : undefined,
    ));

  it('leaves a due member or an empty slot without an action or a wait', () =>
    never(({ given, plan }) => breaksAccount(given, plan, NOON)));

  it('terminates an instance that it has just launched', () =>
    never((first) => {
      const wasted: string[] = [];
      for (let round = 1, last = first; round <= 8 && last.plan.actions.length > 0; round += 1) {
        last = planned(carriedOut(last, round));
        wasted.push(...destroyed(last.plan).filter((id) => id.startsWith('i-new')));
      }
      return wasted[0];
    }));
});
