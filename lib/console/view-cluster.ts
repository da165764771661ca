import type { GroupView } from '../app/api-types.js';
import type { ClusterMemberView, ClusterReport } from '../app/views/cluster-report.js';
import { parseIsoInstant } from './instant-of.js';
import type { BackupView, ClusterView } from './protocol.js';

/** A member's role in the words of its kind of cluster. The API says `voter` and `learner` for all kinds. */
export const clusterRoleLabel = (
  { ByLeader, Sharded }: ClusterReport,
  { Role, Leader }: ClusterMemberView,
): string => {
  if (ByLeader) return Leader ? 'primary' : 'replica';
  return Sharded ? 'member' : Role;
};

export const toClusterView = (report: ClusterReport, askedAt: number): ClusterView => ({
  quorum: report.Quorum,
  ...(report.ByLeader && { kind: 'leader' }),
  ...(report.Sharded && { kind: 'shards' }),
  ...(report.Reason === undefined ? {} : { reason: report.Reason }),
  askedAt,
  members: report.Members.map((member) => ({
    name: member.Name,
    ...(member.Instance === undefined ? {} : { instance: member.Instance }),
    ...(member.Address === undefined ? {} : { address: member.Address }),
    role: clusterRoleLabel(report, member),
    votes: member.Votes,
    reachable: member.Reachable,
    leader: member.Leader,
  })),
});

export const toBackupView = ({
  Newest,
  Due,
  Running,
  Failed,
  Late,
}: NonNullable<GroupView['Backup']>): BackupView => ({
  ...(Newest && {
    newest: {
      at: parseIsoInstant(Newest.At),
      url: Newest.URL,
      bytes: Newest.Bytes,
      ...(Newest.From && { from: parseIsoInstant(Newest.From) }),
      ...(Newest.GapFrom && { gapFrom: parseIsoInstant(Newest.GapFrom) }),
    },
  }),
  due: parseIsoInstant(Due),
  ...(Running && { runningOn: Running.Instance }),
  ...(Failed && { failed: { times: Failed.Times, reason: Failed.Reason } }),
  ...(Late && { late: true }),
});
