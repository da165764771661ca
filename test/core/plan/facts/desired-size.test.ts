import { describe, expect, it } from 'vitest';
import type { SizeLimitsInForce } from '../../../../lib/core/group/observation.js';
import type { InstanceRecord } from '../../../../lib/core/member/instance.js';
import { planGroup } from '../../../../lib/core/plan/plan-group.js';
import type { CountOrPercent } from '../../../../lib/core/spec/group-spec.js';
import {
  booting,
  count,
  type Declared,
  destroyed,
  destroyOrder,
  groupOf,
  HOUR,
  healthy,
  launched,
  MINUTE,
  NOON,
  percent,
  plan,
  revisionOf,
  rolloutOf,
  shuttingDown,
  V2,
  whys,
} from '../../../support/planner/planner-samples.js';

const SCALING = {
  min: 0,
  max: 100,
  schedules: [],
  track: [],
  scaleIn: { enabled: true, afterSeconds: 900 },
};

const scaled = (
  declared: Declared,
  limits: SizeLimitsInForce,
  members: readonly InstanceRecord[],
  group: Parameters<typeof groupOf>[0] = {},
) => {
  const revision = revisionOf(declared);
  const spec = { ...revision.spec, scaling: SCALING };
  return planGroup(groupOf(group), { ...revision, spec }, { members, foreign: [], limits }, NOON);
};

const many = (count: number, prefix = 'i') =>
  Array.from({ length: count }, (_, index) => healthy(`${prefix}-${String(index).padStart(3, '0')}`));

describe('a group that scales automatically', () => {
  it('has the declared size, within the current limits', () => {
    expect(launched(scaled({ size: 2 }, { min: 1, max: 9 }, []))).toBe(2);
    expect(launched(scaled({ size: 2 }, { min: 6, max: 9 }, []))).toBe(6);
    expect(launched(scaled({ size: 20 }, { min: 1, max: 9 }, []))).toBe(9);
    const settled = scaled({ size: 2 }, { min: 6, max: 9, changesAt: NOON + HOUR }, many(6));
    expect(settled).toMatchObject({ converged: true, counts: { declared: 6 }, lookAgainAt: NOON + HOUR });
  });

  it('never terminates more than MaxUnavailable at once, where a manual change would need a confirmation', () => {
    expect(destroyed(plan({ size: 6 }, many(10)))).toHaveLength(4);
    const first = scaled({ size: 6 }, { min: 0, max: 9 }, many(10));
    expect(destroyed(first)).toHaveLength(1);
    expect(whys(first)).toContain('terminate 3 more instances: it scales in step by step');
    const off = { min: 0, max: 0 };
    const share = { updating: { maxUnavailable: percent(10) } };
    expect(destroyed(scaled({ size: 100, ...share }, off, many(100)))).toHaveLength(10);
  });

  it('terminates no more at once than ScaleIn.Most or the budget allows', () => {
    const ends = (most: CountOrPercent, maxUnavailable: CountOrPercent) => {
      const revision = revisionOf({ size: 6, updating: { maxUnavailable } });
      const scaling = { ...SCALING, scaleIn: { ...SCALING.scaleIn, most } };
      const limits = { min: 0, max: 9 };
      const observed = { members: many(20), foreign: [], limits };
      return destroyed(
        planGroup(groupOf(), { ...revision, spec: { ...revision.spec, scaling } }, observed, NOON),
      );
    };
    expect(ends(count(2), count(5))).toHaveLength(2);
    expect(ends(count(9), count(5))).toHaveLength(5);
    expect(ends(percent(1), count(5))).toHaveLength(1);
  });

  it('terminates the next batch when EC2 has terminated the previous one', () => {
    const limits = { min: 0, max: 6 };
    const rest = many(9);
    const leaving = scaled({ size: 9 }, limits, [...rest, healthy('i-x')], { orders: [destroyOrder('i-x')] });
    expect(destroyed(leaving)).toEqual([]);
    const ending = [...rest, shuttingDown('i-x', { destroyedByUs: true })];
    expect(destroyed(scaled({ size: 9 }, limits, ending))).toEqual([]);
    expect(destroyed(scaled({ size: 9 }, limits, rest))).toHaveLength(1);
  });

  it('is neither divergent nor converged while it scales in', () => {
    const result = scaled({ size: 6 }, { min: 0, max: 6 }, many(9), { orders: [destroyOrder('i-000')] });
    expect(result).toMatchObject({ divergence: 0, converged: false, counts: { surplus: 2 } });
  });

  it('grows while it rolls, whatever was declared before', () => {
    const rolling = { rolls: true as const, configHash: V2, basis: { kind: 'size' as const, size: 3 } };
    const members = [...many(2), booting('i-n', MINUTE / 2, { configHash: V2 })];
    const group = { ...rolling, rollout: rolloutOf({ phase: 'rolling' }) };
    expect(launched(scaled({ size: 3, hash: V2 }, { min: 5, max: 9 }, members, group))).toBe(2);
  });
});
