import { describe, expect } from 'vitest';
import { holdfast } from '../advice/operator.js';
import { start } from '../advice/story.js';
import { leaderGroup } from '../support/leader-group.js';
import { postgresGroup } from '../support/postgres-group.js';
import { scenario } from '../support/scenario/scenario.js';
import { chatTitles, raisedAlarms, topicMessages } from '../support/scenario/scenario-topics.js';
import type { World } from '../support/world.js';

const OPTIONS = { alone: true, models: true };

const leaderOf = (world: World) => {
  const leader = world.members('db').find(({ id }) => id === world.software().replication.sets()[0]?.leader);
  if (leader === undefined) throw new Error('no member leads');
  return leader;
};

const changes = async (world: World) =>
  (await world.events('db')).filter(({ event }) => event === 'cluster.leader-changed');

describe('the event cluster.leader-changed', () => {
  scenario(
    'records a failover that ends between two health checks, and reaches only the chat topic',
    async (world) => {
      await start(world, postgresGroup('db'));
      for (const [earlier, second] of [5, 20, 35, 50].entries()) {
        await world.advance(60 - ((world.now() / 1000) % 60) + second);
        const former = leaderOf(world);
        world.software().reboot(former.id, 40_000);
        await world.advance(150);
        const { id, privateIp } = leaderOf(world);
        expect((await changes(world)).slice(earlier), `at second ${second}`).toMatchObject([
          { instance: id, reason: `the leader is ${privateIp}, and was ${former.privateIp}` },
        ]);
        await world.settle('db');
      }
      expect((await holdfast(world, 'group events db')).out).toContain('cluster.leader-changed');
      expect(chatTitles(world)).toEqual(
        Array(4).fill('holdfast-a: The cluster of group db has a new leader'),
      );
      expect([topicMessages(world), raisedAlarms(world)]).toEqual([[], []]);
    },
    OPTIONS,
  );

  scenario(
    "records a termination of the leader and a rollout's switchover, and nothing else",
    async (world) => {
      await start(world, leaderGroup('db', { volumes: true }));
      const replica = world.members('db').find(({ id }) => id !== leaderOf(world).id);
      world.software().reboot(replica?.id ?? '', 90_000);
      await world.advance(300);
      expect(await changes(world)).toEqual([]);

      world.others.terminate(leaderOf(world).id);
      await world.advance(60);
      await world.settle('db');
      expect(await changes(world)).toHaveLength(1);

      await world.commit(leaderGroup('db', { volumes: true, run: { ImageId: 'ami-0def' } }));
      await world.settle('db', 3_600);
      expect(await changes(world)).toHaveLength(2);

      await world.advance(120);
      world.seen.length = 0;
      await world.advance(180);
      expect(world.seen.filter(({ principal }) => principal.endsWith('reconcile'))).toEqual([]);

      await world.api('Group.Destroy', { ID: 'db' });
      await world.advance(600);
      expect(await changes(world)).toHaveLength(2);
    },
    OPTIONS,
  );
});
