import type { InstanceRecord } from '../../../lib/core/member/instance.js';
import { VOLUME_MOUNT_ALLOWANCE_MS } from '../../../lib/core/volumes/disks.js';
import type { LocalCloud } from '../../../lib/local/local-cloud.js';
import type { RealNodes } from '../../../lib/local/real/real-nodes.js';
import type { GroupStore } from '../../../lib/ports/group-store.js';

interface Parts {
  readonly cloud: LocalCloud;
  readonly store: GroupStore;
  readonly nodes: RealNodes;
}

/**
 * Whether the control plane only waits for its own timers: the grace of a dead machine, the minute after a disk was attached, a lost
 * command, the next backup. Software that boots, joins or recovers needs real time.
 */
export const onlyWaits = async ({ cloud, store, nodes }: Parts): Promise<boolean> => {
  const needsNoTime = ({ id, health, everHealthy, disks }: InstanceRecord): boolean => {
    const state = cloud.ec2.instance(id)?.state ?? 'terminated';
    if (state !== 'running') return state === 'terminated';
    const { isOn, hasBooted } = nodes.instance(id);
    if (everHealthy) return isOn ? hasBooted && health === 'healthy' : health === 'unhealthy';
    // Its minute, and the time until it is asked again.
    const isMounting =
      disks?.since !== undefined && cloud.clock.now() < disks.since + 2 * VOLUME_MOUNT_ALLOWANCE_MS;
    return isMounting && hasBooted;
  };
  const members = (await Promise.all((await store.list()).map(({ id }) => store.instances(id)))).flat();
  return members.length > 0 && nodes.running() === 0 && members.every(needsNoTime);
};
