import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import { setAtPath } from '../../lib/core/base/json-path.js';
import { addNetworkInterfaceToAccount } from '../../lib/local/ec2/add-to-world.js';
import { holdfast } from '../advice/operator.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import { OWN_INTERFACES } from '../support/scenario/scenario-template.js';
import { shardedGroup, shardedStore } from '../support/sharded-store.js';
import type { World, WorldOptions } from '../support/world.js';

const ID = 'store';
/** The scenarios' control plane may launch on only three interfaces. */
const OPTIONS: WorldOptions = {
  models: true,
  alone: true,
  allows: ({ operation }) => operation === 'RunInstances',
};
const ADDRESSES = ['10.0.1.31', '10.0.2.32', '10.0.3.33', '10.0.1.34'];
const INTERFACES = [...OWN_INTERFACES, 'eni-0a4'];

/** The first members of a store, and the first interfaces. */
const store = (members: number, interfaces = members): SpecDocument => {
  const NetworkInterfaceIds = Object.fromEntries(
    ADDRESSES.slice(0, interfaces).map((address, index) => [address, INTERFACES[index] ?? '']),
  );
  const { Properties } = shardedGroup(ID, { places: [31, 32, 33, 34].slice(0, members) });
  const RunInstancesInput = { ImageId: 'ami-0abc', InstanceType: 't3.small' };
  return {
    ID,
    Properties: setAtPath(Properties, ['Instance', 'Properties'], { RunInstancesInput, NetworkInterfaceIds }),
  };
};

/** Four members, each with a copy of every shard, so that none can leave. */
async function founded(world: World, declare: (spec: SpecDocument) => Promise<unknown>) {
  for (const [index, address] of ADDRESSES.entries())
    world.cloud.ec2.changeWorld((now) =>
      addNetworkInterfaceToAccount(now, { id: INTERFACES[index] ?? '', address }),
    );
  const shards = shardedStore(
    { clock: world.clock, cloud: world.cloud, models: world.software() },
    { copies: 4 },
  );
  await declare(store(4));
  await world.settle(ID, 3_600);
  await world.advance(120);
  shards.fill();
  return shards;
}

const stuckStatus = async (world: World) => {
  await world.advance(10 * 60);
  const text = (await holdfast(world, 'status')).out.replace(/\s+/g, ' ');
  expect(text).toContain('move stuck');
  return text;
};

describe('a member of a sharded store whose shards have nowhere to go', () => {
  scenario(
    'is taken back if an edit removed it, and the steps name the stack',
    async (world) => {
      const send = stackResource(world, 'Prod/Store', store(4));
      const shards = await founded(world, () => send('Create'));
      const before = idsOf(world, ID);
      await world.commit(store(3, 4), { Confirm: true });
      expect(await stuckStatus(world)).toContain(
        'or declare this one again; make the same change in its stack',
      );
      await world.commit(store(4));
      await world.settle(ID, 3_600);
      expect([idsOf(world, ID), shards.losses]).toEqual([before, []]);
    },
    OPTIONS,
  );

  scenario(
    'is not offered again once its stack has removed its interface',
    async (world) => {
      const send = stackResource(world, 'Prod/Store', store(4));
      await founded(world, () => send('Create'));
      expect(await send('Update', { spec: store(3) })).toMatchObject({ Status: 'SUCCESS' });
      const text = await stuckStatus(world);
      expect(text).toContain("add a member at another address to the group's stack");
      expect(text).not.toContain('declare this one again');
    },
    OPTIONS,
  );

  scenario(
    "is offered again without a stack, because its interface is the user's",
    async (world) => {
      await founded(world, (spec) => world.commit(spec));
      await world.commit(store(3), { Confirm: true });
      const text = await stuckStatus(world);
      expect(text).toContain('or declare this one again');
      expect(text.replace('--stack NAME', '')).not.toContain('stack');
    },
    OPTIONS,
  );
});
