import { afterAll, beforeAll, expect, it } from 'vitest';
import { restsBetweenSweeps } from '../support/at-rest.js';
import { fetchCertificate } from '../support/clients.js';
import { ADDRESSES, type ClusterInUse, clusterInUse, ID } from '../support/cluster-in-use.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { GALERA } from '../support/software.js';

const [FIRST, SECOND, THIRD] = ADDRESSES;
const DATA = '/var/lib/mysql/galera.data';
const CRASH = 'systemctl kill -s KILL mariadb';
const STATE = `timeout 8 mariadb -NBe "show status where variable_name in ('wsrep_cluster_size', 'wsrep_local_state_comment')" | cut -f 2 | sort | xargs`;

/** Freezes a member that needs a full copy, as soon as that copy has overwritten the start of its redo log. */
const HALF_COPY = `systemctl stop mariadb; rm ${DATA}/grastate.dat; systemctl start --no-block mariadb
  until pgrep -x rsync >/dev/null || pgrep -x stunnel >/dev/null; do sleep 0.05; done
  systemctl kill -s STOP mariadb
  dd if=/dev/urandom of=${DATA}/ib_logfile0 bs=1M count=1 conv=notrunc,fsync status=none`;

describeOnNodes(
  'a Galera cluster after crashes',
  () => {
    let cluster: ClusterInUse;

    beforeAll(async () => {
      cluster = await clusterInUse(GALERA, 'crashes of Galera', { sweepMs: 30_000 });
      // No repair ends within a test, so only the nodes' own scripts can bring a server back.
      const Repair = { Grace: '24h', UnhealthyTimeout: '24h' };
      await cluster.declare('formed', { disks: true, properties: { Repair } });
      await fetchCertificate(cluster.world, cluster.client, ID);
      await cluster.setUp(cluster.idAt(FIRST));
    });
    afterAll(() => cluster?.stop());

    const at = (address: string, script: string) => cluster.on(cluster.idAt(address), script, 300_000);
    const write = () => cluster.underWrites('encrypted', async () => {});
    /** The hosts fail, and successors get the volumes. */
    const replace = async (...addresses: readonly string[]) => {
      const { world, idAt } = cluster;
      const ids = addresses.map(idAt);
      await Promise.all(ids.map(world.kill));
      ids.forEach(world.terminate);
      await world.until('successors', () => addresses.every((it) => !['', ...ids].includes(idAt(it))), 100);
    };
    const expectReturn = async (what: string) => {
      const from = Date.now();
      const states = () => Promise.all(ADDRESSES.map((it) => at(it, STATE).catch(String)));
      await cluster.world.until(what, async () => (await states()).every((it) => it === '3 Synced'), 150);
      cluster.seen.push(`${what}: ${Math.round((Date.now() - from) / 1000)} s`);
      await cluster.expectNothingLost('encrypted');
      await cluster.world.settle(ID, 100);
    };
    const recoveries = async () =>
      (await cluster.world.events(ID)).filter(({ event }) => event === 'cluster.recovered');

    it('rests while it is sound', () => restsBetweenSweeps(cluster.world, ID));

    it('does not block a proxy whose checks end before their login', async () => {
      const check = `timeout 2 bash -c 'exec 3<>/dev/tcp/${FIRST}/3306; head -c 4 <&3' >/dev/null`;
      await cluster.outside(`for n in {1..110}; do ${check}; done`);
      await cluster.underWrites('encrypted', async () => {}, [FIRST]);
    });

    it('returns after one server has crashed, and the hosts of the others have failed', async () => {
      await write();
      await Promise.all([at(FIRST, CRASH), replace(SECOND, THIRD)]);
      await expectReturn('a crash and two failed hosts');
      expect(await recoveries()).toEqual([]);
    });

    it('copies again to a member whose host has failed during its copy', async () => {
      await at(THIRD, HALF_COPY);
      await replace(THIRD);
      await expectReturn('half a copy');
      expect(await at(THIRD, 'cat /var/log/holdfast.log')).toContain('deletes half a copy');
    });

    it('returns if all hosts fail during a copy', async () => {
      await write();
      await at(THIRD, HALF_COPY);
      await replace(...ADDRESSES);
      await expectReturn('half a copy and three failed hosts');
      expect(await recoveries()).toEqual([]);
    });

    it("reports InnoDB's position for data without a UUID, and is recovered from it", async () => {
      const { world } = cluster;
      await write();
      // A crash during a schema change leaves this state.
      const forget = `sed -i 's/^uuid:.*/uuid:    00000000-0000-0000-0000-000000000000/' ${DATA}/grastate.dat; sync`;
      await Promise.all(ADDRESSES.map((it) => at(it, `systemctl kill -s STOP mariadb; ${forget}`)));
      await replace(...ADDRESSES);
      const report = async () => JSON.stringify(await world.api('Flavor.Healthy', { ID }).catch(String));
      await world.until(
        'three positions',
        async () => (await report()).match(/seqno=\d+/g)?.length === 3,
        100,
      );
      await world.recover(ID, cluster.idAt(FIRST));
      await expectReturn('a recovery without a UUID');
    });

    it('is recovered from a crashed server that waits for its cluster', async () => {
      const { world, idAt } = cluster;
      await write();
      // Without its watcher the server keeps waiting, as on a member of an earlier release.
      await at(FIRST, 'systemctl stop holdfast-mysql');
      const lost = [SECOND, THIRD].map(idAt);
      await Promise.all(lost.map(world.kill));
      await at(
        FIRST,
        `${CRASH}; sleep 8; until [ "$(systemctl show -P SubState mariadb)" = start ]; do sleep 1; done; sleep 5`,
      );
      await world.recover(ID, idAt(FIRST));
      lost.forEach(world.terminate);
      await expectReturn('a recovery from a waiting server');
    });
  },
  GALERA.programs,
);
