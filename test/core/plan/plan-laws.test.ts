import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { InstanceRecord } from '../../../lib/core/member/instance.js';
import { planGroup } from '../../../lib/core/plan/plan-group.js';
import {
  breaksAccount,
  breaksFixedPoint,
  breaksTimer,
  type Standstill,
} from '../../simulation/laws/plan-laws.js';
import { type Situated, seeds, situatedOf } from '../../support/arbitrary-features.js';
import { booting, destroyed, NOON, V1 } from '../../support/planner-samples.js';
import { thoroughly } from '../../support/thorough.js';

const planned = (given: Situated) => {
  const plan = planGroup(given.group, given.revision, given.observedAt(NOON), NOON);
  const { breaker, backoff, fallbackBackoff, warmBackoff, scaled, shrinking, spotFull, rollout } = plan;
  const { noRoom = given.group.noRoom, triedImages = given.group.triedImages } = plan;
  const stored: Standstill = {
    ...given,
    group: {
      ...given.group,
      breaker,
      backoff,
      fallbackBackoff,
      warmBackoff,
      scaled,
      shrinking,
      spotFull,
      rollout,
      noRoom,
      triedImages,
    },
    observedAt: (now) => {
      const observed = given.observedAt(now);
      const members = observed.members.map((it) =>
        plan.failuresCounted.includes(it.id) ? { ...it, failureCounted: true } : it,
      );
      return { ...observed, members };
    },
  };
  return { given, plan, stored, rests: plan.lookAgainAt > NOON && plan.rollBack === undefined };
};

/** The group once a plan's actions have taken effect. The IDs of its new instances begin with `i-new`. */
const carriedOut = ({ plan, stored }: ReturnType<typeof planned>, round: number): Situated => {
  const { group, revision, observedAt } = stored;
  const launched = plan.actions
    .flatMap((action) => (action.kind === 'launch' && !action.warm ? Array(action.count).fill(action) : []))
    .map(({ steady, slot, zone, subnet, market }, index) =>
      booting(`i-new-${round}-${index}`, 0, {
        configHash: steady ? V1 : revision.spec.configHash,
        logicalId: slot,
        zone,
        subnet,
        ...(market === 'spot' && { spot: true }),
      }),
    );
  const ended = destroyed(plan);
  const standing = plan.actions.flatMap((action) => (action.kind === 'stand-by' ? action.instance : []));
  const after = (member: InstanceRecord): InstanceRecord =>
    ended.includes(member.id) ? { ...member, state: 'shutting-down', destroyedByUs: true } : member;
  return {
    revision,
    group: {
      ...group,
      aside: group.aside?.map((it) => (standing.includes(it.instance) ? { ...it, since: NOON } : it)),
      destroying: group.destroying.filter(({ instance }) => !ended.includes(instance)),
    },
    observedAt: (now) => ({
      ...observedAt(now),
      members: [...observedAt(now).members.map(after), ...launched],
    }),
  };
};

/** These groups have a stand-in beyond the maximum size during a rollout, which few seeds combine. */
const RARE: [number][] = [[29_943], [30_928], [46_165]];

const never = (breaks: (of: ReturnType<typeof planned>) => string | undefined) =>
  fc.assert(
    fc.property(seeds, (seed) => void expect(breaks(planned(situatedOf(seed)))).toBeUndefined()),
    { numRuns: thoroughly(5_000, 300), seed: 52, examples: RARE },
  );

describe('planGroup never', () => {
  it('leaves a result on which a second plan would differ', () =>
    never(({ stored, plan, rests }) => (rests ? breaksFixedPoint(stored, plan, NOON) : undefined)));

  it('acts or changes its problems before its timer', () =>
    never(({ stored, plan, rests }) =>
      rests ? breaksTimer(stored, plan, NOON, plan.lookAgainAt) : undefined,
    ));

  it('leaves a due member or an empty slot without an action or a wait', () =>
    never(({ given, plan }) => breaksAccount(given, plan, NOON)));

  it('keeps terminating the instances that it has just launched', () =>
    never((first) => {
      const wasted: string[] = [];
      for (let round = 1, last = first; round <= 8 && last.plan.actions.length > 0; round += 1) {
        last = planned(carriedOut(last, round));
        wasted.push(...destroyed(last.plan).filter((id) => id.startsWith('i-new')));
      }
      // A plan does not count the room that its own terminations free, so the first launches may be from the steady revision.
      return wasted.find((id) => !id.startsWith('i-new-1-'));
    }));
});
