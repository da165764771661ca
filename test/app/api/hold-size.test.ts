import { afterEach, beforeEach, expect, it } from 'vitest';
import { type LocalPlane, startLocalPlane } from '../../support/local-plane.js';
import { cattle } from '../../support/scenario/scenario-specs.js';

let plane: LocalPlane;
beforeEach(async () => {
  plane = await startLocalPlane();
});
afterEach(() => plane.stop());

it('refuses a temporary size for a group that tracks no load, and changes nothing', async () => {
  await plane.api('Group.CommitGroups', { Specs: [cattle('web', 2)] });
  await expect(plane.api('Group.SetSize', { ID: 'web', Size: 3, For: '2h' })).rejects.toThrow(
    'follows no load, so its size stays until somebody changes it: leave this out',
  );
  expect(await plane.api('Group.Size', { ID: 'web' })).toEqual({ ID: 'web', Size: 2 });
});

it('does not promise to shrink a group whose load decides its size', async () => {
  const Queue = plane.cloud.createQueue('jobs');
  const Scaling = { Min: 2, Max: 4, Track: [{ Queue, PerInstance: 10 }] };
  await plane.api('Group.CommitGroups', { Specs: [cattle('web', 2, { properties: { Scaling } })] });
  await plane.until('two', async () => plane.members('web').length === 2);
  const [one] = plane.members('web');
  await expect(
    plane.api('Group.DestroyInstances', { ID: 'web', Instances: [one?.id ?? ''], Confirm: true }),
  ).rejects.toThrow('has as many instances as its load asks for');
});

it('explains the effect of another size, and changes nothing', async () => {
  await plane.api('Group.CommitGroups', { Specs: [cattle('web', 2)] });
  const planned = await plane.api('Group.SetSize', { ID: 'web', Size: 3, Pretend: true });
  expect(planned).toMatchObject({ Plan: expect.stringContaining('to 3'), Changed: true });
  expect(await plane.api('Group.Size', { ID: 'web' })).toEqual({ ID: 'web', Size: 2 });

  const Queue = plane.cloud.createQueue('jobs');
  const Scaling = { Min: 2, Max: 4, Track: [{ Queue, PerInstance: 10 }] };
  await plane.api('Group.CommitGroups', { Specs: [cattle('jobs', 2, { properties: { Scaling } })] });
  const held = await plane.api('Group.SetSize', { ID: 'jobs', Size: 4, Pretend: true });
  expect(held.Plan).toContain('Stays at 4 instances until');
  const { Events } = await plane.api('Group.Events', { ID: 'jobs' });
  expect(Events.map(({ Event }) => Event)).not.toContain('group.held');
});
