import { describe, expect, it } from 'vitest';
import {
  booting,
  count,
  destroyed,
  destroyOrder,
  healthy,
  launched,
  NOON,
  plan,
  rolloutOf,
  V2,
} from '../../../support/planner/planner-samples.js';

describe('a scale-in', () => {
  const outdated = healthy('i-old', { configHash: V2 });

  it.each([
    ['booting', booting('i-new')],
    ['reported as ending', healthy('i-new', { told: { state: 'shutting-down', at: NOON } })],
  ])('removes a member that is %s before a healthy outdated one', (_, idle) => {
    expect(destroyed(plan({ size: 1 }, [outdated, idle]))).toEqual(['i-new']);
  });

  it("keeps a rollout's stand-in, whose removal would not reduce the surplus", () => {
    const members = [outdated, healthy('i-a'), booting('i-new', 1_000, { proving: rolloutOf().id })];
    expect(destroyed(plan({ size: 1 }, members))).toEqual(['i-old']);
  });

  it.each([
    ['succeeded', []],
    ['paused', []],
    ['stopped', [healthy('i-a')]],
  ] as const)(
    'removes the booting member of a %s rollout once no outdated member is left',
    (status, others) => {
      const rollout = rolloutOf({ status });
      const members = [...others, booting('i-new', 1_000, { proving: rollout.id })];
      expect(destroyed(plan({ size: others.length }, members, { rollout }))).toEqual(['i-new']);
    },
  );
});

describe('a member whose termination EC2 refuses', () => {
  const ids = ['i-a', 'i-b', 'i-c'];
  const refused = { orders: ids.map((id) => destroyOrder(id, { blocked: 'it is protected' })) };
  const cattle = ids.map((id) => healthy(id));

  it.each([1, 2])('gets a stand-in, up to a MaxUnavailable of %i', (most) => {
    expect(launched(plan({ size: 3, updating: { maxUnavailable: count(most) } }, cattle, refused))).toBe(
      most,
    );
  });

  it('gets none as a pet, in a quorum, or before the refusal', () => {
    const pets = ids.map((id) => healthy(id, { logicalId: id }));
    expect(launched(plan({ pets: ids }, pets, refused))).toBe(0);
    expect(launched(plan({ size: 3, quorum: 3 }, cattle, refused))).toBe(0);
    expect(launched(plan({ size: 3 }, cattle, { orders: [destroyOrder('i-a')] }))).toBe(0);
  });
});
