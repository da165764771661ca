import { describe, expect } from 'vitest';
import { scenario } from '../support/scenario/scenario.js';
import { clusterOf, idsOf, instancesIn, told, watchMajority } from '../support/scenario/scenario-clusters.js';
import { PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const OLD = ['10.0.1.5', '10.0.1.6', '10.0.1.7'];
const MODELS = { models: true, alone: true };

describe.each(['etcd', 'zookeeper', 'mysql'])('a group that joins a running cluster of %s', (plugin) => {
  const name: Record<string, string> = plugin === 'mysql' ? { GaleraName: 'shop' } : {};
  const group = (joins = true, properties = {}) =>
    pets('kv', PET_ADDRESSES, {
      plugin,
      flavor: { Cluster: 'kv', ...name, ...(joins ? { Join: OLD } : {}) },
      properties,
    });
  const listed = (world: World) => instancesIn(clusterOf(world, plugin));
  const retire = (world: World, Address: string) =>
    world.api('Flavor.Retire', { ID: 'kv', Address, Confirm: 'kv' });
  const destroy = async (world: World) => {
    await world.api('Group.Destroy', { ID: 'kv' });
    await world.until('it is gone', async () => (await world.record('kv')).watch === 'destroyed');
  };
  const foundOld = async (world: World) => {
    await world.commit(
      pets('old', OLD, { plugin, flavor: { Cluster: 'old', ...name }, properties: { Encryption: 'none' } }),
    );
    await world.settle('old');
    await world.api('Group.FreeGroup', { ID: 'old' });
  };
  /** @returns the old members, which nobody manages. */
  const joined = async (world: World) => {
    await foundOld(world);
    const { Plan } = await world.commit(group());
    expect(Plan).toContain('Joins the cluster of 10.0.1.5, 10.0.1.6, 10.0.1.7, and founds none');
    expect(Plan).not.toContain('Encrypted, as every new cluster');
    await expect(retire(world, '10.0.1.5')).rejects.toThrow('has not converged');
    await world.settle('kv', 3_600);
    expect(listed(world)).toHaveLength(6);
    return world.members('old');
  };

  scenario(
    'it continues without the old members, which leave one at a time',
    async (world) => {
      const old = await joined(world);
      const wrong = watchMajority(world, plugin, 3);
      await expect(retire(world, PET_ADDRESSES[0])).rejects.toThrow('is not in Join of group "kv"');
      await expect(world.commit(group(true, { Encryption: 'allowed' }))).rejects.toThrow('Join is set');
      for (const { id, privateIp } of old) {
        if (plugin === 'mysql')
          await expect(retire(world, privateIp)).rejects.toThrow('its server is stopped');
        else await retire(world, privateIp);
        world.others.terminate(id);
        await world.advance(120);
      }
      expect(await told(world, 'kv', 'cluster.retired')).toHaveLength(plugin === 'mysql' ? 0 : 3);
      expect((await world.commit(group(false))).Plan).toContain('must have left the cluster');
      await world.settle('kv', 3_600);
      expect(listed(world)).toEqual(idsOf(world, 'kv'));
      expect(world.software().clusters()).toHaveLength(1);
      expect(wrong).toEqual([]);
      await expect(world.commit(group())).rejects.toThrow('cannot get Join');
    },
    MODELS,
  );

  scenario(
    "it preserves the old members' quorum when it is destroyed",
    async (world) => {
      await joined(world);
      const wrong = watchMajority(world, plugin, 3);
      await destroy(world);
      expect(listed(world)).toEqual(idsOf(world, 'old'));
      expect(wrong).toEqual([]);
    },
    MODELS,
  );

  // Galera needs three.
  if (plugin !== 'mysql')
    scenario(
      'it is healthy with a single member, which no other member of the group can confirm',
      async (world) => {
        await foundOld(world);
        const flavor = { Cluster: 'kv', ...name, Join: OLD };
        await world.commit(pets('kv', PET_ADDRESSES.slice(0, 1), { plugin, flavor }));
        await world.settle('kv', 600);
        expect(listed(world)).toHaveLength(4);
      },
      MODELS,
    );

  scenario(
    'it founds no cluster when no server responds, and can be destroyed',
    async (world) => {
      await world.commit(group());
      await world.advance(120);
      expect(world.software().clusters()).toEqual([]);
      await destroy(world);
    },
    MODELS,
  );
});
