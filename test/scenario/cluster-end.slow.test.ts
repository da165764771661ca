/** A commit cannot end a cluster (docs/internals/protocol/rollouts.md#edits-that-leave-data-behind). */

import { describe, expect } from 'vitest';
import { scenario } from '../support/scenario/scenario.js';
import {
  abandoning,
  answerOf,
  deploy,
  destroy,
  ETCD_VOLUME,
  ID,
  members,
  OPTIONS,
  planAnswer,
  uploadAnswer,
  volume,
  withKeys,
} from '../support/scenario/scenario-losses.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import type { World } from '../support/world.js';

const ENDS = /ends the group's cluster.*holdfast group destroy db/;
const OTHER_NAME = { Cluster: 'other' };

const story = (title: string, play: (world: World) => Promise<void>) => scenario(title, play, OPTIONS);

describe('a commit that ends a cluster', () => {
  story('is refused in every interface, and accepted after a destroy', async (world) => {
    const send = stackResource(world, 'Shop/Db', members('etcd'), { Wait: 'true' });
    await send('Create');
    const consent = { Allow: ['shrink', 'overwrite'], Abandon: ['volume etcd at /var/lib/etcd'] };
    const vanilla = withKeys(members('vanilla'), consent);
    expect(await answerOf(world.commit(vanilla, { Confirm: true }))).toContain(
      'is on no volume, and is deleted',
    );
    expect(await uploadAnswer(world, vanilla)).toMatch(ENDS);
    expect((await send('Update', { spec: vanilla })).Reason).toMatch(ENDS);
    for (const other of [members('zookeeper'), members('etcd', { flavor: OTHER_NAME })])
      expect(await planAnswer(world, other)).toMatch(ENDS);
    expect((await world.record(ID)).revision).toBe(1);
    const Flavors = [{ Plugin: 'vanilla' }, { Plugin: 'etcd' }];
    const combined = withKeys(members('etcd'), { Flavor: { Plugin: 'combo', Properties: { Flavors } } });
    expect(await planAnswer(world, combined)).toBe('accepted');
    await destroy(world);
    await deploy(world, members('vanilla'));
  });

  story('is refused if managers would become workers', async (world) => {
    const swarm = (role: string) => cattle(ID, 3, { plugin: `swarm/${role}`, flavor: { Cluster: 'shop' } });
    await deploy(world, swarm('manager'));
    expect(await planAnswer(world, swarm('worker'))).toMatch(ENDS);
  });

  story('is refused while the group is unwatched', async (world) => {
    await deploy(world, members('etcd'));
    await world.api('Group.FreeGroup', { ID });
    await world.advance(360);
    expect(await planAnswer(world, members('vanilla'))).toContain('first watch the group again');
    await deploy(world, members('etcd'));
  });

  story('is refused while only the volumes are left', async (world) => {
    await deploy(world, members('etcd', { volumes: ETCD_VOLUME }));
    world.faults.add({ kind: 'no-capacity' });
    for (const { id } of world.members(ID)) world.others.terminate(id);
    await world.advance(300);
    const renamed = members('etcd', { volumes: ETCD_VOLUME, flavor: OTHER_NAME });
    expect(await planAnswer(world, renamed)).toMatch(/Another Cluster ends .* stays on its volumes/);
    expect(await planAnswer(world, members('vanilla'))).not.toContain('Abandon');
  });

  story('is accepted if no member has been healthy', async (world) => {
    await world.commit(members('etcd', { volumes: ETCD_VOLUME, run: { ImageId: 'ami-0bad' } }));
    await world.advance(240);
    expect(world.members(ID)).not.toEqual([]);
    expect(await planAnswer(world, members('etcd', { volumes: ETCD_VOLUME, flavor: OTHER_NAME }))).toBe(
      'accepted',
    );
  });

  story(
    'is a question of a rollback to the destroyed predecessor, and refused under Protect',
    async (world) => {
      await deploy(world, members('vanilla'));
      await destroy(world);
      await deploy(world, members('etcd'));
      const rollback = (Confirm: boolean) =>
        answerOf(world.api('Group.Rollback', { ID, Revision: 1, Confirm }));
      expect(await rollback(false)).toMatch(/^ConfirmationNeeded: .*ends the group's cluster/);
      await deploy(world, members('etcd', { properties: { Protect: true } }));
      expect(await rollback(true)).toMatch(ENDS);
    },
  );
});

story('another DataDir is refused on the same volume, and accepted on a new one', async (world) => {
  const zookeeper = (name: string, DataDir: string, mount = '/data') =>
    members('zookeeper', { volumes: { [name]: volume(mount) }, flavor: { DataDir } });
  const answer = async (...edit: Parameters<typeof zookeeper>) =>
    planAnswer(world, await abandoning(world, zookeeper(...edit)));
  await deploy(world, members('zookeeper'));
  await deploy(world, zookeeper('data', '/data/zookeeper'));
  expect(await answer('data', '/data/zk')).toMatch(/find \/data\/zk empty.*also rename the volume "data"/);
  expect(await answer('data', '/srv/zk', '/srv')).toContain('find /srv/zk empty');
  expect(await answer('data', '/srv/zookeeper', '/srv')).toBe('accepted');
  expect(await answer('next', '/data/zk')).toBe('accepted');
});
