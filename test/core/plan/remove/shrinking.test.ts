import { describe, expect, it } from 'vitest';
import type { PendingScaleIn } from '../../../../lib/core/group/group-record.js';
import { planGroup } from '../../../../lib/core/plan/plan-group.js';
import {
  destroyed,
  groupOf,
  HOUR,
  healthy,
  MINUTE,
  NOON,
  revisionOf,
} from '../../../support/planner/planner-samples.js';

const planned = (size: number, running: number, shrinking: readonly PendingScaleIn[]) => {
  const revision = revisionOf({ size, ephemeral: true });
  const members = Array.from({ length: running }, (_, index) => healthy(`i-${index}`));
  const spec = { ...revision.spec, scaleInTimeoutSeconds: 3600 };
  return planGroup(groupOf({ shrinking }), { ...revision, spec }, { members, foreign: [] }, NOON);
};

describe('ScaleInTimeout', () => {
  it('gives each decrease of the size its whole time', () => {
    const plan = planned(2, 10, [
      { size: 8, since: NOON - HOUR },
      { size: 2, since: NOON - 10 * MINUTE },
    ]);
    expect(destroyed(plan)).toHaveLength(2);
  });

  it('keeps the time when the size grows a little, and forgets it when no runner is surplus', () => {
    const before = [{ size: 2, since: NOON - 10 * MINUTE }];
    expect(planned(4, 6, before).shrinking).toEqual([{ size: 4, since: NOON - 10 * MINUTE }]);
    expect(planned(6, 6, before).shrinking).toBeUndefined();
  });

  it('remembers at most 20 decreases', () => {
    const before = Array.from({ length: 20 }, (_, index) => ({ size: 30 - index, since: NOON - MINUTE }));
    const { shrinking = [] } = planned(1, 31, before);
    expect(shrinking).toHaveLength(20);
    expect(shrinking.at(-1)).toEqual({ size: 1, since: NOON });
  });
});
