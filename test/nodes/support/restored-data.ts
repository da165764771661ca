import { CreateSnapshotCommand } from '@aws-sdk/client-ec2';
import { groupId } from '../../../lib/core/base/ids.js';
import type { leaderCluster } from './leader-cluster.js';
import { nodeProfile } from './node-profile.js';

/** An operator's steps with the snapshots of an example's group. */
export const restoredData = (cluster: ReturnType<typeof leaderCluster>, ID: string) => ({
  async snapshotOf(instance: string): Promise<string> {
    const { cloud } = cluster.world();
    const VolumeId = cloud.ec2.volumes().find(({ attachment }) => attachment?.instance === instance)?.id;
    return (await cloud.clients('user').ec2.send(new CreateSnapshotCommand({ VolumeId }))).SnapshotId ?? '';
  },

  /** Commits a copy of the group with its own addresses and profile. @returns its ID. */
  async clone(SnapshotId: string, LogicalIDs: readonly string[]): Promise<string> {
    const [id, Properties] = [`${ID}-clone`, structuredClone(cluster.groups[ID].Properties)];
    const { RunInstancesInput, Volumes } = Properties.Instance.Properties;
    Object.assign(RunInstancesInput, nodeProfile(id, 'member'));
    Object.assign(Volumes.data.Ebs, { SnapshotId });
    await cluster.world().commit({ ID: id, Properties: { ...Properties, Allocation: { LogicalIDs } } });
    return id;
  },

  async destroy(id: string): Promise<void> {
    const { api, store, until } = cluster.world();
    await api('Group.Destroy', { ID: id });
    await until(
      `${id} is destroyed`,
      async () => (await store.read(groupId(id)))?.watch === 'destroyed',
      180,
    );
  },

  /** Commits a destroyed group with a volume of another name. */
  commitWithNewVolume(id: string, ebs: object = {}) {
    const { Properties } = cluster.groups[id].Properties.Instance;
    const { Mount, Ebs } = Properties.Volumes.data;
    Properties.Volumes = { next: { Mount, Ebs: { ...Ebs, ...ebs } } };
    return cluster.commit(id);
  },
});
