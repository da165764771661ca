import { PutParameterCommand } from '@aws-sdk/client-ssm';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { groupId } from '../../../lib/core/base/ids.js';
import { ADDRESSES, type ClusterInUse, clusterInUse, ID } from './cluster-in-use.js';
import { describeOnNodes } from './describe-on-nodes.js';
import { STACK } from './real-world.js';
import { GALERA, PASSWORD, type Software, ZOOKEEPER } from './software.js';

const OLD = ['10.0.1.5', '10.0.1.6', '10.0.1.7'];

/** InnoDB writes this file at its shutdown, and a pipe without a reader blocks it. */
const HANG_AT_SHUTDOWN = 'mkfifo -m 666 /var/lib/mysql/ib_buffer_pool.incomplete';

/**
 * A group takes over a cluster that was set up by hand, as docs/tasks/migrate.md says.
 * @param whileJoined declares tests that run while the old and the new members form one cluster.
 */
export const joiningOnNodes = (
  software: Software,
  whileJoined?: (current: () => ClusterInUse, oldMachines: () => readonly string[]) => void,
): void => {
  const title = `${software.flavor} that runs already`;
  describeOnNodes(
    title,
    () => {
      let cluster: ClusterInUse;
      const machines = new Map<string, string>();
      const members = (at: readonly string[]) => cluster.lines(software.members(at, 'clear'));
      const join = async () => {
        const Name = `/holdfast/${STACK}/${ID}/manager-token`;
        const KeyId = cluster.world.plane.secretsKey;
        const password = new PutParameterCommand({ Name, Value: PASSWORD, Type: 'SecureString', KeyId });
        if (software === ZOOKEEPER) await cluster.world.cloud.clients('user').ssm.send(password);
        await cluster.declare('joined', { flavor: { Join: OLD } });
        expect(await members(OLD)).toHaveLength(6);
      };

      beforeAll(async () => {
        cluster = await clusterInUse(software, title);
        const { cloud, until } = cluster.world;
        for (const privateIp of OLD) {
          const id = cloud.ec2.others.launchForeign({ tags: {}, userData: '', privateIp });
          machines.set(privateIp, id);
          await until('a machine', () => cloud.ec2.instance(id)?.state === 'running', 20);
          await cluster.on(id, software.byHand(privateIp, OLD), 300_000);
        }
        await cluster.setUp([...machines.values()][0] ?? '');
      });
      afterAll(() => cluster?.stop());

      it('is unchanged when the group that joined it is destroyed', async () => {
        const { world } = cluster;
        const isGone = async () => (await world.store.read(groupId(ID)))?.watch === 'destroyed';
        await cluster.underWrites(
          'clear',
          async () => {
            await join();
            if (software === GALERA) await cluster.on(cluster.idAt(ADDRESSES[0]), HANG_AT_SHUTDOWN);
            await world.api('Group.Destroy', { ID });
            await world.until('it is destroyed', isGone, 200);
          },
          OLD,
        );
        expect(await members(OLD)).toHaveLength(3);
      });

      it('is joined again, and loses no acknowledged write', () => cluster.underWrites('clear', join, OLD));

      whileJoined?.(
        () => cluster,
        () => [...machines.values()],
      );

      it('keeps working without its old members, and loses no acknowledged write', async () => {
        const { world } = cluster;
        await cluster.underWrites('clear', async () => {
          for (const [Address, id] of machines) {
            if (software === GALERA) await cluster.on(id, 'mariadb-admin shutdown');
            else await world.insist('Flavor.Retire', { ID, Address, Confirm: ID }, 60);
            world.terminate(id);
          }
        });
        expect(await members(ADDRESSES)).toHaveLength(3);
      });
    },
    software.programs,
  );
};
