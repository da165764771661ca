import { afterAll, beforeAll, beforeEach } from 'vitest';
import type { ApiParams, SpecDocument } from '../../lib/app/api-types.js';
import type { Runtime } from '../../lib/app/runtime.js';
import { groupId } from '../../lib/core/base/ids.js';
import type { GroupRecord } from '../../lib/core/group/group-record.js';
import { completed } from './completed.js';
import { call, directRuntime } from './direct-api.js';
import { type LocalPlane, startLocalPlane } from './local-plane.js';
import { memoryTable } from './memory-store.js';

export const ID = groupId('web');

/** Commands on the group `web`, in a fresh table for each test. No pass runs. */
export const directGroup = () => {
  let plane: LocalPlane;
  let runtime: Runtime;
  beforeAll(async () => {
    plane = await startLocalPlane();
  });
  afterAll(() => plane.stop());
  const reset = () => {
    const direct = directRuntime(plane, memoryTable());
    runtime = {
      ...direct,
      pins: { ...direct.pins, missing: async () => [] },
      targetGroups: { ...direct.targetGroups, health: async () => new Map() },
    };
  };
  beforeEach(reset);
  const run = <T>(work: (runtime: Runtime) => Promise<T>) => completed(plane.clock, () => work(runtime));
  const api: LocalPlane['api'] = (method, params) => run(() => call(runtime, method, params));
  const record = async () => (await runtime.store.read(ID)) as GroupRecord;
  return {
    run,
    api,
    record,
    reset,
    /** Changes the runtime of all later commands. */
    use: (more: Partial<Runtime>) => {
      runtime = { ...runtime, ...more };
    },
    commit: async (spec: SpecDocument, more: ApiParams<'Group.CommitGroups'> = {}) =>
      (await api('Group.CommitGroups', { Specs: [spec], ...more })).Groups[0],
    scale: (Size: number) => api('Group.SetSize', { ID, Size, Confirm: true }),
    stored: async () => (await api('Group.Inspect', { ID })).Spec,
    /** Records the current revision as converged, as a pass would. */
    converge: async () => {
      const { revision: number, specHash, configHash, finished = [] } = await record();
      const steady = { number, specHash, configHash };
      await runtime.store.update(ID, { steady, finished: [number, ...finished] }, { fence: 0 });
    },
  };
};
