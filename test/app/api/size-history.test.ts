import { afterEach, beforeEach, expect, it } from 'vitest';
import { fillQueue } from '../../../lib/local/sqs/fill-queue.js';
import { type LocalPlane, startLocalPlane } from '../../support/local-plane.js';
import { cattle } from '../../support/scenario/scenario-specs.js';

let plane: LocalPlane;
beforeEach(async () => {
  plane = await startLocalPlane();
});
afterEach(() => plane.stop());

it('reports the size that a load needed, the limits, and the resulting size', async () => {
  const Queue = plane.cloud.createQueue('jobs');
  const scaling = (Max: number) => ({ Scaling: { Min: 1, Max, Track: [{ Queue, PerInstance: 10 }] } });
  await plane.api('Group.CommitGroups', { Specs: [cattle('web', 1, { properties: scaling(4) })] });
  await plane.until('one', async () => plane.members('web').length === 1);
  fillQueue(plane.cloud.sqs, 'jobs', 55);
  await plane.until('four', async () => plane.members('web').length === 4);
  await plane.api('Group.CommitGroups', { Specs: [cattle('web', 1, { properties: scaling(8) })] });
  await plane.until('six', async () => plane.members('web').length === 6);
  await plane.clock.advance(180_000);
  const told = await plane.api('Group.SizeHistory', { ID: 'web', Hours: 1 });
  expect(told.Sizes.map(({ Size }) => Size)).toEqual([1, 4, 6]);
  const running = told.Running?.map(({ Count }) => Count).filter((count) => [1, 4, 6].includes(count));
  expect(running).toEqual([1, 4, 6]);
  expect(told.Limits.map(({ Min, Max }) => [Min, Max])).toEqual([
    [1, 4],
    [1, 8],
  ]);
  expect(told.Needs?.EverySeconds).toBe(60);
  expect(told.Needs?.Instances).toHaveLength(60);
  expect(told.Needs?.Instances.at(-1)).toBe(6);
  expect(told.Needs?.Instances[0], 'before there was a queue').toBeNull();
});

it('keeps a past peak of a queue, which the local cloud measures each minute', async () => {
  plane.cloud.cloudwatch.measureEachMinute();
  const Queue = plane.cloud.createQueue('jobs');
  const Scaling = { Min: 1, Max: 8, Track: [{ Queue, PerInstance: 10 }] };
  await plane.api('Group.CommitGroups', { Specs: [cattle('web', 1, { properties: { Scaling } })] });
  fillQueue(plane.cloud.sqs, 'jobs', 30);
  await plane.clock.advance(120_000);
  fillQueue(plane.cloud.sqs, 'jobs', 0);
  await plane.clock.advance(60_000);
  const { Needs } = await plane.api('Group.SizeHistory', { ID: 'web', Hours: 1 });
  expect(Needs?.Instances.slice(-3)).toEqual([3, 3, 0]);
});

it('reports scheduled sizes for a group that tracks no load', async () => {
  const minute = new Date(plane.clock.now() + 300_000);
  const Cron = `${minute.getUTCMinutes()} ${minute.getUTCHours()} * * *`;
  const Scaling = { Min: 1, Max: 9, Schedules: [{ Cron, Duration: '10m', Min: 3 }] };
  await plane.api('Group.CommitGroups', { Specs: [cattle('web', 1, { properties: { Scaling } })] });
  await plane.clock.advance(20 * 60_000);
  const { Sizes, Needs } = await plane.api('Group.SizeHistory', { ID: 'web' });
  expect(Sizes.map(({ Size }) => Size)).toEqual([1, 3, 1]);
  expect(Needs).toBeUndefined();
});

it('is the declared size without Scaling', async () => {
  await plane.api('Group.CommitGroups', { Specs: [cattle('web', 2)] });
  const { Sizes, Limits } = await plane.api('Group.SizeHistory', { ID: 'web' });
  expect([Sizes.map(({ Size }) => Size), Limits]).toEqual([[2], []]);
});
