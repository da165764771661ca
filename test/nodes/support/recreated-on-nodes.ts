import { paginateGetParametersByPath } from '@aws-sdk/client-ssm';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { groupId } from '../../../lib/core/base/ids.js';
import { flavorPortsOf } from '../../../lib/flavors/ports.js';
import { fetchCertificate } from './clients.js';
import { ADDRESSES, type ClusterInUse, clusterInUse, ID } from './cluster-in-use.js';
import { describeOnNodes } from './describe-on-nodes.js';
import { STACK } from './real-world.js';
import type { Software } from './software.js';

/** A cluster that accepts plaintext is destroyed, and returns on its volumes with `Encryption: required`. */
export const recreatedOnNodes = (software: Software): void => {
  const title = `${software.flavor} that is created again on its volumes`;
  describeOnNodes(title, () => {
    let cluster: ClusterInUse;
    const declare = (Encryption: string) =>
      cluster.declare(Encryption, { disks: true, properties: { Encryption } });

    beforeAll(async () => {
      // The server has to refuse plaintext by itself, so its port is open.
      cluster = await clusterInUse(software, title, {
        ports: flavorPortsOf(software.flavor, 'none')?.clients ?? [],
      });
      await declare('allowed');
      await cluster.setUp(cluster.idAt(ADDRESSES[0]));
      await cluster.underWrites('clear', async () => {});
    });
    afterAll(() => cluster?.stop());

    it('leaves no parameter, and then has its data and refuses plaintext', async () => {
      const { world } = cluster;
      const record = () => world.store.read(groupId(ID));
      const hasData = async () => (await record())?.volumes?.every(({ current }) => current) ?? false;
      await world.until('volumes that hold data', hasData, 120);
      await world.api('Group.Destroy', { ID });
      await world.until('the destroy', async () => (await record())?.watch === 'destroyed', 300);
      const request = { Path: `/holdfast/${STACK}/${ID}`, Recursive: true };
      for await (const page of paginateGetParametersByPath(
        { client: world.cloud.clients('user').ssm },
        request,
      ))
        expect.soft(page.Parameters?.map(({ Name }) => Name)).toEqual([]);

      await declare('required');
      await fetchCertificate(world, cluster.client, ID);
      await cluster.expectNothingLost('encrypted');
      for (const address of ADDRESSES) {
        expect(await cluster.lines(software.members([address], 'clear'))).toEqual([]);
        // A port that still spoke plaintext would not present a member's certificate.
        await expect(cluster.outside(software.intrude(address))).rejects.toThrow('member-of-');
      }
    });
  }, [...software.programs, 'losetup', 'mkfs.ext4']);
};
