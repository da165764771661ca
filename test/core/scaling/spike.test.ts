import { describe, expect, it } from 'vitest';
import { planGroup } from '../../../lib/core/plan/plan-group.js';
import { recentLoadOf } from '../../../lib/core/scaling/read-points.js';
import {
  destroyed,
  groupOf,
  HOUR,
  healthy,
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

/** The plan for four members, each of which serves a load of 10. */
const planWith = (failing: number, points: readonly number[], breaker = {}) =>
  planGroup(
    groupOf({ scaled: { size: 4, since: NOON - HOUR, because: 'its load' }, breaker }),
    revision,
    {
      members: [0, 1, 2, 3].map((at) => (at < failing ? unhealthy : healthy)(`i-${at}`)),
      foreign: [],
      limits: { min: 1, max: 40 },
      totals: [recentLoadOf(points)],
    },
    NOON,
  );

describe('a high load', () => {
  it.each([0, 1, 4])('changes no size on one point while %i members fail', (failing) => {
    expect(planWith(failing, [40, 40, 40, 40, 300]).scaled?.size).toBe(4);
    expect(planWith(failing, [40, 300, 40, 40, 40]).scaled?.size).toBe(4);
  });

  it('scales out on the second point, and keeps the overloaded members', () => {
    const plan = planWith(4, [40, 40, 40, 300, 300], { openSince: NOON, size: 4 });
    expect([plan.scaled?.size, destroyed(plan)]).toEqual([30, []]);
  });
});
