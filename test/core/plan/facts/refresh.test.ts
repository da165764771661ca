import { describe, expect, it } from 'vitest';
import type { GroupRecord } from '../../../../lib/core/group/group-record.js';
import type { MaintenanceWindowState } from '../../../../lib/core/group/observation.js';
import { planGroup } from '../../../../lib/core/plan/plan-group.js';
import {
  groupOf,
  HOUR,
  healthy,
  NOON,
  revisionOf,
  rolloutOf,
  V1,
  V2,
} from '../../../support/planner/planner-samples.js';

const DAY = 24 * HOUR;
const lookedUp = (days: number, more: Partial<GroupRecord['lookedUp']> = {}) => ({
  lookedUp: { at: NOON - days * DAY, found: {}, ...more },
});

const plan = (group: Partial<GroupRecord>, window?: MaintenanceWindowState) => {
  const revision = revisionOf({ size: 1, hash: group.configHash ?? V1 });
  return planGroup(
    groupOf(group),
    { ...revision, spec: { ...revision.spec, refreshSeconds: (30 * DAY) / 1000 } },
    { members: [healthy('i-1')], foreign: [], ...(window === undefined ? {} : { window }) },
    NOON,
  );
};

describe('Refresh', () => {
  it('is due one interval after the images were last resolved', () => {
    expect(plan(lookedUp(29)).refreshes).toBeUndefined();
    expect(plan(lookedUp(29)).lookAgainAt).toBe(NOON + DAY);
    expect(plan(lookedUp(30))).toMatchObject({ refreshes: true, lookAgainAt: NOON + 60_000 });
  });

  it.each<[string, Partial<GroupRecord>, MaintenanceWindowState?]>([
    ['the group is frozen', { freeze: { reason: 'sale', since: NOON } }],
    ['the fleet is frozen', { fleetFreeze: { reason: 'sale', since: NOON } }],
    ['a rollout is under way', { configHash: V2, rollout: rolloutOf({ phase: 'rolling' }) }],
    ['a rollout is paused', { configHash: V2, rollout: rolloutOf({ status: 'paused' }) }],
    ['the window is closed', {}, { open: false, changesAt: NOON + HOUR }],
    ['it could not be done a moment ago', lookedUp(31, { triedAt: NOON - HOUR / 2, why: 'no parameter' })],
  ])('waits while %s', (_, group, window) => {
    expect(plan({ ...lookedUp(31), ...group }, window).refreshes).toBeUndefined();
  });

  it('counts from the last commit that replaced instances if an earlier release stored no time', () => {
    const entry = (number: number, configHash: typeof V1, days: number, origin = 'api') => ({
      ...{ number, configHash, origin, specHash: groupOf().specHash },
      at: NOON - days * DAY,
    });
    expect(plan({ history: [entry(3, V2, 1), entry(2, V2, 31), entry(1, V1, 50)] }).refreshes).toBe(true);
    expect(
      plan({ history: [entry(3, V2, 1), entry(2, V2, 29), entry(1, V1, 50)] }).refreshes,
    ).toBeUndefined();
    expect(plan({ history: [entry(2, V1, 5, 'restart'), entry(1, V1, 50)] }).refreshes).toBeUndefined();
  });
});
