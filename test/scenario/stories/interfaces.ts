import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../../lib/app/api-types.js';
import type { Json, JsonObject } from '../../../lib/core/base/json.js';
import { addAccountResource } from '../../../lib/local/account/account.js';
import { addNetworkInterfaceToAccount } from '../../../lib/local/ec2/add-to-world.js';
import { scenario } from '../../support/scenario/scenario.js';
import { ALIAS, age, publish } from '../../support/scenario/scenario-images.js';
import { PET_ADDRESSES, pets } from '../../support/scenario/scenario-specs.js';
import { OWN_INTERFACES } from '../../support/scenario/scenario-template.js';
import type { World } from '../../support/world.js';
import { becomes } from './refresh.js';

const [A, B] = PET_ADDRESSES;
const [ONE, TWO, THREE] = OWN_INTERFACES;

const db = (
  ids: Readonly<Record<string, string>>,
  run: Readonly<Record<string, Json>> = {},
): SpecDocument => ({
  ID: 'db',
  Properties: {
    Allocation: { LogicalIDs: Object.keys(ids) },
    Instance: {
      Plugin: 'aws/ec2-instance',
      Properties: {
        RunInstancesInput: { ImageId: 'ami-0abc', InstanceType: 't3.small', ...run },
        NetworkInterfaceIds: ids,
      },
    },
    Flavor: { Plugin: 'vanilla' },
  },
});

const make = (world: World, id: string, address: string) =>
  world.cloud.ec2.changeWorld((now) =>
    addNetworkInterfaceToAccount(now, { id, address, publicIp: `203.0.113.${address.split('.').at(-1)}` }),
  );

/** Interface, address and public address of each pet, by what EC2 itself knows. */
const places = (world: World) =>
  Object.fromEntries(
    world
      .members('db')
      .map(({ tags, networkInterface, privateIp, publicIp }) => [
        tags['infrakit.logical_id'],
        [networkInterface, privateIp, publicIp],
      ]),
  );

const issueOf = async (committing: Promise<unknown>): Promise<string> => {
  const error = await committing.then(
    () => undefined,
    (thrown: unknown) => thrown,
  );
  return JSON.stringify((error as { data?: unknown } | undefined)?.data ?? 'it was committed');
};

