import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createClusterChecker } from '../../../lib/console/cluster-check.js';
import { aTarget } from '../../console/server/a-target.js';
import { type LocalPlane, startLocalPlane } from '../../support/local-plane.js';
import { cattle, PET_ADDRESSES, pets } from '../../support/scenario/scenario-specs.js';

let plane: LocalPlane;
beforeEach(async () => {
  plane = await startLocalPlane({ strict: false });
});
afterEach(() => plane.stop());

const listed = async () => (await plane.api('Group.List', {})).Groups[0]?.State;

describe('a group without a healthy member', () => {
  it('is down only if it has served and wants members, and keeps its condition', async () => {
    const flavor = { HealthCheck: { HTTP: { Port: 80 } } };
    await plane.api('Group.CommitGroup', { Spec: cattle('web', 1, { flavor }) });
    await plane.until('it converges', async () => {
      const state = await listed();
      expect(state?.Down).toBeUndefined();
      return state?.Name === 'converged';
    });
    for (const { id } of plane.members('web')) plane.cloud.ec2.others.terminate(id);
    await plane.clock.advance(10_000);
    expect(await listed()).toMatchObject({ Down: true, Condition: 'progressing' });
    await plane.api('Group.SetSize', { ID: 'web', Size: 0, Confirm: true });
    expect((await listed())?.Down).toBeUndefined();
  });
});

describe('a lost quorum', () => {
  const Volumes = { data: { Mount: '/var/lib/etcd', Ebs: { VolumeSize: 20 } } };

  it.each([
    ['dead servers on volumes', 'kill', { Volumes }, 'no server answers on', true],
    ['dead servers without volumes', 'kill', {}, 'no server answers on', false],
    ['silent nodes', 'cutOff', { Volumes }, 'no answer from', false],
  ] as const)(
    'names %s, and offers their termination only if it loses nothing',
    async (_, fault, instance, words, isOffered) => {
      await plane.api('Group.CommitGroup', { Spec: pets('kv', PET_ADDRESSES, { plugin: 'etcd', instance }) });
      await plane.until('it converges', async () => {
        const state = await listed();
        expect(state?.NoQuorum).toBeUndefined();
        return state?.Name === 'converged';
      });
      const [, ...failed] = plane
        .members('kv')
        .map(({ id }) => id)
        .sort();
      for (const id of failed) plane.machines[fault](id);
      await plane.until('the loss is reported', async () => (await listed())?.Name === 'quorum lost');
      const { NoQuorum, Cause, Problems = [] } = (await listed()) ?? {};
      expect([NoQuorum, Cause?.split(';')[0]]).toEqual([true, `${words} ${failed.join(', ')}`]);
      const command = `aws ec2 terminate-instances --instance-ids ${failed.join(' ')}`;
      expect(Problems[0]?.Steps.some(({ Command }) => Command === command)).toBe(isOffered);
      await plane.api('Group.Freeze', { ID: 'kv', Reason: 'no successor would be launched' });
      await plane.clock.advance(60_000);
      expect(JSON.stringify(await listed())).not.toContain(command);
    },
  );
});

describe("the console's check of a cluster without a member list", () => {
  it.each([
    ['kill', 1],
    ['cutOff', 0],
  ] as const)('wakes the group only if the nodes answer: %s', async (fault, wakes) => {
    await plane.api('Group.CommitGroup', { Spec: pets('kv', PET_ADDRESSES, { plugin: 'etcd' }) });
    await plane.until('it converges', async () => (await listed())?.Name === 'converged');
    const view = await plane.api('Group.DescribeGroup', { ID: 'kv' });
    for (const { id } of plane.members('kv')) plane.machines[fault](id);
    const check = await plane.api('Flavor.Healthy', { ID: 'kv' });
    const target = aTarget({ 'Flavor.Healthy': () => check, 'Group.DescribeGroup': () => view });
    const options = { now: () => 0, isStanding: () => false, askClusterMs: 1, onAnswer: () => {} };
    createClusterChecker(target, 'kv', options)(view, 0);
    await new Promise(setImmediate);
    expect(target.calls.filter(([method]) => method === 'Group.DescribeGroup')).toHaveLength(wakes);
  });
});
