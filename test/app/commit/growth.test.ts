import { afterEach, expect, it } from 'vitest';
import type { FleetLimits } from '../../../lib/app/runtime.js';
import { type LocalPlane, startLocalPlane } from '../../support/local-plane.js';
import { cattle, pets } from '../../support/scenario/scenario-specs.js';

let plane: LocalPlane;
const start = async (limits?: FleetLimits): Promise<void> => {
  plane = await startLocalPlane(limits === undefined ? {} : { limits });
};
afterEach(() => plane.stop());

const commit = (...Specs: readonly ReturnType<typeof cattle>[]) => plane.api('Group.CommitGroups', { Specs });
const scale = (Size: number, more: { AskToGrow?: boolean; Confirm?: boolean } = {}) =>
  plane.api('Group.SetSize', { ID: 'web', Size, ...more });

it('warns of growth by more than 20 and to more than twice the size, and proceeds', async () => {
  await start();
  await commit(cattle('web', 21));
  expect((await scale(42)).Warnings).toEqual([]);
  await scale(21);
  expect((await scale(43)).Warnings).toEqual([
    'grows from 21 to 43 instances: check that the size is not a typo',
  ]);
  await scale(3, { Confirm: true });
  expect((await scale(23)).Warnings).toEqual([]);
});

it('requires one confirmation when the client sets AskToGrow', async () => {
  await start();
  await commit(cattle('web', 3));
  await expect(scale(2000, { AskToGrow: true })).rejects.toThrow(/ConfirmationNeeded/);
  expect((await plane.api('Group.Size', { ID: 'web' })).Size).toBe(3);
  await scale(30, { AskToGrow: true, Confirm: true });
  expect((await plane.api('Group.Size', { ID: 'web' })).Size).toBe(30);
});

it("refuses sizes above the control plane's limits, and lets a group that exceeds them shrink", async () => {
  await start({ perGroup: 5, instances: 8 });
  await expect(commit(cattle('web', 6))).rejects.toThrow(
    '6 instances are more than this control plane allows a group: 5',
  );
  await commit(cattle('web', 5), pets('db', ['a', 'b']));
  await expect(commit(cattle('more', 2))).rejects.toThrow(
    'all groups would have 9 instances, and this control plane allows 8',
  );
  await commit(cattle('more', 1));
  await expect(scale(6)).rejects.toThrow('limits.perGroup');
  await scale(4);
  // Together they stay as many.
  await commit(cattle('web', 3), cattle('more', 2));
});

it('also counts manually launched instances', async () => {
  await start({ instances: 2 });
  const provision = () =>
    plane.api('Instance.Provision', {
      Tags: { 'infrakit.group': 'by-hand' },
      Properties: { RunInstancesInput: { ImageId: 'ami-0abc', InstanceType: 't3.small' } },
    });
  await provision();
  await provision();
  await expect(provision()).rejects.toThrow(
    '2 instances are there, and this control plane allows 2 (limits.instances)',
  );
});

it('counts the maximum size that a load can reach', async () => {
  await start({ perGroup: 5 });
  const Queue = 'https://sqs.eu-west-1.amazonaws.com/123456789012/jobs';
  const follows = (Max: number) =>
    cattle('web', 1, { properties: { Scaling: { Min: 1, Max, Track: [{ Queue, PerInstance: 10 }] } } });
  await expect(commit(follows(6))).rejects.toThrow(
    '6 instances are more than this control plane allows a group',
  );
});
