import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseAllSpecs } from '../../../lib/app/api/declared.js';
import { commitGroups } from '../../../lib/app/commit/commit-groups.js';
import { finishInterruptedCommit } from '../../../lib/app/commit/finish-commit.js';
import type { Runtime } from '../../../lib/app/runtime.js';
import { call, directRuntime } from '../../support/direct-api.js';
import { type LocalPlane, startLocalPlane } from '../../support/local-plane.js';
import { memoryTable } from '../../support/memory-store.js';
import { cattle } from '../../support/scenario/scenario-specs.js';

let plane: LocalPlane;
beforeAll(async () => {
  plane = await startLocalPlane();
});
afterAll(() => plane.stop());

const specsOf = (sizes: Record<string, number>) =>
  Object.entries(sizes).map(([id, size]) => cattle(id, size));

const commit = (runtime: Runtime, sizes: Record<string, number>, RequestId?: string) =>
  call(runtime, 'Group.CommitGroups', { Specs: specsOf(sizes), Confirm: true, RequestId });

const upload = (runtime: Runtime, sizes: Record<string, number>) =>
  commitGroups(runtime, {
    specs: parseAllSpecs(runtime, specsOf(sizes)),
    pretend: false,
    confirm: true,
    origin: { name: 's3:groups/all.json', upload: { key: 'groups/all.json', sequencer: '01' } },
    basis: 'document',
  });

/** A control plane that allows ten instances in all. */
const fleetOf = async (sizes: Record<string, number>): Promise<Runtime> => {
  const runtime = { ...directRuntime(plane, memoryTable()), limits: { instances: 10 } };
  await commit(runtime, sizes);
  return runtime;
};

const sizesIn = async ({ store }: Runtime) =>
  Object.fromEntries((await store.list()).map(({ id, declared }) => [id, declared]));

/** Runs `other` before the first write of each of the groups. */
const beforeWriteOf = (groups: string[], runtime: Runtime, other: () => Promise<unknown>): Runtime => {
  const left = new Set(groups);
  const command: Runtime['store']['command'] = async (id, change, guard) => {
    if (left.delete(id)) await other();
    return runtime.store.command(id, change, guard);
  };
  return { ...runtime, store: { ...runtime.store, command } };
};

describe('the checks of a whole commit', () => {
  it('are repeated after a write conflict', async () => {
    const runtime = await fleetOf({ web: 6, db: 4 });
    const racing = beforeWriteOf(['web'], runtime, () => commit(runtime, { web: 2, db: 8 }));
    await expect(commit(racing, { web: 5 })).rejects.toThrow('all groups would have 13 instances');
    expect(await sizesIn(runtime)).toEqual({ web: 2, db: 8 });
  });

  it('count a group of the same commit at its new size before it is written', async () => {
    const runtime = await fleetOf({ web: 2, db: 8 });
    const conflicting = beforeWriteOf(['web'], runtime, () => commit(runtime, { web: 1 }));
    const dbFails = beforeWriteOf(['db'], conflicting, () => Promise.reject(new Error('killed')));
    await expect(upload(dbFails, { web: 8, db: 2 })).rejects.toThrow('killed');
    await expect.poll(() => sizesIn(runtime)).toEqual({ web: 8, db: 8 });
  });

  it('do not refuse a group that shrinks because another group of the commit grows', async () => {
    const runtime = await fleetOf({ web: 6, db: 1, cache: 1 });
    const racing = beforeWriteOf(['web'], runtime, () =>
      commit({ ...runtime, limits: undefined }, { web: 5, cache: 9 }),
    );
    await upload(racing, { web: 4, db: 2 });
    expect(await sizesIn(runtime)).toEqual({ web: 4, db: 2, cache: 9 });
  });

  it('are not repeated after a write conflict in an open commit', async () => {
    const runtime = await fleetOf({ web: 2, db: 2, cache: 2 });
    const racing = beforeWriteOf(['web'], runtime, () => commit(runtime, { web: 1, cache: 5 }));
    await commit(racing, { web: 4, db: 4 });
    expect(await sizesIn(runtime)).toEqual({ web: 4, db: 4, cache: 5 });
  });

  describe('after an open commit was interrupted and another group has grown', () => {
    const interrupted = async () => {
      const runtime = await fleetOf({ web: 2, db: 2, cache: 2 });
      const dying = beforeWriteOf(['web', 'db'], runtime, () => Promise.reject(new Error('killed')));
      await expect(commit(dying, { web: 4, db: 4 }, 'first')).rejects.toThrow('killed');
      await commit(runtime, { cache: 6 });
      return runtime;
    };

    it('let a retry of the request finish it', async () => {
      const runtime = await interrupted();
      await commit(runtime, { web: 4, db: 4 }, 'first');
      expect(await sizesIn(runtime)).toEqual({ web: 4, db: 4, cache: 6 });
    });

    it('let reconcile finish it', async () => {
      const runtime = await interrupted();
      const [{ id = '', until = 0 } = {}] = await runtime.store.openCommits();
      const later = { ...runtime, clock: { ...runtime.clock, now: () => until } };
      await finishInterruptedCommit(later, id, { id: 'sweep', deadline: until + 60_000 });
      expect(await sizesIn(runtime)).toEqual({ web: 4, db: 4, cache: 6 });
    });

    it.each([
      ['another request', { web: 4, db: 4 }, 'second'],
      ['other sizes under the same request ID', { web: 9, db: 4 }, 'first'],
    ])('refuse %s', async (_, sizes, requestId) => {
      await expect(commit(await interrupted(), sizes, requestId)).rejects.toThrow('limits.instances');
    });
  });
});
