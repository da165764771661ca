import type { GroupRecord } from '../group/group-record.js';
import { type InstanceRecord, isLiveMember } from '../member/instance.js';
import type { Problem } from '../problem/problem.js';
import type { Revision } from '../spec/group-spec.js';
import { configKeyForDiskSize } from '../volumes/disk-size-key.js';

interface Facts {
  readonly group: Pick<GroupRecord, 'backup'>;
  readonly revision: Pick<Revision, 'spec' | 'volumes'>;
  readonly records: readonly InstanceRecord[];
}

/** Returns the problem of a restore, recovery or backup that did not fit. Its files are deleted by then, so the disk need not be full. */
export const diskTooSmallProblem = ({ group, revision, records }: Facts): Problem | undefined => {
  const problem = (mount: string, why: string): Problem => {
    const volume = revision.volumes?.find((it) => it.mount === mount)?.name;
    const cause = {
      kind: 'disk-too-small',
      key: configKeyForDiskSize(revision.spec, volume),
      ...(volume && { resource: volume }),
    } as const;
    return { name: 'disk too small', why, cause };
  };
  const member = records.find((it) => isLiveMember(it) && it.diskFault?.hasFailedRestore);
  if (member?.diskFault !== undefined) {
    const { mount } = member.diskFault;
    return problem(
      mount,
      `a restore or recovery ran out of space at ${mount} on ${member.id}, and has to be repeated on a larger disk`,
    );
  }
  const { fullMount, instance } = group.backup?.failed ?? {};
  return fullMount === undefined
    ? undefined
    : problem(
        fullMount,
        `the last backup failed, because ${fullMount} on ${instance} is too small for a copy of the data`,
      );
};
