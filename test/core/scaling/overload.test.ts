import { describe, expect, it } from 'vitest';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import { planGroup } from '../../../lib/core/plan/plan-group.js';
import { totalOf } from '../../../lib/core/scaling/read-points.js';
import {
  destroyed,
  groupOf,
  HOUR,
  healthy,
  launched,
  MINUTE,
  NOON,
  revisionOf,
  unhealthy,
} from '../../support/planner/planner-samples.js';

const scaling = {
  min: 1,
  max: 40,
  schedules: [],
  track: [{ queue: 'jobs', perInstance: 10 }],
  scaleIn: { enabled: true, afterSeconds: 120 },
};
const plain = revisionOf({ size: 4 });
const revision = { ...plain, spec: { ...plain.spec, scaling } };

/** The plan for four members, when the newest point alone needs 30. */
const planWith = (failing: number, stored: Partial<GroupRecord> = {}) =>
  planGroup(
    groupOf({ scaled: { size: 4, since: NOON - HOUR, because: 'its load' }, ...stored }),
    revision,
    {
      members: [0, 1, 2, 3].map((at) => (at < failing ? unhealthy : healthy)(`i-${at}`)),
      foreign: [],
      limits: { min: 1, max: 40 },
      totals: [totalOf([40, 40, 40, 40, 300])],
    },
    NOON,
  );

describe('one high point', () => {
  it.each([0, 1])('changes no size while %i members fail', (failing) => {
    expect(planWith(failing).scaled?.size).toBe(4);
  });

  it('scales out in the plan that opens the breaker, and keeps the overloaded members', () => {
    const plan = planWith(4);
    expect([launched(plan), destroyed(plan), plan.breaker.size]).toEqual([26, [], 4]);
  });

  it('scales out only within five minutes of the opening', () => {
    const sizeAfter = (ms: number) =>
      planWith(4, { breaker: { openSince: NOON - ms, size: 4 } }).scaled?.size;
    expect([sizeAfter(5 * MINUTE - 1), sizeAfter(5 * MINUTE)]).toEqual([30, 4]);
  });
});
