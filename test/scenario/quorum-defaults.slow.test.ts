/** What a cluster gets, and is refused, without a key for it. */

import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect } from 'vitest';
import { defaultWorld } from '../../lib/local/ec2/world.js';
import { leaderGroup } from '../support/leader-group.js';
import { scenario } from '../support/scenario/scenario.js';
import { cliIn } from '../support/scenario/scenario-cli.js';
import { clusterOf } from '../support/scenario/scenario-clusters.js';
import {
  answerOf,
  deploy,
  ETCD_VOLUME,
  type Fields,
  ID,
  members,
  OPTIONS,
  planAnswer,
  uploadAnswer,
  withKeys,
} from '../support/scenario/scenario-losses.js';
import { cattle, PET_ADDRESSES } from '../support/scenario/scenario-specs.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import type { World } from '../support/world.js';

const story = (title: string, play: (world: World) => Promise<void>) => scenario(title, play, OPTIONS);

const FIVE = [...PET_ADDRESSES, '10.0.1.23', '10.0.1.24'];
const etcdOf = (size: number, properties: Fields = {}) =>
  members('etcd', { names: FIVE.slice(0, size), properties });

describe('a shrink of a majority quorum to fewer than three members', () => {
  const ASKS = /shrinks from 3 members to 2, and .* survives no failure/;
  const ALLOWED = { Allow: ['shrink'] };

  story('asks first, and a shrink to three does not', async (world) => {
    await deploy(world, etcdOf(4));
    await world.commit(etcdOf(3));
    await world.settle(ID);
    expect(await answerOf(world.commit(etcdOf(2)))).toMatch(/^ConfirmationNeeded: .*survives no failure/);
    const Instances = [world.members(ID)[0]?.id ?? ''];
    expect(await answerOf(world.api('Group.ReplaceInstances', { ID, Instances, Shrink: true }))).toMatch(
      ASKS,
    );
    const { Plan, Question } = await world.api('Group.CommitGroup', { Spec: etcdOf(2), Pretend: true });
    expect([Plan, Question]).toEqual([expect.stringMatching(ASKS), expect.stringMatching(ASKS)]);
    await deploy(world, etcdOf(2));
    expect(world.members(ID)).toHaveLength(2);
  });

  story('needs Allow in an upload', async (world) => {
    expect(await uploadAnswer(world, etcdOf(3))).toBe('committed');
    await world.settle(ID);
    expect(await uploadAnswer(world, etcdOf(2))).toMatch(/^refused: .*no failure.*"Allow": \["shrink"\]/);
    expect(await uploadAnswer(world, etcdOf(2, ALLOWED))).toBe('committed');
    await world.settle(ID);
  });

  story('needs Allow in a stack, but not in its rollback', async (world) => {
    const send = stackResource(world, 'Shop/Db', etcdOf(1), { Wait: 'true' });
    await send('Create');
    await send('Update', { spec: etcdOf(3) });
    expect((await send('Update', { spec: etcdOf(1), rollsBack: true })).Status).toBe('SUCCESS');
    await world.settle(ID);
    expect(world.members(ID)).toHaveLength(1);
    await send('Update', { spec: etcdOf(3) });
    expect((await send('Update', { spec: etcdOf(2) })).Reason).toMatch(/no failure.*"Allow": \["shrink"\]/);
    expect((await send('Update', { spec: etcdOf(2, ALLOWED) })).Status).toBe('SUCCESS');
  });

  story('does not ask in the rollback of a release that has grown the cluster', async (world) => {
    await deploy(world, etcdOf(2, { Updating: { AllowQuorumLoss: true } }));
    await deploy(world, members('etcd', { run: { ImageId: 'ami-0def' } }));
    expect((await world.api('Group.Rollback', { ID })).Plan).toMatch(ASKS);
    await world.settle(ID, 1_800);
    expect(world.members(ID)).toHaveLength(2);
  });

  story('counts the voters of every group of the cluster', async (world) => {
    const managers = (id: string, size: number) =>
      cattle(id, size, { plugin: 'swarm/manager', flavor: { Cluster: 'shop' } });
    const question = async (Spec: ReturnType<typeof managers>) =>
      (await world.api('Group.CommitGroup', { Spec, Pretend: true })).Question;
    await deploy(world, managers(ID, 3));
    await deploy(world, managers('more', 1));
    expect(await question(managers(ID, 1))).toContain('from 4 members to 2');
    await deploy(world, managers('more', 3));
    expect(await question(managers(ID, 1))).toBeUndefined();
  });

  story('does not ask in a cluster with a leader', async (world) => {
    await deploy(world, leaderGroup(ID));
    await world.commit(leaderGroup(ID, { places: [31, 32] }));
    await world.settle(ID);
  });
});

story(
  'a stored Protect refuses the shrink of a document that lacks the key, but not a rollback',
  async (world) => {
    const pets = (names: readonly string[], properties: Fields = {}) =>
      members('vanilla', { names, properties });
    await deploy(world, members('vanilla', { names: ['a'], run: { ImageId: 'ami-0def' } }));
    await deploy(world, pets(['a', 'b'], { Protect: true }));
    const refusal = 'protected from shrinking';
    expect(await answerOf(world.commit(pets(['a']), { Confirm: true }))).toContain(refusal);
    expect(await uploadAnswer(world, pets(['a'], { Allow: ['shrink', 'overwrite'] }))).toContain(refusal);
    expect(await planAnswer(world, pets(['a'], { Protect: false }))).toBe('accepted');
    expect(await planAnswer(world, pets(['a', 'b']))).toBe('accepted');
    await world.api('Group.Rollback', { ID, Revision: 1 });
    await world.settle(ID);
    expect(world.members(ID)).toHaveLength(1);
  },
);

