import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { configHash, groupId, specHash } from '../../../lib/core/base/ids.js';
import { newGroup } from '../../../lib/core/group/new-group.js';
import { isStatusCurrent } from '../../../lib/core/state/group-state.js';
import { type LocalPlane, startLocalPlane } from '../../support/local-plane.js';
import { cattle } from '../../support/scenario/scenario-specs.js';

const committed = {
  number: 3,
  specHash: specHash('s'),
  configHash: configHash('c'),
  at: 0,
  origin: 'api',
};

describe('the status of the last pass', () => {
  const group = newGroup(groupId('web'), committed, 0);
  const rest = { ...group, seen: group.wake, status: { ...group.status, revision: 3 } };

  it('is current while no wake is pending, no order is open and the revision is unchanged', () => {
    expect(isStatusCurrent(rest, 0)).toBe(true);
    expect(isStatusCurrent({ ...rest, wake: rest.wake + 1 }, 0)).toBe(false);
    expect(isStatusCurrent(rest, 1)).toBe(false);
    expect(isStatusCurrent({ ...rest, revision: 4 }, 0)).toBe(false);
  });

  it('is trusted for a group that the previous release wrote', () => {
    expect(isStatusCurrent({ ...rest, status: group.status }, 0)).toBe(true);
  });
});

describe('a spec', () => {
  let plane: LocalPlane;
  beforeEach(async () => {
    plane = await startLocalPlane();
  });
  afterEach(() => plane.stop());

  it('can be read at an earlier revision', async () => {
    await plane.api('Group.CommitGroups', { Specs: [cattle('web', 1)] });
    await plane.api('Group.CommitGroups', { Specs: [cattle('web', 2)] });
    const sizeOf = async (asked: { Revision?: number }) => {
      const { Revision, Spec } = await plane.api('Group.Inspect', { ID: 'web', ...asked });
      return [Revision, Spec.Properties];
    };
    expect(await sizeOf({})).toMatchObject([2, { Allocation: { Size: 2 } }]);
    expect(await sizeOf({ Revision: 1 })).toMatchObject([1, { Allocation: { Size: 1 } }]);
    await expect(sizeOf({ Revision: 7 })).rejects.toThrow('known: 2, 1');
  });
});
