import { afterAll, beforeAll, expect, it } from 'vitest';
import { restsBetweenSweeps } from '../support/at-rest.js';
import { fetchCertificate } from '../support/clients.js';
import { ADDRESSES, type ClusterInUse, clusterInUse, ID } from '../support/cluster-in-use.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { galeraSteps, halfCopy, NO_REPAIR } from '../support/galera-crashes.js';
import { GALERA } from '../support/software.js';

const [FIRST, SECOND, THIRD] = ADDRESSES;
const DATA = '/var/lib/mysql/galera.data';
const CRASH = 'systemctl kill -s KILL mariadb';
const HALF_COPY = halfCopy(DATA);
const FILLER = '/var/lib/mysql/filler';

describeOnNodes(
  'a Galera cluster after crashes',
  () => {
    let cluster: ClusterInUse;

    beforeAll(async () => {
      cluster = await clusterInUse(GALERA, 'crashes of Galera', { sweepMs: 30_000 });
      await cluster.declare('formed', { disks: true, properties: NO_REPAIR });
      await fetchCertificate(cluster.world, cluster.client, ID);
      await cluster.setUp(cluster.idAt(FIRST));
    });
    afterAll(() => cluster?.stop());

    const { at, replace, expectReturn } = galeraSteps(() => cluster);
    const write = () => cluster.underWrites('encrypted', async () => {});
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

    it('copies again to a member whose host has failed during its copy, without room for a second one', async () => {
      await write();
      await at(THIRD, `fallocate -l $(($(df -m --output=avail ${DATA} | tail -n 1) - 50))MiB ${FILLER}`);
      await at(THIRD, HALF_COPY);
      await replace(THIRD);
      await expectReturn('half a copy');
      expect(await at(THIRD, 'cat /var/log/holdfast.log')).toContain('deletes half a copy');
      await at(THIRD, `rm ${FILLER}`);
    });

    it('returns after a crash and two failed hosts on full volumes, once they have space', async () => {
      await write();
      const onAll = (script: string) => Promise.all(ADDRESSES.map((it) => at(it, script)));
      // The allocation fails, and keeps all blocks that it got, also those that are reserved for root.
      await onAll(`fallocate -l 2G ${FILLER}; cat /dev/zero >>${FILLER}; sync`);
      await Promise.all([at(FIRST, CRASH), replace(SECOND, THIRD)]);
      await at(FIRST, 'until [ ! -e /run/holdfast-mysql.allowed ]; do sleep 0.2; done');
      // InnoDB's recovery either fails, or waits for space.
      await onAll('until [ -s /run/holdfast-mysql.waits ] || pgrep -O 10 -x mariadbd; do sleep 1; done');
      const { Survivors = [] } = await cluster.world.api('Flavor.Healthy', { ID });
      expect(Survivors.map(({ Role }) => Role)).toEqual(['voter', 'voter', 'voter']);
      await onAll(`rm ${FILLER}`);
      await expectReturn('full volumes');
      expect(await recoveries()).toEqual([]);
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
