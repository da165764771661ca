/** The repair of a group's only member (docs/internals/protocol/clusters.md#clusters-of-one). */

import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import { ID } from '../advice/story.js';
import { DEAD_MACHINE } from '../support/aws-timings.js';
import { COMMANDS } from '../support/cluster-commands.js';
import { leaderGroup } from '../support/leader-group.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { ALIAS, publishImage } from '../support/scenario/scenario-images.js';
import {
  etcd,
  found,
  isUp,
  NEW_IMAGE,
  OUTAGE,
  postgres,
  volumeOf,
} from '../support/scenario/scenario-outage.js';
import { writeParameter } from '../support/scenario/scenario-parameters.js';
import { PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

type More = NonNullable<Parameters<typeof etcd>[0]>;

const REPAIR = { Repair: { UnhealthyTimeout: '2m' } };
const VOLUMES = { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 20 } } } };
const ONE = { addresses: PET_ADDRESSES.slice(0, 1), properties: REPAIR };
const lone = (more: More = {}) => etcd({ ...ONE, ...more });
const loneOf = (plugin: string, flavor: More['flavor'] = {}) => lone({ plugin, flavor, instance: VOLUMES });

const story = (title: string, spec: SpecDocument, play: (world: World, only: string) => Promise<void>) =>
  scenario(title, async (world) => play(world, (await found(world, spec))[0]), {
    ...OUTAGE,
    cloud: { timing: DEAD_MACHINE },
  });

/** The machine is alive, but cut off, and fails a status check. @returns the end of that. */
const isolate = (world: World, id: string) => {
  world.software().cutOff(id);
  world.others.impair(id, 'instance');
  return () => {
    world.others.heal(id);
    world.software().reconnect(id);
  };
};

/** Crashes the member's host, and expects its successor to serve the same cluster from the same volume. */
const expectRepair = async (world: World, only: string) => {
  const clusters = () =>
    world
      .software()
      .clusters()
      .map(({ id }) => id);
  const [volume, before] = [volumeOf(world, only), clusters()];
  world.others.crash(only, 'system');
  const successor = () => idsOf(world, ID).find((id) => volumeOf(world, id) === volume && id !== only);
  await world.until('a successor on its volume', () => successor() !== undefined, 1_200);
  await world.until('its service', () => world.software().serves(successor() ?? '') && isUp(world), 300);
  expect(clusters()).toEqual(before);
  expect(world.books.get(only)?.poweredOffAt).toBeUndefined();
};

const expectKept = async (world: World, only: string) => {
  await world.advance(600);
  expect(idsOf(world, ID)).toEqual([only]);
};

describe("a group's only member returns on its volume after its host has failed, and keeps its power", () => {
  const combo = {
    Flavors: [
      { Plugin: 'etcd', Properties: { Cluster: ID, DataDir: '/data/etcd' } },
      { Plugin: 'vanilla', Properties: { HealthCheck: { Command: 'true' } } },
    ],
  };
  const SPECS = {
    etcd: lone(),
    zookeeper: loneOf('zookeeper', { DataDir: '/data/zookeeper' }),
    postgres: postgres(ONE),
    'a majority': loneOf('cluster', { ...COMMANDS, Stop: 'stop' }),
    shards: loneOf('cluster', { ...COMMANDS, Stop: 'stop', Quorum: 'shards' }),
    'a leader': leaderGroup(ID, { places: [31], volumes: true, properties: REPAIR }),
    'a combo': loneOf('combo', combo),
  };
  for (const [name, spec] of Object.entries(SPECS))
    story(name, spec, async (world, only) => {
      await expectRepair(world, only);
      await world.settle(ID);
    });

  story('after a hook that nobody answers', lone(), async (world, only) => {
    await world.commit(lone({ properties: { ...REPAIR, Hooks: { BeforeEnd: { Timeout: '1m' } } } }));
    await expectRepair(world, only);
  });

  story('while its cluster grows', lone(), async (world, only) => {
    const fault = world.faults.add({ kind: 'no-capacity' });
    await world.commit(lone({ addresses: PET_ADDRESSES }));
    world.clock.at(world.now() + 600_000, () => void world.faults.remove(fault));
    await expectRepair(world, only);
    await world.settle(ID, 3_600);
  });
});

describe("a group's only member is kept", () => {
  story('if it is only silent', lone(), async (world, only) => {
    world.software().cutOff(only);
    await expectKept(world, only);
  });

  story('if it answers on a degraded host', lone(), async (world, only) => {
    world.others.impair(only, 'system');
    await expectKept(world, only);
  });

  story('if it recovers within UnhealthyTimeout', lone({ properties: {} }), async (world, only) => {
    const recover = isolate(world, only);
    await world.advance(420);
    expect((await world.view(ID)).Instances).toMatchObject([{ Health: 'unhealthy' }]);
    recover();
    await expectKept(world, only);
  });

  story(
    'if its data is on its root disk',
    pets(ID, ONE.addresses, { plugin: 'etcd', ...ONE }),
    (world, only) => {
      isolate(world, only);
      return expectKept(world, only);
    },
  );

  story('while a release waits for AllowQuorumLoss', lone(), async (world, only) => {
    await world.commit(lone({ run: NEW_IMAGE }), { Confirm: true });
    isolate(world, only);
    await expectKept(world, only);
  });

  story(
    'while a restart with a newer image waits for that key',
    lone({ run: { ImageId: ALIAS } }),
    async (world, only) => {
      publishImage(world);
      await world.api('Group.Restart', { ID });
      isolate(world, only);
      await expectKept(world, only);
    },
  );

  story('while the parameter names another cluster', lone(), async (world, only) => {
    await writeParameter(world, ID, 'cluster', 'ffffffffffffffff');
    isolate(world, only);
    await expectKept(world, only);
  });

  story('while the status checks cannot be read', lone(), async (world, only) => {
    isolate(world, only);
    world.faults.add({ kind: 'deny', service: 'EC2', operation: 'DescribeInstanceStatus', forMs: 600_000 });
    await expectKept(world, only);
  });

  story('in a freeze', lone(), async (world, only) => {
    await world.api('Group.Freeze', { ID, Reason: 'maintenance' });
    isolate(world, only);
    await expectKept(world, only);
  });

  story(
    'while its image is deleted, and is repaired once it can be launched',
    lone(),
    async (world, only) => {
      const fault = world.faults.add({ kind: 'deleted', id: 'ami-0abc' });
      isolate(world, only);
      await expectKept(world, only);
      world.faults.remove(fault);
      await world.until('its repair', () => !idsOf(world, ID).includes(only), 600);
      await world.settle(ID);
    },
  );
});
