import { afterAll, beforeAll, expect, it } from 'vitest';
import { fetchCertificate } from '../support/clients.js';
import { ADDRESSES, type ClusterInUse, clusterInUse, ID } from '../support/cluster-in-use.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { GALERA } from '../support/software.js';

const ROWS = 600;

/** These 36 MB exceed the sockets' buffers. They fit into Galera's cache, so a returning member gets an incremental transfer (IST). */
const WRITE_ROWS = `{
    echo 'create database missed; create table missed.big (n int primary key, filler text);'
    for n in {1..${ROWS}}; do echo "insert into missed.big values ($n, repeat('x', 60000));"; done
  } | mariadb --skip-ssl`;

/** The donor sends on port 4568 while the server still starts, so the first rows queue up there. */
const START_AND_RESET_TRANSFER = `systemctl start --no-block mariadb
  until ss -Htn state established sport = :4568 | awk '$1 > 30000' | grep -q .; do sleep 0.02; done
  ss -tK state established sport = :4568
  until journalctl -u mariadb | grep 'Receiving IST failed, node restart required'; do sleep 1; done`;

// Galera then leaves the cluster, but the server keeps running (`recv_IST` in galera/src/replicator_str.cpp), so systemd restarts nothing.
describeOnNodes(
  'a Galera member whose incremental transfer breaks',
  () => {
    let cluster: ClusterInUse;

    beforeAll(async () => {
      cluster = await clusterInUse(GALERA, 'a broken Galera transfer', { sweepMs: 20_000 });
      const Repair = { Grace: '20m', UnhealthyTimeout: '1m' };
      await cluster.declare('formed', { disks: true, properties: { Repair } });
      await fetchCertificate(cluster.world, cluster.client, ID);
      await cluster.setUp(cluster.idAt(ADDRESSES[0]));
    });
    afterAll(() => cluster?.stop());

    it('is replaced while the others serve, and its successor has every write', async () => {
      const { world, idAt, on } = cluster;
      const [first, address, third] = ADDRESSES;
      const [broken, others] = [idAt(address), [first, third].map(idAt)];

      await cluster.underWrites('encrypted', async () => {
        await on(broken, 'systemctl stop mariadb');
        await on(idAt(first), WRITE_ROWS);
        await on(broken, START_AND_RESET_TRANSFER);
        const { Instances } = await world.api('Flavor.Healthy', { ID });
        expect(Instances.filter(({ Health }) => Health !== 'healthy')).toMatchObject([
          { ID: broken, Health: 'unhealthy' },
        ]);
        await world.until('a successor', () => !['', broken].includes(idAt(address)), 200);
        await world.settle(ID, 200);
      });

      expect([first, third].map(idAt)).toEqual(others);
      const count = "mariadb --skip-ssl -N -e 'select count(*) from missed.big'";
      expect(await on(idAt(address), count)).toBe(`${ROWS}`);
      await cluster.expectNothingLost('encrypted', [address]);
    });
  },
  GALERA.programs,
);