export const interfaces = () =>
  describe('a network interface that belongs to a pet', () => {
    scenario.slow(
      'its pet can be updated in a subnet that another account shares',
      async (world) => {
        await addAccountResource(world.cloud, 'subnets', 'subnet-1', { owner: '210987654321' });
        await addAccountResource(world.cloud, 'network-interfaces', ONE, {
          address: A,
          'security-group': 'sg-2',
        });
        const plain = pets('plain', [A.replace(/\d+$/, '77')]);
        expect(await issueOf(world.commit(plain))).toContain('default security group');
        for (const InstanceType of ['t3.small', 't3.medium']) {
          await world.commit(db({ [A]: ONE }, { InstanceType }));
          await world.settle('db');
          expect(world.members('db')).toMatchObject([{ instanceType: InstanceType, networkInterface: ONE }]);
        }
      },
      { alone: true },
    );

    scenario.slow(
      'a rollback keeps the interface of a pet that was added after the release',
      async (world) => {
        make(world, ONE, A);
        make(world, TWO, B);
        const [one, both, release] = [{ [A]: ONE }, { [A]: ONE, [B]: TWO }, { ImageId: 'ami-0def' }];
        for (const spec of [db(one), db(one, release), db(both, release)]) {
          await world.commit(spec);
          await world.settle('db');
        }
        await world.api('Group.Rollback', { ID: 'db' });
        await world.settle('db');
        expect((await world.api('Group.Inspect', { ID: 'db' })).Spec).toEqual(db(both));
        expect(places(world)[B]?.[0]).toBe(TWO);
      },
      { alone: true },
    );

    scenario(
      'it moves with its addresses from instance to instance, through losses and rollouts',
      async (world) => {
        make(world, ONE, A);
        make(world, TWO, B);
        await world.commit(db({ [A]: ONE, [B]: TWO }));
        await world.settle('db');
        const before = places(world);
        expect(before).toEqual({ [A]: [ONE, A, '203.0.113.20'], [B]: [TWO, B, '203.0.113.21'] });
        world.others.terminate(world.members('db')[0]?.id ?? '');
        await world.advance(5);
        await world.settle('db');
        await world.commit(db({ [A]: ONE, [B]: TWO }, { InstanceType: 't3.medium' }));
        await world.settle('db', 3600);
        expect(places(world)).toEqual(before);
      },
    );

    scenario.slow(
      'it can be declared by an uploaded file, and stays when the image changes',
      async (world) => {
        make(world, ONE, A);
        const { ID, Properties } = db({ [A]: ONE }, { ImageId: ALIAS });
        const file = JSON.stringify({
          groups: { [ID]: { Properties: { ...(Properties as JsonObject), Refresh: '30d' } } },
        });
        await world.upload('groups/db.json', file);
        await world.until('it launches', () => world.members(ID).length === 1, 60);
        await world.settle(ID);
        publish(world, 'ami-0001');
        await age(world, ID, 31);
        await becomes(world, ID, 2);
        await world.settle(ID, 3600);
        expect(world.members(ID)).toMatchObject([{ imageId: 'ami-0001', networkInterface: ONE }]);
      },
      { alone: true },
    );

    scenario.slow(
      'declaring another interface replaces only the instance of that logical ID',
      async (world) => {
        make(world, ONE, '10.0.1.30');
        make(world, TWO, '10.0.1.31');
        make(world, THREE, '10.0.1.32');
        await world.commit(db({ one: ONE, two: TWO }));
        await world.settle('db');
        const [first] = world.members('db').filter(({ networkInterface }) => networkInterface === ONE);
        const { Plan } = await world.commit(db({ one: ONE, two: THREE }));
        expect(Plan).toMatch(/Replaces for their network interfaces, within the budget: i-\w+ \(two\)/);
        await world.advance(5);
        await world.settle('db');
        expect(places(world)).toEqual({
          one: [ONE, '10.0.1.30', '203.0.113.30'],
          two: [THREE, '10.0.1.32', '203.0.113.32'],
        });
        expect(world.members('db').map(({ id }) => id)).toContain(first?.id);
        await world.commit(db({ one: ONE, two: THREE, three: TWO }));
        await world.settle('db');
        expect(world.members('db').map(({ id }) => id)).toContain(first?.id);
      },
      { alone: true },
    );

    scenario.slow(
      "the pet's successor waits until EC2 has released it",
      async (world) => {
        make(world, ONE, A);
        await world.commit(db({ [A]: ONE }));
        await world.settle('db');
        world.others.terminate(world.members('db')[0]?.id ?? '');
        await world.advance(60);
        expect(world.members('db')).toEqual([]);
        await world.settle('db', 1800);
        expect(places(world)).toEqual({ [A]: [ONE, A, '203.0.113.20'] });
        const names = (await world.events('db')).map(({ event }) => event);
        expect(names).not.toContain('launch.failed');
      },
      { alone: true, cloud: { timing: { addressReleaseMs: 90_000 } } },
    );

    scenario.slow(
      'a commit says what is wrong with an interface',
      async (world) => {
        make(world, ONE, A);
        make(world, TWO, B);
        expect(await issueOf(world.commit(db({ [A]: TWO })))).toContain(
          `${TWO} has the address ${B}, not ${A}`,
        );
        expect(await issueOf(world.commit(db({ [A]: 'eni-9' })))).toContain(
          'no network interface \\"eni-9\\"',
        );
        await world.commit(db({ one: ONE, two: TWO }));
        await world.settle('db');
        expect(await issueOf(world.commit(db({ one: TWO, two: ONE })))).toMatch(
          new RegExp(`${TWO} is attached to i-\\w+, which is two`),
        );
        const other = { ...db({ [A]: ONE }), ID: 'other' };
        expect(await issueOf(world.commit(other))).toMatch(/which is not a member of this group/);
        make(world, 'eni-0stranger', '10.0.1.40');
        const stranger = 'eni-0stranger';
        const denied: readonly Readonly<Record<string, string>>[] = [
          { one: ONE, two: TWO, three: stranger },
          { one: ONE, two: stranger },
        ];
        for (const ids of denied)
          expect(await issueOf(world.commit(db(ids)))).toContain(
            "a StatefulGroup's members, and on those in the ControlPlane's networkInterfaces",
          );
        // Denied on purpose.
        (world.denials as string[]).length = 0;
      },
      { alone: true },
    );
  });
