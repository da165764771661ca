import { afterEach, beforeEach, expect, it } from 'vitest';
import type { SpecDocument } from '../../../lib/app/api-types.js';
import { type LocalPlane, startLocalPlane } from '../../support/local-plane.js';
import { spreadCattle } from '../../support/scenario/scenario-specs.js';

let plane: LocalPlane;
beforeEach(async () => {
  plane = await startLocalPlane();
});
afterEach(() => plane.stop());

const named = (index: number): string => `g-${String(index).padStart(4, '0')}`;
const groups = (count: number, image = 'ami-0abc'): readonly SpecDocument[] =>
  Array.from({ length: count }, (_, index) =>
    spreadCattle(named(index), 0, { run: { ImageId: image }, instance: { Tags: { Name: named(index) } } }),
  );

it('commits a thousand groups and asks EC2 for them together', async () => {
  plane.cloud.callLog.reset();
  const { Groups } = await plane.api('Group.CommitGroups', { Specs: groups(1000) });
  expect(Groups.map(({ ID }) => ID)).toEqual(groups(1000).map(({ ID }) => ID));
  const calls = (operation: string, principal: string) =>
    plane.cloud.callLog.total({ principal: `holdfast-${principal}`, operation });
  // Two hundred groups a filter, one page each; a dry run for each of three subnets.
  expect(calls('DescribeInstances', 'group-api')).toBe(5);
  expect(calls('DescribeSubnets', 'group-api')).toBe(1);
  expect(plane.cloud.callLog.total({ operation: 'Invoke', principal: 'holdfast-group-api' })).toBe(1);
  expect((await plane.api('Group.List', {})).Groups).toHaveLength(1000);
}, 60_000);

it('reports the errors of every group, and commits none', async () => {
  const [first, ...others] = groups(40);
  const wrong = groups(41, 'ami-0gone').slice(40);
  await expect(
    plane.api('Group.CommitGroups', { Specs: [...(first ? [first] : []), ...wrong, ...others] }),
  ).rejects.toThrow(/groups\.g-0040\.Properties\.Instance\.Properties.*ami-0gone/);
  expect((await plane.api('Group.List', {})).Groups).toEqual([]);
});

it('refuses more than a thousand groups', async () => {
  await expect(plane.api('Group.CommitGroups', { Specs: groups(1001) })).rejects.toThrow(
    'Specs: must have at most 1,000 items, not 1,001',
  );
});
