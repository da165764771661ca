import { afterAll, beforeAll, expect, it } from 'vitest';
import { groupId } from '../../../lib/core/base/ids.js';
import { flavorPortsOf } from '../../../lib/flavors/ports.js';
import { fetchCertificate } from './clients.js';
import { ADDRESSES, type ClusterInUse, clusterInUse, ID } from './cluster-in-use.js';
import { describeOnNodes } from './describe-on-nodes.js';
import type { Software } from './software.js';
import { softwareImageWith } from './test-image.js';

const MEGABYTES = 20;
const [FIRST] = ADDRESSES;

/** As if the member's certificates had run out. A ZooKeeper server is told a time at which it is the turn of the first. */
const RENEW = `cd /var/lib/holdfast/tls; for file in own.crt peer.crt; do [ ! -e $file ] || : >$file; done
  /usr/local/lib/holdfast/certificates privately certify && /usr/local/lib/holdfast/certificates retry 60 take_renewed 0`;

/** An encrypted cluster with its members' data on volumes: rolled under a writer, replaced one by one, and all at once. */
export const keptOnNodes = (software: Software): void => {
  const title = `${software.flavor} with its disks`;
  describeOnNodes(title, () => {
    let cluster: ClusterInUse;
    const members = () => cluster.lines(software.members(ADDRESSES, 'encrypted'));
    /** Ends members, and tells how long their successors took and what that of the first received. */
    const replace = async (what: string, addresses: readonly string[], meanwhile = async () => {}) => {
      const { world, idAt, on, seen } = cluster;
      const before = addresses.map(idAt);
      for (const id of before) world.terminate(id);
      await meanwhile();
      await world.until(
        'successors',
        () => addresses.every((it) => !['', ...before].includes(idAt(it))),
        120,
      );
      const seconds = await world.settle(ID, 300);
      const megabytes = Number(await on(idAt(FIRST), 'cat /sys/class/net/eth0/statistics/rx_bytes')) / 1e6;
      seen.push(`${what}: ${seconds.toFixed(1)} s, ${megabytes.toFixed(1)} MB received`);
      return megabytes;
    };

    beforeAll(async () => {
      // The server has to refuse plaintext by itself, so its port is open.
      const ports = flavorPortsOf(software.flavor, 'none')?.clients ?? [];
      cluster = await clusterInUse(software, title, { image: softwareImageWith(), ports });
      await cluster.declare('formed', { disks: true });
      await fetchCertificate(cluster.world, cluster.client, ID);
      await cluster.setUp(cluster.idAt(FIRST));
      await cluster.outside(software.fill(ADDRESSES, MEGABYTES), 300_000);
    });
    afterAll(() => cluster?.stop());

    it('refuses plaintext clients, and clients that pose as members', async () => {
      expect(await members()).toHaveLength(3);
      expect(await cluster.lines(software.members(ADDRESSES, 'clear'))).toEqual([]);
      await expect(cluster.outside(software.intrude(FIRST))).rejects.toThrow('member-of-');
    });

    it('presents a renewed certificate, on the same instance', async () => {
      const { world, lines, on, idAt } = cluster;
      const serial = async () =>
        (await lines(`${software.tls(FIRST)} </dev/null | openssl x509 -noout -serial`))[0];
      const [before, member] = [await serial(), idAt(FIRST)];
      expect(before).toMatch(/^serial=/);
      await on(member, RENEW);
      await world.until('another certificate', async () => ![before, undefined].includes(await serial()), 60);
      await world.until('it serves', async () => (await members()).length === 3, 60);
      expect(idAt(FIRST)).toBe(member);
    });

    it('rolls all members, keeps their identities, and loses no acknowledged write', async () => {
      const { world } = cluster;
      const before = await members();
      await world.until(
        'volumes that hold data',
        async () => (await world.store.read(groupId(ID)))?.volumes?.every(({ current }) => current) ?? false,
        120,
      );
      await cluster.underWrites('encrypted', () =>
        cluster.declare('rolled under writes', { disks: true, InstanceType: 't3.medium' }),
      );
      expect(await members()).toEqual(before);
    });

    it('catches up when a member keeps its disk, and copies all data when the disk is lost', async () => {
      const { world } = cluster;
      const caughtUp = await replace('came back with its disk', [FIRST]);
      const copied = await replace('joined as a new member', [FIRST], async () => {
        const lost = world.cloud.ec2
          .volumes()
          .find(({ tags, state }) => tags['infrakit.logical_id'] === FIRST && state !== 'deleted');
        world.cloud.ec2.others.deleteVolume(lost?.id ?? '');
        await world.insist('Volume.Forget', { ID, Volume: lost?.id ?? '' }, 60);
      });
      expect(caughtUp).toBeLessThan(copied / 2);
    });

    it('recovers by itself after all members were terminated at once', async () => {
      await replace('all came back with their disks', ADDRESSES);
      await cluster.expectNothingLost('encrypted');
    });
  }, [...software.programs, 'losetup', 'mkfs.ext4']);
};
