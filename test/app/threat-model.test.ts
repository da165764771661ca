import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { dispatchApiRequest } from '../../lib/app/api/dispatch.js';
import { API_HANDLERS } from '../../lib/app/api/methods.js';
import { aliasPermitsCall, type InvokedAlias, READ_ONLY_METHODS } from '../../lib/app/api-access.js';
import type { ApiMethod } from '../../lib/app/api-types.js';
import { groupId, instanceId } from '../../lib/core/base/ids.js';
import { sampleInstance } from '../contract/sample-group.js';
import { call, copyOf, directRuntime } from '../support/direct-api.js';
import { type LocalPlane, startLocalPlane } from '../support/local-plane.js';
import { memoryTable } from '../support/memory-store.js';
import { cattle } from '../support/scenario/scenario-specs.js';

let plane: LocalPlane;
beforeAll(async () => {
  plane = await startLocalPlane({
    strict: false,
    teams: { web: { groups: ['web-*'], clusters: [], profiles: ['web'] } },
  });
});
afterAll(() => plane.stop());

const ALL = Object.keys(API_HANDLERS) as ApiMethod[];
const servedBy = (door: InvokedAlias, params = {}) =>
  ALL.filter((method) => aliasPermitsCall(door, method, params));
const converged = (ID: string) =>
  plane.until(ID, async () => (await plane.api('Group.DescribeGroup', { ID })).Converged);
const isLive = (group: string, id: string) => plane.members(group).some((member) => member.id === id);

describe('a reader', () => {
  it('sees boot scripts and events', async () => {
    await plane.api('Group.CommitGroup', { Spec: cattle('seen', 0, { flavor: { Init: ['echo visible'] } }) });
    expect(JSON.stringify(await plane.apiBy('read', 'Group.Inspect', { ID: 'seen' }))).toContain(
      'echo visible',
    );
    expect((await plane.apiBy('read', 'Group.Events', { ID: 'seen' })).Events).not.toEqual([]);
  });

  it('cannot write through any method that its alias allows', async () => {
    const table = memoryTable();
    const runtime = directRuntime(plane, table);
    await call(runtime, 'Group.CommitGroup', { Spec: cattle('web', 1) });
    await call(runtime, 'Group.CommitGroup', { Spec: cattle('web', 2) });
    await runtime.store.putInstances(
      groupId('web'),
      [sampleInstance({ id: instanceId('i-1'), state: 'running' })],
      0,
    );
    // The memory store creates a group's empty list of rollouts at the first read.
    await call(runtime, 'Group.History', { ID: 'web' });
    const before = copyOf(table);
    const Spec = cattle('web', 3);
    const pretended = {
      'Group.CommitGroups': { Specs: [Spec, cattle('new', 1)] },
      'Group.CommitGroup': { Spec },
      'Group.SetSize': { ID: 'web', Size: 5 },
      'Group.Rollback': { ID: 'web', Revision: 1 },
      'Group.Evacuate': { Zone: 'eu-west-1a' },
      'Group.Restart': { ID: 'web' },
      'Group.Destroy': { ID: 'web' },
      'Group.DestroyInstances': { ID: 'web', Instances: ['i-1'] },
      'Group.ReplaceInstances': { ID: 'web', Instances: ['i-1'] },
    };
    expect(servedBy('read', { Pretend: true }).sort()).toEqual(
      // A scenario of restores pretends `Volume.Restore` as a reader.
      [...READ_ONLY_METHODS, ...Object.keys(pretended), 'Volume.Restore'].sort(),
    );
    for (const [method, params] of Object.entries({ ...pretended, 'Group.DescribeUpdate': { Spec } })) {
      const request = {
        ok: true,
        id: 1,
        method: method as ApiMethod,
        params: { ...params, Pretend: true },
      } as const;
      expect(await dispatchApiRequest(runtime, request, 'read'), method).toHaveProperty('result');
    }
    expect(table).toEqual(before);
  });
});

describe('a committer', () => {
  it('is refused exactly the methods that destroy', () => {
    expect(servedBy('destroy').filter((method) => !servedBy('commit').includes(method))).toEqual([
      'Group.Destroy',
      'Group.DestroyInstances',
      'Group.ReplaceInstances',
      'Instance.Destroy',
      'Volume.Forget',
      'Flavor.Recover',
      'Flavor.Restore',
      'Flavor.Retire',
    ]);
  });

  it('can replace a named member of a protected group, and can empty the group after removing Protect', async () => {
    const shop = (Protect: boolean) => cattle('shop', 3, { properties: { Protect } });
    await plane.apiBy('commit', 'Group.CommitGroup', { Spec: shop(true) });
    await converged('shop');
    const Instance = plane.members('shop')[0]?.id ?? '';
    const report = {
      ID: 'shop',
      Instance,
      HealthStatus: 'Unhealthy',
      Reason: 'r',
      ShouldRespectGracePeriod: false,
    } as const;
    await plane.apiBy('commit', 'Group.SetInstanceHealth', report);
    await plane.clock.advance(120_000);
    expect(isLive('shop', Instance)).toBe(false);
    const empty = () => plane.apiBy('commit', 'Group.SetSize', { ID: 'shop', Size: 0, Confirm: true });
    await expect(empty()).rejects.toThrow('protected from shrinking');
    await plane.apiBy('commit', 'Group.CommitGroup', { Spec: shop(false) });
    expect(await empty()).toMatchObject({ Changed: true });
  });

  it("in a team can use other teams' subnets, security groups and target groups", async () => {
    const TargetGroupARNs = [plane.cloud.elb.createTargetGroup({ name: 'payments' })];
    const run = { IamInstanceProfile: { Name: 'web' }, SubnetId: 'subnet-2', SecurityGroupIds: ['sg-0db'] };
    const Spec = cattle('web-any', 0, { run, instance: { TargetGroupARNs } });
    expect(await plane.apiBy('team-web', 'Group.CommitGroup', { Spec })).toMatchObject({ Changed: true });
  });
});

it('allows the alias "hooks" one method, and only with a token', () => {
  expect([servedBy('hooks'), servedBy('hooks', { Token: 't' })]).toEqual([[], ['Group.CompleteHook']]);
});
