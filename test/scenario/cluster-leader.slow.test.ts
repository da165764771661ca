import { describe, expect } from 'vitest';
import { COMMANDS } from '../support/cluster-commands.js';
import { type LeaderGroup, leaderGroup, leadingAlone, scriptedNodes } from '../support/leader-group.js';
import { scenario } from '../support/scenario/scenario.js';
import { clusterOf, idsOf, instancesIn, leaderIn, told } from '../support/scenario/scenario-clusters.js';
import type { Exceptions } from '../support/scenario/scenario-invariants.js';
import { PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ID = 'store';

const story = (title: string, play: (world: World) => Promise<void>, except?: Exceptions) =>
  scenario(
    title,
    (world) => {
      world.cloud.ssm.useNodes(scriptedNodes(world.software()));
      return play(world);
    },
    { models: true, alone: true, except },
  );

const commit = (world: World, group?: LeaderGroup) => world.commit(leaderGroup(ID, group), { Confirm: true });

const settled = async (world: World) => {
  await world.settle(ID, 3_600);
  const truth = clusterOf(world, 'cluster');
  const [ids, leader] = [idsOf(world, ID), leaderIn(truth)];
  expect(instancesIn(truth)).toEqual(ids);
  return { ids, leader, replicas: ids.filter((id) => id !== leader) };
};
const committed = async (world: World, group?: LeaderGroup) => {
  await commit(world, group);
  return settled(world);
};

const replication = (world: World) => world.software().replication;
const losses = (world: World) =>
  replication(world)
    .sets()
    .map((set) => set.losses);
const quorumLost = async (world: World) => (await world.view(ID)).QuorumLost;
const problems = async (world: World) =>
  ((await world.record(ID)).status.problems ?? []).map(({ name }) => name);
const recover = (world: World, Instance = '') => world.api('Flavor.Recover', { ID, Instance, Confirm: ID });
const replace = (world: World, id = '') => world.api('Group.ReplaceInstances', { ID, Instances: [id] });
const placeOf = (world: World, id: string) => Number(world.cloud.ec2.instance(id)?.privateIp.split('.')[3]);

/** The leaders from now on, in order, with `none` for a time without one. */
const watchLeaders = (world: World): readonly string[] => {
  const leaders: string[] = [];
  const tick = () => {
    const leader = replication(world).sets()[0]?.leader ?? 'none';
    if (leader !== leaders.at(-1)) leaders.push(leader);
    world.clock.at(world.now() + 500, tick);
  };
  tick();
  return leaders;
};

describe('a cluster with a leader', () => {
  for (const [volumes, places] of [
    [false, [31, 32, 33]],
    [true, [31, 32]],
  ] as const)
    story(
      `of ${places.length} rolls with one handover, ${volumes ? 'with' : 'without'} volumes`,
      async (world) => {
        const { ids, leader } = await committed(world, { volumes, places });
        const leaders = watchLeaders(world);
        const after = await committed(world, { volumes, places, flavor: { Init: 'start anew' } });
        expect(leaders).toEqual([leader, after.leader]);
        expect(after.ids.filter((id) => ids.includes(id))).toEqual([]);
        expect([losses(world), await told(world, ID, 'cluster.quorum-lost')]).toEqual([[0], []]);
      },
    );

  story('replaces both replicas under a living leader, and fails over without an alarm', async (world) => {
    const { leader, replicas } = await committed(world);
    for (const id of replicas) world.others.terminate(id);
    await world.advance(30);
    expect((await settled(world)).leader).toBe(leader);
    world.others.terminate(leader);
    await world.advance(30);
    await settled(world);
    expect([losses(world), await told(world, ID, 'cluster.quorum-lost')]).toEqual([[0], []]);
  });

  story('repairs two crashed replicas although Keep is not met and Leave fails', async (world) => {
    const properties = { Repair: { Grace: '2m', MaxUnhealthy: '100%' } };
    const { leader, replicas } = await committed(world, { properties, flavor: { Leave: 'exit 1' } });
    for (const id of replicas) world.software().kill(id);
    await world.advance(150);
    expect(await problems(world)).not.toContain('no majority');
    expect((await settled(world)).ids.filter((id) => [leader, ...replicas].includes(id))).toEqual([leader]);
  });

  story('runs Stop on an unhealthy member, and keeps the member on exit code 65', async (world) => {
    const { ids, replicas } = await committed(world, { volumes: true, flavor: { Stop: 'exit 65' } });
    await world.advance(150);
    world.software().kill(replicas[0] ?? '');
    await world.advance(600);
    expect(idsOf(world, ID)).toEqual(ids);
    expect((await committed(world, { volumes: true })).ids).not.toContain(replicas[0]);
  });

  for (const Leave of ['exit 0', 'exit 1'])
    story(`keeps a named leader whose Leave is "${Leave}", and replaces it after a fix`, async (world) => {
      const { ids, leader } = await committed(world, { flavor: { Leave } });
      await replace(world, leader);
      await world.advance(400);
      expect(idsOf(world, ID)).toEqual(ids);
      expect((await committed(world)).ids).not.toContain(leader);
    });

  story('keeps a healthy replica whose Leave fails, and does not fail the rollout', async (world) => {
    const { ids } = await committed(world, { flavor: { Leave: 'exit 1' } });
    await world.api('Group.Restart', { ID, Confirm: true });
    await world.advance(300);
    expect([idsOf(world, ID), (await world.record(ID)).rollout?.status]).toEqual([ids, 'running']);
    expect((await committed(world)).ids.filter((id) => ids.includes(id))).toEqual([]);
  });

  story(
    'shrinks to one replica with one handover, and rolls that only with AllowQuorumLoss',
    async (world) => {
      const { leader, replicas } = await committed(world, { volumes: true });
      const [, kept = ''] = replicas;
      const one = { volumes: true, places: [placeOf(world, kept)] };
      const leaders = watchLeaders(world);
      expect((await committed(world, one)).ids).toEqual([kept]);
      expect(leaders).toEqual([leader, kept]);
      await commit(world, { ...one, flavor: { Init: 'start anew' } });
      await world.advance(200);
      expect([idsOf(world, ID), await problems(world)]).toEqual([[kept], ['action refused']]);
      const properties = { Updating: { AllowQuorumLoss: true } };
      expect(
        (await committed(world, { ...one, flavor: { Init: 'start anew' }, properties })).ids,
      ).not.toEqual([kept]);
      expect(losses(world)).toEqual([0]);
    },
  );

  story(
    'moves its only member to another address without losing the data',
    async (world) => {
      const properties = { Updating: { AllowQuorumLoss: true } };
      const { leader } = await committed(world, { places: [31], properties });
      const leaders = watchLeaders(world);
      const after = await committed(world, { places: [32], properties });
      expect(leaders).toEqual([leader, after.leader]);
    },
    { ceilings: true },
  );

  story('leaves Keep members healthy, whatever MaxUnavailable allows', async (world) => {
    const group = { places: [31, 32, 33, 34], properties: { Updating: { MaxUnavailable: 3 } } };
    await committed(world, { ...group, flavor: { Keep: 3 } });
    await commit(world, { ...group, flavor: { Keep: 3, Init: 'start anew' } });
    await world.until(
      'it has rolled',
      async () => {
        expect(clusterOf(world, 'cluster').members.filter((it) => it.reachable).length).toBeGreaterThan(2);
        return (await world.record(ID)).rollout?.status === 'succeeded';
      },
      3_600,
    );
  });

  story('waits for a long copy in a rollout, and reports no stuck rollout', async (world) => {
    const properties = { Updating: { HealthTimeout: '2m', DrainTimeout: '1m' } };
    const { ids } = await committed(world, { properties });
    const slow = world.faults.add({ kind: 'slow-join', ms: 20 * 60_000 });
    await commit(world, { properties, flavor: { Init: 'start anew' } });
    await world.advance(15 * 60);
    world.faults.remove(slow);
    const { status } = await world.record(ID);
    expect([status.problems, status.rollout?.stuck]).toEqual([undefined, false]);
    expect(status.notices?.[0]?.why).toMatch(/has been copying data for 1\d minutes/);
    const [copier] = idsOf(world, ID).filter((id) => !ids.includes(id));
    expect((await settled(world)).ids).toContain(copier);
  });

  story('gives a member its grace again when its copy ends', async (world) => {
    const { ids, replicas } = await committed(world);
    world.faults.add({ kind: 'slow-join', ms: 3_600_000 });
    world.others.terminate(replicas[0] ?? '');
    await world.advance(600);
    const [copier = ''] = idsOf(world, ID).filter((id) => !ids.includes(id));
    world.software().kill(copier);
    await world.advance(110);
    expect(idsOf(world, ID)).toContain(copier);
    await world.advance(200);
    expect(idsOf(world, ID)).not.toContain(copier);
  });

  story('terminates nothing without a leader, and starts no empty member until a recovery', async (world) => {
    const { leader, replicas } = await committed(world);
    for (const id of replicas) replication(world).setLagging(id, true);
    world.others.terminate(leader);
    await world.advance(80);
    expect(await quorumLost(world)).toBeUndefined();
    await world.api('Group.Restart', { ID, Confirm: true });
    await replace(world, replicas[1]);
    await world.advance(900);
    expect([await quorumLost(world), idsOf(world, ID)]).toEqual([
      expect.stringMatching(/no leader/),
      replicas,
    ]);
    await recover(world, replicas[0]);
    await settled(world);
  });

  story('accepts a promoted replica that was behind only after a recovery', async (world) => {
    const { leader, replicas } = await committed(world);
    replication(world).setAsynchronous(true);
    for (const id of replicas) replication(world).setLagging(id, true);
    await world.advance(150);
    world.others.terminate(leader);
    await world.advance(60);
    for (const id of replicas) replication(world).setLagging(id, false);
    await world.advance(600);
    expect(await quorumLost(world)).toMatch(/leads, but was not among the members with the newest data/);
    expect(idsOf(world, ID)).toEqual(replicas);
    await recover(world, leaderIn(clusterOf(world, 'cluster')));
    await settled(world);
  });

  // The limit that docs/tasks/leader.md states.
  story('cannot notice a replica that falls behind just before its leader dies', async (world) => {
    const { leader, replicas } = await committed(world);
    replication(world).setAsynchronous(true);
    for (const id of replicas) replication(world).setLagging(id, true);
    world.others.terminate(leader);
    await world.advance(60);
    for (const id of replicas) replication(world).setLagging(id, false);
    await settled(world);
    expect([losses(world), await told(world, ID, 'cluster.quorum-lost')]).toEqual([[1], []]);
  });

  story('stops no named member with volumes while health checks briefly get no answer', async (world) => {
    const { ids } = await committed(world, { volumes: true });
    await world.advance(150);
    const silence = (_: string, stdout: string) => stdout.replace('exit 0', 'exit 124');
    world.cloud.ssm.useNodes(scriptedNodes(world.software(), silence));
    await world.api('Group.ReplaceInstances', { ID, Instances: [...ids] });
    await world.advance(60);
    expect(idsOf(world, ID)).toEqual(ids);
    await world.advance(120);
    expect(idsOf(world, ID)).not.toEqual(ids);
    world.cloud.ssm.useNodes(world.software());
    await settled(world);
    expect(losses(world)).toEqual([0]);
  });

  story('is destroyed although its leader cannot hand over', async (world) => {
    await committed(world, { flavor: { Leave: 'exit 65' } });
    await world.api('Group.Destroy', { ID });
    await world.until('all are terminated', () => idsOf(world, ID).length === 0, 300);
  });

  story('keeps its members while all are stopped, whatever the breaker allows', async (world) => {
    const { ids } = await committed(world, { properties: { Repair: { Grace: '2m', MaxUnhealthy: '100%' } } });
    for (const id of ids) world.others.stop(id);
    await world.advance(600);
    expect(await quorumLost(world)).toBe('every member with data is stopped');
    for (const id of ids) world.others.start(id);
    expect((await settled(world)).ids).toEqual(ids);
  });

  story('returns from its volumes when all instances are lost', async (world) => {
    const { ids } = await committed(world, { volumes: true });
    await world.advance(150);
    for (const id of ids) world.others.terminate(id);
    await world.advance(30);
    await settled(world);
    expect(losses(world)).toEqual([0]);
  });

  story('founds no second cluster when all data is lost, until a recovery', async (world) => {
    for (const id of (await committed(world)).ids) world.others.terminate(id);
    await world.advance(900);
    expect([losses(world).length, await quorumLost(world)]).toEqual([
      1,
      expect.stringMatching(/all members/),
    ]);
    await recover(world, idsOf(world, ID)[0]);
    await settled(world);
  });

  story('does nothing with two leaders, and refuses a recovery', async (world) => {
    const { ids, replicas } = await committed(world);
    const [rival = ''] = replicas;
    const split = (id: string, stdout: string) =>
      id === rival ? leadingAlone(stdout, `10.0.1.${placeOf(world, rival)}`) : stdout;
    world.cloud.ssm.useNodes(scriptedNodes(world.software(), split));
    await world.api('Group.Restart', { ID, Confirm: true });
    await world.advance(400);
    expect([idsOf(world, ID), (await problems(world))[0]]).toEqual([ids, 'two leaders']);
    await expect(recover(world, rival)).rejects.toThrow('are each listed as the leader');
  });

  story('keeps the leader in its target group until it has handed over', async (world) => {
    const { elb } = world.cloud;
    const arn = elb.createTargetGroup({ name: 'primary', deregistrationDelaySeconds: 60 });
    const { ids, leader, replicas } = await committed(world, { instance: { TargetGroupARNs: [arn] } });
    for (const id of replicas) elb.setTarget(arn, id, 'Target.ResponseCodeMismatch');
    await world.advance(400);
    expect([(await settled(world)).ids, await problems(world)]).toEqual([ids, []]);
    await replace(world, leader);
    await world.until('it is terminated', () => {
      const isRegistered = elb.targets(arn).some(({ id, state }) => id === leader && state === 'healthy');
      expect(isRegistered || replication(world).sets()[0]?.leader !== leader).toBe(true);
      return !idsOf(world, ID).includes(leader);
    });
    await settled(world);
  });

  story('replaces no instance for Quorum or Keep, and refuses what would skip a handover', async (world) => {
    const { ids } = await committed(world);
    await committed(world, { flavor: { Quorum: 'majority' }, properties: { Abandon: ['quorum leader'] } });
    expect((await committed(world, { flavor: { Keep: 1 } })).ids).toEqual(ids);
    const refusals: readonly [LeaderGroup, string][] = [
      [{ flavor: { Keep: 3 } }, 'must be at most 2 in a group of 3, not 3'],
      [{ flavor: { Keep: 1, Quorum: 'majority' } }, 'needs "Quorum": "leader"'],
      [{ properties: { Updating: { SkipBeforeInstanceDestroy: 'drain' } } }, 'hands over in its drain'],
    ];
    for (const [group, message] of refusals) await expect(commit(world, group)).rejects.toThrow(message);
    const instance = { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 10 } } } };
    const withoutStop = pets('other', ['10.0.1.50'], {
      plugin: 'cluster',
      flavor: { ...COMMANDS, Quorum: 'leader' },
      instance,
    });
    await expect(world.commit(withoutStop)).rejects.toThrow('needs the command Stop');
  });
});

