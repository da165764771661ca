import { expect } from 'vitest';
import type { DataCauseKind } from '../../lib/core/problem/cause.js';
import { scriptedNodes } from '../support/leader-group.js';
import { postgresGroup } from '../support/postgres-group.js';
import { pets } from '../support/scenario/scenario-specs.js';
import { rolesIn, spreadLeaderGroup, staleFirst, untagVolume, volumeAt } from '../support/stale-members.js';
import type { World } from '../support/world.js';
import { fault, ID, refusing, type Stories, start } from './story.js';

const group = spreadLeaderGroup(ID);

/** Lists a replica as not healthy, and lets each instance at its address report the evidence. @returns the function that ends this. */
const stuck = (world: World, address: string, reason: string, Copying: boolean) => {
  const models = world.software();
  const listed = (json: string) => {
    const list = JSON.parse(json);
    for (const entry of list.Members ?? [])
      if (entry.Address === address) Object.assign(entry, { Healthy: false, Copying });
    return JSON.stringify(list);
  };
  world.cloud.ssm.useNodes(
    scriptedNodes(models, (id, stdout) => {
      const isOwn = world.cloud.ec2.instance(id)?.privateIp === address;
      return stdout
        .replace(/(?<=^output )\{.*/m, listed)
        .replace(/^error .*/m, (line) => (isOwn ? `error holdfast: stuck ${reason} ` : line));
    }),
  );
  return () => world.cloud.ssm.useNodes(models);
};

export const DATA_STORIES: Stories<DataCauseKind> = {
  'stale-data': {
    group,
    begin: async (world) => {
      await staleFirst(world, ID);
      return { passes: () => world.faults.clear() };
    },
    shows: /waits before Init with stale data; the current data is on vol-.* --survivor i-/,
    steps: ['wait'],
  },
  'only-old-data': {
    group,
    begin: async (world) => {
      await world.commit(spreadLeaderGroup(ID, { places: [31] }), { Confirm: true });
      await world.settle(ID, 3_600);
      const { id: Volume } = volumeAt(world, '10.0.1.31');
      for (const { id } of world.members(ID)) world.others.terminate(id);
      world.others.deleteVolume(Volume);
      await world.api('Volume.Forget', { ID, Volume });
      await world.commit(group, { Confirm: true });
      return { mayLoseData: () => true };
    },
    steps: [`flavor recover ${ID} --survivor`],
  },
  'cannot-catch-up': [
    { reason: 'wal-removed', Copying: false, isLost: false, seconds: 120 },
    { reason: 'rewind-failed', Copying: true, isLost: true, seconds: 5_400 },
  ].map(({ reason, Copying, isLost, seconds }) => ({
    group: postgresGroup(ID),
    begin: async (world) => {
      const { id, privateIp } = rolesIn(world, ID).replica;
      const patroni = stuck(world, privateIp, reason, Copying);
      if (isLost) world.others.terminate(id);
      await world.advance(seconds);
      expect((await world.events(ID)).filter(({ event }) => event === 'instance.destroyed')).toEqual([]);
      return { account: { patroni }, mayLoseData: () => true };
    },
    shows: /\((10\.0\.1\.3\d)\) can never catch up.* reinit \$\(sudo cat \S+\) \1 --force/,
    omits: /copying|destroy-instance|SSM agent/,
    steps: ['account patroni'],
  })),
  'bad-data': [
    {
      group,
      begin: (world) => {
        const { id, privateIp } = rolesIn(world, ID).replica;
        world.software().replication.damage(id);
        return { account: { volume: () => untagVolume(world, privateIp) }, mayLoseData: () => true };
      },
      shows: /have failed on (vol-\w+),.* holdfast.volume from \1.* volume forget app \1 .* destroy-instance/,
      omits: /correct the/,
      steps: ['edit Repair.Grace', 'account volume', `volume forget ${ID}`],
    },
    {
      begin: async (world) => {
        // Without a health check of its own, a pet reports no disks.
        const TargetGroupARNs = [
          world.cloud.elb.createTargetGroup({ name: ID, deregistrationDelaySeconds: 0 }),
        ];
        const instance = { TargetGroupARNs, Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 20 } } } };
        const [member] = await start(
          world,
          pets(ID, ['a', 'b'], { instance, properties: { Repair: { Grace: '3m' } } }),
        );
        world.software().setDisk(member, 'full');
        return { edit: { 'Instance.Properties.Volumes.data.Ebs.VolumeSize': 50 } };
      },
      shows: 'it may be full',
      steps: [
        'account dependency',
        'edit Repair.Grace',
        'edit Instance.Properties.Volumes.data.Ebs.VolumeSize',
      ],
    },
    {
      group: pets(ID, ['a', 'b'], {
        instance: { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 20 } } } },
        properties: { Repair: { Grace: '3m' } },
      }),
      begin: (world, [member]) => {
        world.others.terminate(member);
        return { account: { dependency: fault(world, { kind: 'checks-never-pass', status: 'impaired' }) } };
      },
      shows: /may be sound.* You lose the writes since the snapshot/,
      steps: ['account dependency'],
    },
  ],
  'repair-pending': {
    group: pets(ID, ['a']),
    begin: (world, [member]) => {
      world.others.impair(member);
      world.clock.at(world.now() + 15 * 60_000, () => world.others.heal(member));
      return { afterwards: `group standby ${ID} ${member} --end` };
    },
    isNotice: true,
    steps: [`group standby ${ID} --reason repair`],
  },
  'volume-impaired': {
    group: pets(ID, ['a'], { instance: { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 10 } } } } }),
    begin: (world, [member]) => {
      world.others.impair(member, 'ebs');
      return { mayLoseData: () => true };
    },
    shows: /a volume of i-\w+ completes no I\/O/,
    staysConverged: true,
    steps: ['wait', `group destroy-instance ${ID}`],
  },
  'snapshot-failing': {
    group: pets(ID, ['a']),
    begin: async (world, [member]) => {
      await world.advance(180);
      const snapshots = refusing(world, 'CreateSnapshots', 'SnapshotLimitExceeded');
      await world.commit(pets(ID, ['a'], { run: { ImageId: 'ami-0def' } }));
      await world.advance(600);
      expect(world.members(ID)).toMatchObject([{ id: member }]);
      return { account: { snapshots } };
    },
    shows: /a snapshot has to complete first.*SnapshotLimitExceeded/,
    steps: ['account snapshots'],
  },
  'pet-emptied': {
    group: pets(ID, ['a']),
    begin: async (world, [member]) => {
      world.others.shutDown(member);
      await world.advance(900);
      return { leaves: 'pet-replaced' };
    },
    shows: /its disks are in snap-/,
    isNotice: true,
    steps: ['account data', 'wait'],
  },
  'pet-replaced': {
    group: pets(ID, ['a']),
    begin: async (world, [member]) => {
      world.others.shutDown(member);
      await world.advance(5_400);
      return {};
    },
    shows: /terminated i-\w+ \(a\) at .* its successor lacks its data/,
    isNotice: true,
    steps: ['account data', 'wait'],
  },
  'one-copy': {
    group,
    begin: (world) => {
      const { replica, other } = rolesIn(world, ID);
      const setLagging = (lags: boolean) => {
        for (const { id } of [replica, other]) world.software().replication.setLagging(id, lags);
      };
      setLagging(true);
      return { account: { replication: () => setLagging(false) } };
    },
    shows: 'redundancy lost (warning)',
    steps: ['account replication'],
  },
};
