import type { Instant } from '../../../core/base/ids.js';
import type { GroupRecord } from '../../../core/group/group-record.js';
import { type InstanceRecord, isLiveMember } from '../../../core/member/instance.js';
import { type DeclaredConfig, isOutdated } from '../../../core/member/outdated.js';
import {
  activeSetAsideEntries,
  describeSetAsideEntry,
  outOfServiceEntries,
} from '../../../core/member/set-aside.js';
import type { Allocation } from '../../../core/spec/group-spec.js';
import type { CommitFindings } from '../findings.js';

interface SetAsideContext {
  readonly record: GroupRecord | undefined;
  readonly records: readonly InstanceRecord[];
  readonly declared: DeclaredConfig;
  /** The commit begins a rollout. */
  readonly rolls: boolean;
  /** The allocation after the commit. */
  readonly allocation: Allocation;
  readonly now: Instant;
}

export interface ProtectedAndStandbyFindings extends CommitFindings {
  /** Outdated members that the rollout skips, because they are in standby. */
  readonly skipped: number;
}

/** Plan lines for the members that the commit would replace or remove, and that a user has protected or put in standby. */
export const explainProtectedAndStandby = ({
  record,
  records,
  declared,
  rolls,
  allocation,
  now,
}: SetAsideContext): ProtectedAndStandbyFindings => {
  if (record?.watch !== 'watched' || record.aside === undefined) return { says: [], skipped: 0 };
  const protections = activeSetAsideEntries(record.aside, 'protected', now);
  const standbys = outOfServiceEntries(record.aside, now);
  const members = records.filter(isLiveMember);
  const isRolled = (member: InstanceRecord) => rolls && isOutdated(member, declared);
  const guarded = members.filter(({ id }) => protections.has(id) && !standbys.has(id)).length;
  const isSurplus = ({ logicalId }: InstanceRecord) =>
    allocation.kind === 'size'
      ? guarded > allocation.size
      : !allocation.logicalIds.some((id) => id === logicalId);
  const says = members.flatMap((member) => {
    const [standby, protection] = [standbys.get(member.id), protections.get(member.id)];
    if (standby !== undefined)
      return isRolled(member)
        ? [`${member.id} is ${describeSetAsideEntry(standby)}: the rollout skips it`]
        : [];
    if (protection === undefined) return [];
    const is = `${member.id} is ${describeSetAsideEntry(protection)}`;
    if (isSurplus(member)) return [`${is}: it is not terminated before then`];
    return isRolled(member) ? [`${is}: the rollout cannot finish before then`] : [];
  });
  return { says, skipped: members.filter((member) => standbys.has(member.id) && isRolled(member)).length };
};
