import type { ClusterView } from '../../protocol.js';

export type ClusterPanelMember = ClusterView['members'][number];

/** Lists voters and unreachable members, with the leader first, and only counts the others unless `listsAll`. */
export const listedMembers = (
  members: readonly ClusterPanelMember[],
  listsAll = false,
): { readonly listed: readonly ClusterPanelMember[]; readonly others: number } => {
  const listed = members
    .filter(({ votes, leader, reachable }) => listsAll || votes || leader || !reachable)
    .sort((a, b) => rank(a) - rank(b) || (a.name < b.name ? -1 : 1));
  return { listed, others: members.length - listed.length };
};

/** Returns the word for a cluster's leader: `primary` if that is its role, and otherwise `leader`. */
export const leaderLabel = (role: string | undefined): string => (role === 'primary' ? role : 'leader');

/** The leader's role, such as `manager, leader`. */
export const leaderRoleText = (role = 'member'): string =>
  role === leaderLabel(role) ? role : `${role}, leader`;

const rank = ({ leader, votes }: ClusterPanelMember): number => (leader ? 0 : votes ? 1 : 2);
