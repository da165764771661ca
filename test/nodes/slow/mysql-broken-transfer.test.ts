import { afterAll, beforeAll, expect, it } from 'vitest';
import { fetchCertificate } from '../support/clients.js';
import { ADDRESSES, type ClusterInUse, clusterInUse, ID } from '../support/cluster-in-use.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { healthyAfterBoot } from '../support/healthy-after-boot.js';
import { GALERA } from '../support/software.js';

const ROWS = 600;

/** These 36 MB exceed the sockets' buffers. They fit into Galera's cache, so a returning member gets an incremental transfer (IST). */
const writeRows = (database: string) => `{
    echo 'create database ${database}; create table ${database}.big (n int primary key, filler text);'
    for n in {1..${ROWS}}; do echo "insert into ${database}.big values ($n, repeat('x', 60000));"; done
  } | mariadb --skip-ssl`;

/** The donor sends on port 4568 while the server still starts, so the first rows queue up there. */
const startAndResetTransfer = (unit: string) => `since=$(date +%s)
  systemctl restart --no-block ${unit}
  until ss -Htn state established sport = :4568 | awk '$1 > 30000' | grep -q .; do sleep 0.02; done
  ss -tK state established sport = :4568
  until journalctl -u mariadb --since "@$since" | grep 'Receiving IST failed, node restart required'; do sleep 1; done`;

// Galera then leaves the cluster, but the server keeps running (`recv_IST` in galera/src/replicator_str.cpp), so systemd restarts nothing.
describeOnNodes(
  'a Galera member whose incremental transfer breaks',
  () => {
    let cluster: ClusterInUse;

    beforeAll(async () => {
      cluster = await clusterInUse(GALERA, 'a broken Galera transfer', { sweepMs: 20_000 });
      const Repair = { Grace: '20m', UnhealthyTimeout: '2m' };
      await cluster.declare('formed', { disks: true, properties: { Repair } });
      await fetchCertificate(cluster.world, cluster.client, ID);
      await cluster.setUp(cluster.idAt(ADDRESSES[0]));
    });
    afterAll(() => cluster?.stop());

    const [donor, address, third] = ADDRESSES;
    /** Stops the second member's server, writes a database without it, and breaks the transfer after `unit` has started it again. */
    const breakTransfer = async (database: string, unit: string) => {
      const { idAt, on } = cluster;
      await on(idAt(address), 'systemctl stop mariadb');
      await on(idAt(donor), writeRows(database));
      await on(idAt(address), startAndResetTransfer(unit));
    };
    const expectEveryWrite = async (database: string) => {
      const count = `mariadb --skip-ssl -N -e 'select count(*) from ${database}.big'`;
      expect(await cluster.on(cluster.idAt(address), count)).toBe(`${ROWS}`);
      await cluster.expectNothingLost('encrypted', [address]);
    };

    it('restarts its server during a boot, and gets every write', async () => {
      const { world, idAt } = cluster;
      const before = ADDRESSES.map(idAt);

      await cluster.underWrites('encrypted', async () => {
        await breakTransfer('booted', 'holdfast-mysql');
        await healthyAfterBoot(world, ID, before, 60);
      });

      expect(ADDRESSES.map(idAt)).toEqual(before);
      await expectEveryWrite('booted');
    });

    it('is otherwise replaced while the others serve, and its successor has every write', async () => {
      const { world, idAt } = cluster;
      const [broken, others] = [idAt(address), [donor, third].map(idAt)];

      await cluster.underWrites('encrypted', async () => {
        await breakTransfer('restarted', 'mariadb');
        const { Instances } = await world.api('Flavor.Healthy', { ID });
        expect(Instances.filter(({ Health }) => Health !== 'healthy')).toMatchObject([
          { ID: broken, Health: 'unhealthy' },
        ]);
        await world.until('a successor', () => !['', broken].includes(idAt(address)), 200);
        await world.settle(ID, 200);
      });

      expect([donor, third].map(idAt)).toEqual(others);
      await expectEveryWrite('restarted');
    });
  },
  GALERA.programs,
);
