import type { InstanceId, LogicalId } from '../../../core/base/ids.js';
import { isIpv4 } from '../../../core/base/ip-range.js';
import type { InputIssue } from '../../../core/base/issue.js';
import { type InstanceRecord, isLiveMember } from '../../../core/member/instance.js';
import type { Revision } from '../../../core/spec/group-spec.js';
import type { InterfaceDescription } from '../../../core/spec/network-interface.js';
import { poolsForLogicalId } from '../../../core/spec/pools.js';
import { pathText } from '../../../core/text/issue-path.js';
import type { Runtime } from '../../runtime.js';
import type { CommitFindings } from '../findings.js';
import { checkLaunchesByDryRun } from './check-launches.js';

/** The maximum number of per-interface dry runs in one commit: EC2 allows an account two a second. */
const MAX_DRY_RUNS = 10;

interface MembersAndAdopted {
  readonly records: readonly InstanceRecord[];
  /** The instances that are about to be adopted. */
  readonly adopted: readonly InstanceId[];
}

/**
 * Checks that pets can launch on their network interfaces: each must have the pet's address, and be available or attached to that
 * pet. Unchanged interfaces are not checked, so that a commit can fix a broken group.
 */
export const checkNetworkInterfaces = async (
  runtime: Runtime,
  before: Revision | undefined,
  revision: Revision,
  members: MembersAndAdopted,
): Promise<CommitFindings> => {
  const { allocation } = revision.spec;
  const { interfaces } = revision;
  if (interfaces === undefined || allocation.kind === 'size') return { issues: [], says: [] };
  const changed = allocation.logicalIds.filter(
    (slot) => interfaces[slot]?.id !== before?.interfaces?.[slot]?.id,
  );
  if (changed.length === 0) return { issues: [], says: [] };
  const seen = await runtime.pins.interfaces(changed.flatMap((slot) => interfaces[slot]?.id ?? []));
  const issues = changed.flatMap((slot): readonly InputIssue[] => {
    const one = seen.find(({ id }) => id === interfaces[slot]?.id);
    const message = one && interfaceProblem(one, slot, members);
    const path = pathText(['Properties', 'Instance', 'Properties', 'NetworkInterfaceIds', slot]);
    return message === undefined ? [] : [{ path, message }];
  });
  const replaced = changed.flatMap((slot) =>
    members.records
      .filter((record) => isLiveMember(record) && record.logicalId === slot)
      .filter(({ networkInterface }) => networkInterface !== interfaces[slot]?.id)
      .map(({ id }) => `${id} (${slot})`),
  );
  const isRolled = before?.spec.configHash !== revision.spec.configHash;
  return {
    issues: issues.length > 0 ? issues : await dryRunIssues(runtime, revision, changed),
    says:
      replaced.length === 0 || isRolled
        ? []
        : [`Replaces for their network interfaces, within the budget: ${replaced.join(', ')}`],
  };
};

/** Makes a dry run for each pet's interface, because IAM authorizes each existing interface separately. */
const dryRunIssues = async (
  runtime: Runtime,
  revision: Revision,
  slots: readonly LogicalId[],
): Promise<readonly InputIssue[]> => {
  for (const slot of slots.slice(0, MAX_DRY_RUNS)) {
    const pools = poolsForLogicalId(slot, revision).slice(0, 1);
    const { issues = [] } = await checkLaunchesByDryRun(runtime, { ...revision, pools }, slot);
    if (issues.length > 0) return issues;
  }
  return [];
};

const interfaceProblem = (
  { id, address, attachment }: InterfaceDescription,
  slot: LogicalId,
  { records, adopted }: MembersAndAdopted,
): string | undefined => {
  if (isIpv4(slot) && address !== slot) return `${id} has the address ${address}, not ${slot}`;
  if (attachment === undefined) return undefined;
  const { instance, endsWithIt } = attachment;
  if (instance === undefined) return `${id} is in use by another service: create one for ${slot}`;
  const holder = records.find((record) => record.id === instance);
  const isOwn = holder === undefined ? adopted.includes(instance) : holder.logicalId === slot;
  if (!isOwn) {
    const who = holder?.logicalId === undefined ? 'not a member of this group' : holder.logicalId;
    return `${id} is attached to ${instance}, which is ${who}: detach it there, or create one for ${slot}`;
  }
  if (!endsWithIt) return undefined;
  const keep = `aws ec2 modify-network-interface-attribute --network-interface-id ${id} --attachment AttachmentId=${attachment.id},DeleteOnTermination=false`;
  return `${id} would be deleted with ${instance}; to keep it: ${keep}`;
};
