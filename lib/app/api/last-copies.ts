import type { InstanceId } from '../../core/base/ids.js';
import { successorJoinsFirst } from '../../core/cluster/lone-member.js';
import { canLoseMember } from '../../core/cluster/quorum-rule.js';
import { membersWithData } from '../../core/cluster/without-list.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { unfinishedDataCopy } from '../../core/member/copy.js';
import type { InstanceRecord } from '../../core/member/instance.js';
import { retainedInstanceIds } from '../../core/member/retained.js';
import { terminatingInstances } from '../../core/order.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { truncatedListText } from '../../core/text/first-of.js';
import { loadRevision } from '../load-revision.js';
import type { Runtime } from '../runtime.js';

/** The members whose termination by this request may lose data, and the warning that says so. */
export const terminationDataLoss = async (
  runtime: Runtime,
  record: GroupRecord,
  ids: readonly string[],
  shrinks: boolean,
): Promise<{ readonly LastCopies: readonly InstanceId[]; readonly Warnings: readonly string[] }> => {
  const revision = await loadRevision(runtime, record);
  const lastFullCopies = await lastCopies(runtime, record, revision, ids, shrinks);
  if (lastFullCopies.length > 0)
    return { LastCopies: lastFullCopies, Warnings: [lastCopyWarning(lastFullCopies)] };
  const failed = revision.quorum?.sharded ? await failedWithShards(runtime, record, ids) : [];
  return { LastCopies: failed, Warnings: failed.length === 0 ? [] : [lastShardWarning(failed)] };
};

/**
 * Returns the named members that have failed and may have the last copy of a shard. A live member stays until its `Leave` succeeds,
 * but a failed one is terminated on request, even if the member list is not complete.
 */
const failedWithShards = async (runtime: Runtime, record: GroupRecord, ids: readonly string[]) =>
  membersWithData(await runtime.store.instances(record.id))
    .filter(
      (it) => ids.includes(it.id) && it.health !== 'healthy' && !unfinishedDataCopy(it) && !hasOwnVolumes(it),
    )
    .map(({ id }) => id);

const lastShardWarning = (ids: readonly InstanceId[]): string =>
  `${truncatedListText(ids, 5)} may have the last copy of a shard, which is on no volume: a named member that has failed is terminated even if Members does not print "Complete": true`;

/**
 * Returns the members that hold the last copies of the cluster's data, if terminating `ids` in addition to earlier requests would
 * delete them all. Only a user's request can terminate a last copy (docs/internals/protocol/clusters.md#clusters-of-one), so the
 * response has to warn of it.
 */
const lastCopies = async (
  runtime: Runtime,
  record: GroupRecord,
  revision: Revision,
  ids: readonly string[],
  shrinks: boolean,
): Promise<readonly InstanceId[]> => {
  const { quorum, spec } = revision;
  if (quorum === undefined) return [];
  const retained = retainedInstanceIds(record);
  const copies = membersWithData(await runtime.store.instances(record.id)).filter(
    ({ id }) => !retained.includes(id),
  );
  const ending = new Set([
    ...ids,
    ...record.destroying.map(({ instance }) => instance),
    ...terminatingInstances(record.orders),
  ]);
  if (
    !copies.some(({ id }) => ids.includes(id)) ||
    copies.some((it) => !ending.has(it.id) || hasOwnVolumes(it))
  )
    return [];
  const healthy = copies.filter(({ health }) => health === 'healthy').length;
  // A working cluster replaces one member at a time, and each successor copies the data.
  const isHandedOn = canLoseMember(quorum)
    ? healthy > 1
    : healthy > 0 && successorJoinsFirst(revision) && !spec.updating.allowQuorumLoss;
  if ((isHandedOn && !shrinks) || (await hasCopyInOtherGroup(runtime, record))) return [];
  return copies.map(({ id }) => id);
};

/**
 * Whether persistent volumes belong to this member. The group's list of volumes is not consulted, because it may include a volume
 * of an earlier member. A member whose volume IDs are unknown is assumed to have some.
 */
const hasOwnVolumes = ({ disks }: InstanceRecord): boolean =>
  disks !== undefined && disks.volumes?.length !== 0;

const hasCopyInOtherGroup = async (
  runtime: Runtime,
  { id, status: { identity } }: GroupRecord,
): Promise<boolean> => {
  if (identity === undefined) return false;
  for (const { id: other, status } of await runtime.store.list()) {
    if (other === id || status.identity?.path !== identity.path || status.identity.id !== identity.id)
      continue;
    const partner = await runtime.store.read(other);
    if (partner?.watch !== 'watched') continue;
    const named = new Set(partner.destroying.map(({ instance }) => instance));
    const members = membersWithData(await runtime.store.instances(other));
    if (members.some((it) => it.health === 'healthy' && !named.has(it.id))) return true;
  }
  return false;
};

const lastCopyWarning = (ids: readonly InstanceId[]): string =>
  ids.length === 1
    ? `${ids[0]} has the last known copy of the cluster's data, which is on no volume: its termination deletes that data`
    : `${truncatedListText(ids, 5)} have the last known copies of the cluster's data, which is on no volume: their termination deletes that data`;