describe('a cluster with a majority', () => {
  for (const [plugin, flavor] of [
    ['cluster', COMMANDS],
    ['etcd', {}],
    ['zookeeper', {}],
    ['swarm/manager', { Cluster: ID }],
  ] as const)
    story(`of the flavor ${plugin} keeps its quorum in a shrink to one`, async (world) => {
      const properties = { Updating: { AllowQuorumLoss: true } };
      for (const size of [3, 1]) {
        await world.commit(pets(ID, PET_ADDRESSES.slice(0, size), { plugin, flavor, properties }), {
          Confirm: true,
        });
        await world.settle(ID, 1_800);
      }
      await world.advance(200);
      expect(await told(world, ID, 'cluster.quorum-lost')).toEqual([]);
      expect(world.software().clusters().at(-1)).toMatchObject({ decides: true, members: [{}] });
    });

  story('shows the newest reason for unknown health', async (world) => {
    await world.commit(pets(ID, PET_ADDRESSES, { plugin: 'cluster', flavor: COMMANDS }));
    await world.settle(ID, 1_800);
    for (const code of [3, 4]) {
      world.cloud.ssm.useNodes(
        scriptedNodes(world.software(), (_, out) => out.replace('exit 0', `exit ${code}`)),
      );
      await world.advance(200);
      expect(JSON.stringify((await world.view(ID)).Instances)).toContain(`Members exited with ${code}`);
    }
  });
});
