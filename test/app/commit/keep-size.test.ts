import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { finishInterruptedCommit } from '../../../lib/app/commit/finish-commit.js';
import type { Runtime } from '../../../lib/app/runtime.js';
import { groupId, instanceId } from '../../../lib/core/base/ids.js';
import type { JsonObject } from '../../../lib/core/base/json.js';
import type { GroupChange } from '../../../lib/core/group/group-change.js';
import { sampleInstance } from '../../contract/sample-group.js';
import { completed } from '../../support/completed.js';
import { call, directRuntime } from '../../support/direct-api.js';
import { type LocalPlane, startLocalPlane } from '../../support/local-plane.js';
import { memoryTable } from '../../support/memory-store.js';
import { cattle } from '../../support/scenario/scenario-specs.js';

const ID = groupId('web');
let plane: LocalPlane;
let runtime: Runtime;

const spec = (size: number, image: string, limits: JsonObject = {}, id: string = ID) =>
  cattle(id, size, {
    run: { ImageId: `ami-0${image}` },
    properties: { Scaling: { Min: 1, Max: 8, ...limits } },
  });
const commit = (...args: Parameters<typeof spec>) =>
  call(runtime, 'Group.CommitGroup', { Spec: spec(...args) });
const scale = (Size: number) => call(runtime, 'Group.SetSize', { ID, Size });
const size = async () =>
  Object((await call(runtime, 'Group.Inspect', { ID })).Spec.Properties).Allocation.Size;
const store = (change: GroupChange) => runtime.store.update(ID, change, { fence: 0 });

beforeAll(async () => {
  plane = await startLocalPlane();
});
afterAll(() => plane.stop());
beforeEach(async () => {
  runtime = directRuntime(plane, memoryTable());
  await commit(2, 'a');
  await scale(5);
});

describe('a document with Scaling', () => {
  it('keeps a manual size while its own Size does not change', async () => {
    expect((await commit(2, 'a')).Changed).toBe(false);
    expect((await commit(2, 'b')).Plan).toContain(
      'Size is 2 as in the last document: the group keeps its size, 5',
    );
    await call(runtime, 'Group.Restart', { ID });
    await call(runtime, 'Group.Watch', { ID });
    await commit(2, 'c');
    expect(await size()).toBe(5);
    await commit(3, 'c');
    expect(await size()).toBe(3);
  });

  it('keeps the size after a shrink, and after more scales than the history holds', async () => {
    for (let n = 0; n < 24; n += 1) await scale(6 + (n % 2));
    await runtime.store.putInstances(ID, [sampleInstance({ id: instanceId('i-1'), state: 'running' })], 0);
    await call(runtime, 'Group.DestroyInstances', { ID, Instances: ['i-1'] });
    await commit(2, 'b');
    expect(await size()).toBe(6);
    await scale(2);
    expect(await size()).toBe(2);
  });

  it.each([
    [{ Max: 4 }, 4],
    [{ Min: 6 }, 6],
    [{ Max: 4, Schedules: [{ Cron: '0 8 * * *', Duration: '8h', Max: 7 }] }, 5],
  ])('keeps it within %j', async (limits, kept) => {
    await commit(2, 'b', limits);
    expect(await size()).toBe(kept);
    expect((await commit(2, 'b', limits)).Changed).toBe(false);
  });

  it('does not grow to a manual size that the previous Max had capped', async () => {
    await scale(20);
    await commit(2, 'b', { Max: 30 });
    expect(await size()).toBe(8);
  });

  it('keeps the current size when it stops tracking a load', async () => {
    await completed(plane.clock, () => commit(2, 'a', { Track: [{ CPU: 50 }] }));
    await store({ scaled: { size: 7, since: 0, because: 'load' } });
    await commit(2, 'a');
    expect(await size()).toBe(7);
  });

  it('counts as the last document even if it changes nothing', async () => {
    expect((await commit(5, 'a')).Changed).toBe(false);
    await commit(2, 'a');
    expect(await size()).toBe(2);
  });

  it('does not count if it is a dry run', async () => {
    await call(runtime, 'Group.CommitGroup', { Spec: spec(5, 'a'), Pretend: true });
    await commit(2, 'b');
    expect(await size()).toBe(5);
  });

  it('sets its Size again after a rollback has undone that Size', async () => {
    await commit(7, 'b');
    await call(runtime, 'Group.Rollback', { ID, Revision: 2 });
    expect(await size()).toBe(5);
    await commit(7, 'c');
    expect(await size()).toBe(7);
  });

  it('keeps the size after a rollback that has kept it', async () => {
    await commit(2, 'b');
    await call(runtime, 'Group.Rollback', { ID, Revision: 2 });
    await commit(2, 'c');
    expect(await size()).toBe(5);
  });

  it('sets its Size if it is an edit of the stored spec, which shows the current size', async () => {
    await call(runtime, 'Group.CommitGroups', { Specs: [spec(2, 'a')], IfRevision: 2 });
    expect(await size()).toBe(2);
  });

  it('sets its Size, and says so, if an earlier release committed the last document', async () => {
    await store({ lastDocument: undefined });
    expect((await commit(2, 'b')).Plan).toContain(
      "Size 2 replaces the current size of 5: the last document's Size is unknown",
    );
    expect(await size()).toBe(2);
  });

  it.each([
    ['free', 5],
    ['destroyed', 2],
  ] as const)('gives a %s group the size %i', async (watch, expected) => {
    await store({ watch });
    await commit(2, 'a');
    expect(await size()).toBe(expected);
  });

  it.each([2, 3])(
    'is remembered with its Size of %i when its commit is interrupted and finished later',
    async (written) => {
      const crashing = {
        ...runtime,
        store: { ...runtime.store, command: () => Promise.reject(new Error('crash')) },
      };
      const Specs = [spec(written, 'b'), spec(1, 'b', {}, 'other')];
      await expect(call(crashing, 'Group.CommitGroups', { Specs })).rejects.toThrow();
      const [{ id = '', until = 0 } = {}] = await runtime.store.openCommits();
      await finishInterruptedCommit({ ...runtime, clock: { ...runtime.clock, now: () => until } }, id, {
        deadline: until,
      } as never);
      expect((await runtime.store.read(ID))?.revision).toBe(3);
      await scale(6);
      await commit(written, 'c');
      expect(await size()).toBe(6);
    },
  );
});

describe('a document without Scaling', () => {
  it('reverts a manual size', async () => {
    await call(runtime, 'Group.CommitGroup', { Spec: cattle(ID, 2) });
    expect(await size()).toBe(2);
  });
});
