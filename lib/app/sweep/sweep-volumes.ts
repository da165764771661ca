import { impairedVolumeMembersToStore } from '../../core/volumes/impaired-volumes.js';
import type { GroupSummary } from '../../ports/group-store.js';
import type { WakeRequest } from '../../ports/outbox.js';
import { isHealthCheckedInstance, type ProviderSweepReads } from './sweep-provider.js';
import { isHealthCheckSweep, type SweepRun } from './sweep-run.js';

/**
 * Reads EC2's status check of attached EBS volumes, if any group has `Volumes`.
 * @returns a reconcile request for each group whose impaired volumes differ from those in its status.
 */
export const wakesForImpairedVolumes = async (
  run: SweepRun,
  groups: readonly GroupSummary[],
  ec2: ProviderSweepReads,
): Promise<readonly WakeRequest[]> => {
  const withVolumes = groups.filter(
    ({ watch, status }) => watch === 'watched' && status.volumes !== undefined,
  );
  if (withVolumes.length === 0 || !isHealthCheckSweep(run)) return [];
  const { value: listed } = await ec2.listed;
  if (listed === undefined) return [];
  const membersOf = ({ id, foreign }: GroupSummary) =>
    (listed.get(id) ?? []).flatMap((it) =>
      isHealthCheckedInstance(it) && !foreign.includes(it.id) ? it.id : [],
    );
  // The volumes are read after the instance status checks, which decide health and so get the account's rate limit first.
  await ec2.statusChecks?.catch(() => undefined);
  const impaired = await run.runtime.instances.withImpairedVolumes(withVolumes.flatMap(membersOf));
  return withVolumes.flatMap((group): WakeRequest | [] => {
    const found = impairedVolumeMembersToStore(membersOf(group).filter((id) => impaired.has(id)));
    if (found.join() === (group.status.impairedVolumes ?? []).join()) return [];
    // The requested pass also checks health, because it may hold the lease when the request for a failed host arrives.
    return { group: group.id, readsScheduled: true, impaired: 'changed' };
  });
};
