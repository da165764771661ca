import { expect, it } from 'vitest';
import { groupId } from '../../../lib/core/base/ids.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { leaderCluster } from '../support/leader-cluster.js';
import { ETCDCTL, POSTGRES } from '../support/leader-examples.js';
import { staleData } from '../support/stale-data.js';

const ID = 'postgres';
const LONG = { timeout: 1_800_000 };

/** Makes the primary remove the WAL that an absent replica needs, as it does by itself after a week. */
const REMOVE_WAL = `set -e; cd /
  sql() { runuser -u postgres -- psql -XqAt -c "$1"; }
  patronictl -c /etc/patroni/config.yml edit-config --force -s member_slots_ttl=0 -p wal_keep_size=128MB
  until [ "$(sql 'select count(*) from pg_replication_slots')" = 1 ]; do sleep 1; done
  for n in $(seq 14); do sql "select pg_logical_emit_message(true, '', ''), pg_switch_wal()"; done
  sql checkpoint; sql checkpoint`;

describeOnNodes('PostgreSQL with stale or damaged data', () => {
  const cluster = leaderCluster(POSTGRES);
  const steps = staleData(cluster, ID);

  it(
    'loses no write when a stale member launches first, and etcd has forgotten the leader',
    LONG,
    async () => {
      const world = cluster.world();
      const { lost } = await cluster.underWrites('stale member first', async (leader) => {
        const { primary, stale, current } = steps.rolesUnder(leader);
        const letStaleIn = await steps.leaveBehind(stale);
        await world.api('Group.Destroy', { ID });
        const isDestroyed = async () => (await world.store.read(groupId(ID)))?.watch === 'destroyed';
        await world.until('the group is destroyed', isDestroyed, 120);
        const [etcd = ''] = cluster.ids('postgres-etcd');
        expect(Number(await cluster.on(etcd, `${ETCDCTL} del --prefix /service/`))).toBeGreaterThan(0);
        const letOthersIn = steps.keepOut(primary, current);
        letStaleIn();
        await cluster.commit(ID);
        await steps.expectHeld(stale, 'patroni');
        const isLost = async () => (await world.view(ID)).QuorumLost !== undefined;
        await world.until('the missing leader is reported', isLost, 120);
        await steps.expectHeld(stale, 'patroni');
        letOthersIn();
      });
      expect(lost).toBe(0);
    },
  );

  it(
    'names a volume with unusable data, and copies again after the steps that status offers',
    LONG,
    async () => {
      const world = cluster.world();
      const { ec2 } = world.cloud;
      const setGrace = (Grace: string) => {
        cluster.groups[ID].Properties.Repair = { Grace };
        return cluster.commit(ID);
      };
      const { lost } = await cluster.underWrites('damaged replica', async (leader) => {
        const { stale: damaged } = steps.rolesUnder(leader);
        const { id: Volume } = await steps.volumeOf(damaged);
        // With evidence in its log it would be reported as stuck, and not replaced.
        await cluster.on(
          damaged.id,
          "echo 'log_min_messages = panic' >>/data/postgres/data/postgresql.auto.conf; sync",
        );
        const letIn = await steps.leaveBehind(damaged);
        await cluster.on(leader, REMOVE_WAL);
        await setGrace('90s');
        letIn();
        const { cause } = await steps.reported('volume suspect', 300);
        expect(cause).toMatchObject({ resource: Volume, canCopy: true });
        await setGrace('5m');
        await world.until('a successor', () => steps.successorOf(damaged) !== '', 90);
        await world.booted(steps.successorOf(damaged));

        const old = () => ec2.volumes().find(({ id }) => id === Volume);
        const { 'holdfast.volume': _, ...tags } = old()?.tags ?? {};
        ec2.others.tagVolume(Volume, tags);
        await world.insist('Volume.Forget', { ID, Volume }, 30);
        await world.api('Group.ReplaceInstances', { ID, Instances: [steps.successorOf(damaged)] });
        await cluster.settled();
        expect(old()?.state).toBe('available');
      });
      expect(lost).toBe(0);
    },
  );

  it('recovers the last copy from a logical ID that was removed', LONG, async () => {
    const world = cluster.world();
    const { Allocation } = cluster.groups[ID].Properties;
    const all = Allocation.LogicalIDs;
    await cluster.underWrites('recovery of the last copy', async (leader) => {
      const { primary } = steps.rolesUnder(leader);
      const early = (await cluster.lines('cat /srv/acknowledged')).map((line) => line.split(' ')[0]);
      Allocation.LogicalIDs = [primary.privateIp];
      await cluster.commit(ID);
      await cluster.settled();
      const { id: Volume } = await steps.volumeOf(primary);
      const letIn = steps.keepOut(primary);
      await cluster.lose([leader]);
      world.cloud.ec2.others.deleteVolume(Volume);
      await world.insist('Volume.Forget', { ID, Volume }, 30);
      Allocation.LogicalIDs = all;
      await cluster.commit(ID);
      letIn();
      const offered = async () => {
        const cause = (await world.store.read(groupId(ID)))?.status.quorumCause;
        return (cause && 'survivor' in cause && cause.survivor) || '';
      };
      await world.until('a survivor is offered', async () => (await offered()) !== '', 120);
      const survivor = await offered();
      await world.recover(ID, survivor);
      expect(await cluster.settled()).toBe(survivor);
      expect(await cluster.lines(POSTGRES.keys)).toEqual(expect.arrayContaining(early));
    });
  });
});
