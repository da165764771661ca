import { PutParameterCommand } from '@aws-sdk/client-ssm';
import { describe, expect } from 'vitest';
import { releasedCode } from '../support/released.js';
import { scenario } from '../support/scenario/scenario.js';
import { clusterOf, idsOf, instancesIn, told, watchMajority } from '../support/scenario/scenario-clusters.js';
import { alarmState, metricValues } from '../support/scenario/scenario-rollouts.js';
import { PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import { whatStays } from '../support/what-stays.js';
import type { World } from '../support/world.js';

const etcd = (ImageId = 'ami-0abc', properties: Record<string, string> = {}) =>
  pets('kv', PET_ADDRESSES, { plugin: 'etcd', run: { ImageId }, properties });

const parameter = ({ cloud, plane }: World, name: string) =>
  cloud.ssm.value(`/holdfast/${plane.stack}/kv/ids/${name}`);

const loseOne = async (world: World) => {
  const [victim = ''] = idsOf(world, 'kv');
  world.others.terminate(victim);
  await world.until('one is lost', () => !idsOf(world, 'kv').includes(victim));
  await world.settle('kv', 3_600);
};

const expectOneCluster = (world: World) =>
  expect(instancesIn(clusterOf(world, 'etcd'))).toEqual(idsOf(world, 'kv'));

describe('an encrypted cluster', () => {
  scenario(
    'it is the default for new clusters; its keys are in no user data, tag, call, log, event, item, history or output, and are deleted with it',
    async (world) => {
      expect((await world.commit(etcd())).Plan).toContain('clients need its certificate');
      await world.settle('kv');
      expect(await world.commit(etcd())).toMatchObject({ Changed: false });
      await loseOne(world);
      await world.commit(etcd('ami-0def'));
      await world.settle('kv', 3_600);
      expectOneCluster(world);
      const keys = ['ca.key', 'client.key'].map((name) => parameter(world, name) ?? '');
      for (const key of keys) expect(key.length).toBeGreaterThan(20);
      for (const [place, text] of await whatStays(world))
        for (const key of keys) expect(text.includes(key), `a key in ${place}`).toBe(false);
      await world.api('Group.Destroy', { ID: 'kv' });
      await world.until('it is gone', async () => (await world.record('kv')).watch === 'destroyed');
      await world.advance(120);
      expect(['ca.key', 'ca.crt', 'client.key', 'client.crt'].map((name) => parameter(world, name))).toEqual([
        undefined,
        undefined,
        undefined,
        undefined,
      ]);
    },
    { models: true, alone: true },
  );

  scenario(
    'it is not the default for a cluster from an earlier release: its document still commits, and new members join unencrypted',
    async (world) => {
      world.plane.deploy(await releasedCode('0.1.0'));
      await world.commit(etcd());
      await world.settle('kv');
      const before = idsOf(world, 'kv');
      world.plane.deploy();
      expect(await world.commit(etcd())).toMatchObject({ Changed: false });
      await world.advance(180);
      expect(idsOf(world, 'kv')).toEqual(before);
      await expect(world.commit(etcd('ami-0abc', { Encryption: 'required' }))).rejects.toThrow(
        'must be "allowed" first, not "required"',
      );
      await loseOne(world);
      await world.commit(etcd('ami-0def'));
      await world.settle('kv', 3_600);
      expectOneCluster(world);
      expect(parameter(world, 'ca.crt')).toBeUndefined();
    },
    { models: true, alone: true },
  );

  scenario(
    "it accepts a user's CA, and reports its expiry within 14 days in describe, by an event and for the alarm",
    async (world) => {
      const ends = new Date(world.now() + 14 * 86_400_000 + 1_800_000).toISOString().replace('.000Z', 'Z');
      const { ssm } = world.cloud.clients('user');
      for (const [name, Value] of [
        ['ca.key', 'my own key'],
        ['ca.crt', `made up, ends ${ends}`],
      ])
        await ssm.send(
          new PutParameterCommand({
            Name: `/holdfast/${world.plane.stack}/kv/ids/${name}`,
            Value,
            Type: 'SecureString',
          }),
        );
      await world.commit(etcd());
      await world.settle('kv');
      expect((await world.view('kv')).Reasons).toEqual([]);
      await world.advance(2_000);
      const view = await world.view('kv');
      expect(view.Converged).toBe(true);
      expect(view.Reasons).toEqual([
        expect.stringMatching(
          new RegExp(`^the CA's certificate on i-\\S+ ends ${ends}, and was not renewed$`),
        ),
      ]);
      expect(await told(world, 'kv', 'cluster.certificate-ending')).toHaveLength(1);
      expect(Math.max(...metricValues(world, 'CertificatesEnding'))).toBe(1);
      await world.until('the alarm', () => alarmState(world, 'certificatesending') === 'ALARM', 600);
      expect(parameter(world, 'ca.key')).toBe('my own key');
    },
    { models: true, alone: true },
  );
});

describe.each(['etcd', 'zookeeper', 'mysql'])('an unencrypted cluster of %s', (plugin) => {
  const at = (Encryption?: string) =>
    pets('kv', PET_ADDRESSES, {
      plugin,
      flavor: { Cluster: 'kv' },
      properties: Encryption === undefined ? {} : { Encryption },
    });

  scenario(
    'it is encrypted in three steps, each of which replaces all members before the next may begin',
    async (world) => {
      await world.commit(at('none'));
      await world.settle('kv');
      const wrong = watchMajority(world, plugin, 3);
      for (const [step, next] of [['allowed', 'preferred'], ['preferred', 'required'], ['required']]) {
        const before = idsOf(world, 'kv');
        expect((await world.commit(at(step))).Plan).toContain('Rolls because of Encryption');
        if (next) await expect(world.commit(at(next))).rejects.toThrow(`must stay "${step}" until all`);
        await world.settle('kv', 3_600);
        expect(idsOf(world, 'kv').filter((id) => before.includes(id))).toEqual([]);
        expect(parameter(world, 'encryption')).toBe(step);
        expect(await world.commit(at())).toMatchObject({ Changed: false });
      }
      await expect(world.commit(at('none'))).rejects.toThrow('must be "preferred" first');
      expect(wrong).toEqual([]);
    },
    { models: true, alone: true },
  );
});

scenario(
  'an encryption step can be rolled back midway, and the previous step only after that has finished',
  async (world) => {
    const at = (Encryption: string) => etcd('ami-0abc', { Encryption });
    for (const step of ['none', 'allowed']) {
      await world.commit(at(step));
      await world.settle('kv', 3_600);
    }
    await world.commit(at('preferred'));
    await world.until('a new member', () => parameter(world, 'encryption') === 'preferred');
    await world.api('Group.Rollback', { ID: 'kv' });
    await expect(world.commit(at('none'))).rejects.toThrow('must stay "allowed" until all');
    await world.settle('kv', 3_600);
    await world.api('Group.Rollback', { ID: 'kv', Revision: 1 });
    await world.settle('kv', 3_600);
    expect(parameter(world, 'encryption')).toBe('none');
    expectOneCluster(world);
  },
  { models: true, alone: true },
);