describe('a quorum on Spot', () => {
  const MARKET = { InstanceMarketOptions: { MarketType: 'spot' as const } };
  const template = (Version: string) => ({ LaunchTemplate: { LaunchTemplateName: 'nodes', Version } });
  const launchTemplates = [{ id: 'lt-0a', name: 'nodes', defaultVersion: 1, versions: [{}, MARKET] }];
  const withTemplate = { ...OPTIONS, cloud: { world: { ...defaultWorld(), launchTemplates } } };

  scenario(
    'is refused without volumes, whichever key asks for it',
    async (world) => {
      const answer = (run: Fields) => planAnswer(world, members('etcd', { run }));
      expect(await answer(MARKET)).toMatch(/InstanceMarketOptions puts every copy .*or add Volumes/);
      for (const version of ['2', '$Latest'])
        expect(await answer(template(version))).toContain('LaunchTemplate puts every copy');
      expect(await planAnswer(world, members('vanilla', { run: MARKET }))).toBe('accepted');
      await deploy(world, members('etcd', { run: template('$Default') }));
      expect(await answer(MARKET)).toContain('puts every copy');
      world.cloud.ec2.changeWorld((it) => ({
        ...it,
        launchTemplates: it.launchTemplates.map((one) => ({ ...one, defaultVersion: 2 })),
      }));
      expect(await answer(template('$Default'))).toBe('accepted');
      expect(await answerOf(world.api('Group.Restart', { ID, Confirm: true }))).toContain('puts every copy');
    },
    withTemplate,
  );

  story('survives the loss of all members with volumes, and cannot drop them', async (world) => {
    await deploy(world, members('etcd', { run: MARKET, volumes: ETCD_VOLUME }));
    await world.advance(120);
    const { id } = clusterOf(world, 'etcd');
    world.faults.add({ kind: 'no-capacity', market: 'spot', forMs: 300_000 });
    for (const member of world.members(ID)) world.others.interruptSpot(member.id);
    await world.advance(600);
    await world.settle(ID, 1_800);
    expect(clusterOf(world, 'etcd')).toMatchObject({ id, decides: true });
    const Abandon = ['volume data at /var/lib/etcd'];
    expect(await planAnswer(world, members('etcd', { run: MARKET, properties: { Abandon } }))).toContain(
      'puts every copy',
    );
  });

  story('is adopted, changed and rolled back to once it is stored', async (world) => {
    const onSpot = (run: Fields = {}) => members('etcd', { run: { ...MARKET, ...run } });
    await deploy(world, members('etcd'));
    await world.loseTable();
    await deploy(world, onSpot());
    expect(await planAnswer(world, onSpot({ ImageId: 'ami-0def' }))).toBe('accepted');
    await deploy(world, members('etcd', { run: { ImageId: 'ami-0def' } }));
    expect(await answerOf(world.api('Group.Rollback', { ID, Revision: 1, Pretend: true }))).toBe('accepted');
  });
});

describe("a quorum's rollout", () => {
  const etcd = (Updating: Fields, ImageId = 'ami-0abc') =>
    withKeys(members('etcd', { run: { ImageId } }), { Updating });

  for (const [Updating, waits] of [
    [{ HealthTimeout: '2m' }, true],
    [{ Duration: '0s' }, false],
    [{ Count: 2 }, false],
    [{ Deadline: '8m' }, false],
  ] as const)
    story(
      `${waits ? 'waits' : 'does not wait'} three minutes for each member with ${JSON.stringify(Updating)}`,
      async (world) => {
        await deploy(world, etcd(Updating));
        const began = world.now();
        await deploy(world, etcd(Updating, 'ami-0def'));
        expect(world.now() - began >= 9 * 60_000).toBe(waits);
        expect((await world.view(ID)).Rollout?.Status).toBe('succeeded');
      },
    );

  story('keeps the quorum if the release crashes after two and a half minutes', async (world) => {
    await deploy(world, etcd({}));
    const { id } = clusterOf(world, 'etcd');
    world.cloud.ec2.onBoot(
      (booted) =>
        void world.clock.at(world.now() + 150_000, () => {
          const instance = world.cloud.ec2.instance(booted.id);
          if (instance?.imageId === 'ami-0def' && instance.state === 'running')
            world.software().kill(booted.id);
        }),
    );
    await world.commit(etcd({}, 'ami-0def'));
    await world.advance(720);
    expect(clusterOf(world, 'etcd')).toMatchObject({ id, decides: true });
    expect(world.members(ID).filter(({ imageId }) => imageId === 'ami-0abc').length).toBeGreaterThanOrEqual(
      2,
    );
  });
});

story("InfraKit's first talk still watches, describes and updates its ensemble", async (world) => {
  const folder = mkdtempSync(join(tmpdir(), 'talk-'));
  const run = async (command: string, IPs: readonly string[]) => {
    const { Instance } = Object(members('vanilla').Properties);
    const Flavor = { Plugin: 'flavor-zookeeper', Properties: { type: 'member', IPs } };
    writeFileSync(
      join(folder, 'zk.conf'),
      JSON.stringify({ groups: { db: { Properties: { Instance, Flavor } } } }),
    );
    const { exitCode, text } = await cliIn(world, folder)(['group', command, 'zk.conf']);
    expect(exitCode, text).toBe(0);
  };
  await run('watch', PET_ADDRESSES);
  await world.settle(ID);
  for (const IPs of [FIVE.slice(0, 4), FIVE.slice(1)]) {
    for (const command of ['describe', 'update']) await run(command, IPs);
    await world.settle(ID, 1_800);
    expect(
      world
        .members(ID)
        .map(({ privateIp }) => privateIp)
        .sort(),
    ).toEqual(IPs);
  }
});
