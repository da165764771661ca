import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { dispatchApiRequest } from '../../../lib/app/api/dispatch.js';
import { fitResponseToLimit } from '../../../lib/app/api/fit-response.js';
import type { ApiParams, ApiResult } from '../../../lib/app/api-types.js';
import type { Runtime } from '../../../lib/app/runtime.js';
import { describeAllInstances } from '../../../lib/cli/all-instances.js';
import { CommandFailure } from '../../../lib/cli/failure.js';
import { groupId, instanceId, logicalId, volumeId } from '../../../lib/core/base/ids.js';
import { sampleInstance } from '../../contract/sample-group.js';
import { call, directRuntime } from '../../support/direct-api.js';
import { type LocalPlane, startLocalPlane } from '../../support/local-plane.js';
import { memoryTable } from '../../support/memory-store.js';
import { withKeys } from '../../support/scenario/scenario-losses.js';
import { cattle, pets } from '../../support/scenario/scenario-specs.js';
import { isThorough } from '../../support/thorough.js';

let plane: LocalPlane;
let runtime: Runtime;
beforeAll(async () => {
  plane = await startLocalPlane();
  runtime = directRuntime(plane, memoryTable());
});
afterAll(() => plane.stop());

const ids = (prefix: string, count: number, length: number) =>
  Array.from({ length: count }, (_, n) => `${prefix}${n}`.padEnd(length, 'x'));
const LAMBDA_BYTES = 6 * 1024 * 1024;

describe("a command that would exceed the size limit of the group's item", () => {
  const Volumes = {
    data: { Mount: '/data', Ebs: { VolumeSize: 10 } },
    logs: { Mount: '/logs', Ebs: { VolumeSize: 10 } },
  };
  const db = (prefix: string, count = 200, flavor = {}) =>
    pets('db', ids(prefix, count, 128), { instance: { Volumes }, flavor });
  const onRecord = (...prefixes: string[]) => {
    const volumes = prefixes
      .flatMap((prefix) => ids(prefix, 200, 128))
      .flatMap((slot) => ['data', 'logs'].map((name) => ({ slot: logicalId(slot), name })))
      .map((place, n) => ({ ...place, id: volumeId(`vol-${n}`), zone: 'z', letter: 'p', at: 0 }));
    return runtime.store.update(groupId('db'), { volumes }, { fence: 0 });
  };
  const commit = (Spec: ReturnType<typeof db>, more = {}) =>
    call(runtime, 'Group.CommitGroup', { Spec, Confirm: true, ...more });

  it('is refused when it adds volumes, also in a dry run, and says how to free space', async () => {
    await commit(db('a'));
    await onRecord('a');
    const advice = /400 volumes on record that it does not declare.*holdfast volume forget db/;
    const others = withKeys(db('b'), { Abandon: ids('a', 200, 128).map((id) => `pet ${id}`) });
    await expect(commit(others)).rejects.toThrow(advice);
    await expect(commit(others, { Pretend: true })).rejects.toThrow(advice);
    expect(await commit(db('a', 200, { Init: ['#!/bin/sh', 'true'] }))).toMatchObject({ Changed: true });
  });

  it('can still change, shrink, roll back and destroy a group whose item an earlier release has filled', async () => {
    await onRecord('a', 'b');
    expect(await commit(db('a', 200, { Init: ['#!/bin/sh', ':'] }))).toMatchObject({ Changed: true });
    const Abandon = ids('a', 200, 128).map((id) => `pet ${id}`);
    expect(await commit(withKeys(db('b', 100), { Abandon }))).toMatchObject({ Changed: true });
    expect(await call(runtime, 'Group.Rollback', { ID: 'db', Revision: 1, Confirm: true })).toMatchObject({
      Changed: true,
    });
    await call(runtime, 'Group.Freeze', { ID: 'db', Reason: 'r' });
    await call(runtime, 'Group.Destroy', { ID: 'db' });
  });

  it.runIf(isThorough)('is refused when it names more instances than fit', async () => {
    await call(runtime, 'Group.CommitGroup', { Spec: cattle('web', 4_000) });
    const members = ids('i-', 4_000, 19);
    await runtime.store.putInstances(
      groupId('web'),
      members.map((id) => sampleInstance({ id: instanceId(id) })),
      0,
    );
    const replace = (from: number) =>
      call(runtime, 'Group.ReplaceInstances', { ID: 'web', Instances: members.slice(from, from + 1_000) });
    await replace(0);
    await replace(1_000);
    await expect(replace(2_000).then(() => replace(3_000))).rejects.toThrow('name fewer instances at once');
  });
});

describe('an API response', () => {
  const tags = Object.fromEntries(ids('tag', 40, 5).map((key) => [key, 'v'.repeat(150)]));
  const fleet = ids('i-', 1_000, 19).map((id) => ({
    id: instanceId(id),
    state: 'running' as const,
    tags,
    launchedAt: 0,
  }));
  const ask = async (params: ApiParams<'Instance.DescribeInstances'>) => {
    const large = { ...runtime, instances: { ...runtime.instances, fleet: async () => fleet } };
    const response = await dispatchApiRequest(
      large,
      { ok: true, id: 1, method: 'Instance.DescribeInstances', params },
      'read',
    );
    expect(JSON.stringify(response).length).toBeLessThanOrEqual(LAMBDA_BYTES);
    if ('error' in response)
      throw new CommandFailure(response.error.data?.name ?? '', response.error.message);
    return response.result as ApiResult<'Instance.DescribeInstances'>;
  };

  it('is refused when it is too large for Lambda, and says how to get the data', async () => {
    await expect(ask({})).rejects.toThrow('ask for pages with Limit and After');
  });

  it('is paginated with each instance listed once, and the CLI follows the pages', async () => {
    expect(await ask({ Limit: 2 })).toMatchObject({ Instances: { length: 2 }, Next: expect.any(String) });
    const { Instances } = await describeAllInstances(ask, {});
    expect(Instances.map(({ ID }) => ID)).toEqual(fleet.map(({ id }) => id).sort());
  });

  it('keeps every group of a commit, and shortens the plans', () => {
    const Groups = ids('g', 1_000, 8).map((ID) => ({ ID, Plan: 'p'.repeat(7_000), Changed: true }));
    const response = fitResponseToLimit('Group.CommitGroups', { jsonrpc: '2.0', id: 1, result: { Groups } });
    expect(JSON.stringify(response).length).toBeLessThanOrEqual(LAMBDA_BYTES);
    expect(response).toMatchObject({ result: { Groups: Groups.map(({ ID }) => ({ ID, Changed: true })) } });
  });
});
