import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../../../lib/app/api-types.js';
import { addNetworkInterfaceToAccount } from '../../../../lib/local/ec2/add-to-world.js';
import { releasedCode } from '../../../support/released.js';
import { scenario } from '../../../support/scenario/scenario.js';
import { PET_ADDRESSES, pets } from '../../../support/scenario/scenario-specs.js';
import { OWN_INTERFACES } from '../../../support/scenario/scenario-template.js';
import type { World } from '../../../support/world.js';

const [A, B, C] = PET_ADDRESSES;
const [ENI, OTHER_ENI] = OWN_INTERFACES;

const onInterface = (id: string, one: string = ENI): SpecDocument =>
  JSON.parse(
    JSON.stringify(pets(id, ['one'], { instance: { NetworkInterfaceIds: { one } } }), (key, value) =>
      key === 'SubnetId' ? undefined : value,
    ),
  );

/** The fleet is frozen, so that only declarations can conflict, and no instance. */
const declared = (title: string, play: (world: World) => Promise<void>) =>
  scenario(
    title,
    async (world) => {
      await world.api('Group.Freeze', { Reason: 'test' });
      await play(world);
    },
    { alone: true },
  );

describe('a commit that declares the address of another watched group', () => {
  declared('is refused, also as a plan and as a watch', async (world) => {
    await world.commit(pets('db', [A, B]));
    const Spec = pets('kv', [A, B, C]);
    const refusal = `address ${A} in subnet-1 is also declared by group "db" (and 1 more)`;
    await expect(world.commit(Spec)).rejects.toThrow(refusal);
    await expect(world.api('Group.CommitGroup', { Spec, Pretend: true })).rejects.toThrow(refusal);
    await world.api('Group.Unwatch', { ID: 'db' });
    await world.advance(60);
    await world.commit(Spec);
    await expect(world.api('Group.Watch', { ID: 'db' })).rejects.toThrow('declared by group "kv"');
  });

  declared('is refused for a network interface, and for the address of one', async (world) => {
    world.cloud.ec2.changeWorld((now) => addNetworkInterfaceToAccount(now, { id: ENI, address: A }));
    await world.commit(onInterface('db'));
    await expect(world.commit(onInterface('kv'))).rejects.toThrow(`${ENI} (${A}) is also declared`);
    await expect(world.commit(pets('kv', [A]))).rejects.toThrow('declared by group "db"');
  });

  declared('is accepted for a name, and in another subnet', async (world) => {
    world.cloud.ec2.changeWorld((now) => ({
      ...now,
      subnets: now.subnets.flatMap((it) => (it.id === 'subnet-1' ? [it, { ...it, id: 'subnet-9' }] : it)),
    }));
    const elsewhere = pets('kv', [A], { run: { SubnetId: 'subnet-9' } });
    for (const spec of [pets('db', [A]), elsewhere, pets('x', ['one']), pets('y', ['one'])])
      expect(await world.commit(spec)).toMatchObject({ Changed: true });
  });

  declared('is judged with the other groups of the commit', async (world) => {
    const commit = (...Specs: SpecDocument[]) => world.api('Group.CommitGroups', { Specs, Confirm: true });
    await expect(commit(pets('db', [A]), pets('kv', [A]))).rejects.toThrow('also declared');
    expect(await world.plane.store.list()).toEqual([]);
    await commit(pets('db', [A, B]), pets('kv', [C]));
    await commit(pets('kv', [B, C]), pets('db', [A]));
    expect(await world.record('kv')).toMatchObject({ declared: 2 });
  });

  declared('is accepted as a rollback', async (world) => {
    world.cloud.ec2.changeWorld((now) => addNetworkInterfaceToAccount(now, { id: ENI, address: A }));
    world.cloud.ec2.changeWorld((now) => addNetworkInterfaceToAccount(now, { id: OTHER_ENI, address: B }));
    for (const spec of [onInterface('db'), onInterface('db', OTHER_ENI), onInterface('kv')])
      await world.commit(spec);
    await world.api('Group.Rollback', { ID: 'db', Revision: 1 });
    expect((await world.api('Group.Inspect', { ID: 'db' })).Spec).toEqual(onInterface('db'));
  });

  declared('is accepted if an earlier release has stored the conflict', async (world) => {
    world.plane.deploy(await releasedCode('0.5.0'));
    await world.commit(pets('db', [A]));
    await world.commit(pets('kv', [A]));
    world.plane.deploy();
    expect(await world.commit(pets('kv', [A, B]))).toMatchObject({ Changed: true });
    await expect(world.commit(pets('db', [A, B]))).rejects.toThrow(`address ${B}`);
  });
});
