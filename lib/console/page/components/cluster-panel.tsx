import { plural } from '../../../core/text/plural.js';
import { type ClusterView, ELECTION_STATE, type GroupDetail } from '../../protocol.js';
import { type ClusterPanelMember, leaderRoleText, listedMembers } from '../format/cluster.js';
import { groupStatusBadge, type StatusBadge } from '../format/group-status.js';
import { timeAgoText } from '../format/time.js';
import { controlPlaneTime } from '../state/store.js';
import { Glyph } from './glyph.js';
import { StatusLabel } from './status.js';
import { ScrollableTable } from './table-scroll.js';

const QUORUMS = {
  kept: { sign: 'check', tone: 'good', word: 'quorum kept' },
  lost: { sign: 'cross', tone: 'bad', word: 'quorum lost' },
  unknown: { sign: 'question', tone: 'doubt', word: 'quorum unknown' },
} as const;

const BY_LEADER = { kept: 'primary confirmed', lost: 'no primary', unknown: 'primary unknown' } as const;

/** Returns the label of a cluster's quorum. It follows the group's state, which also knows of elections and of stopped servers. */
const quorumBadge = (cluster: ClusterView, state: GroupDetail['state']): StatusBadge => {
  if (state.name === ELECTION_STATE) return groupStatusBadge({ state });
  const quorum = state.outage === 'cluster down' ? 'lost' : cluster.quorum;
  return { ...QUORUMS[quorum], ...(cluster.kind === 'leader' && { word: BY_LEADER[quorum] }) };
};

/** The cluster's own member list: roles, votes and leader. */
export const ClusterPanel = ({ group: { cluster, state } }: { readonly group: GroupDetail }) => {
  if (cluster === undefined) return null;
  return (
    <section class="block" aria-label="Cluster">
      <h2>
        Cluster <span class="soft">checked {timeAgoText(cluster.askedAt, controlPlaneTime.value)}</span>
      </h2>
      <p>
        <StatusLabel {...quorumBadge(cluster, state)} />
        {cluster.reason === undefined ? null : <span class="soft">: {cluster.reason}</span>}
      </p>
      {cluster.members.length === 0 ? null : <Members cluster={cluster} />}
    </section>
  );
};

const Members = ({ cluster: { members, kind } }: { readonly cluster: ClusterView }) => {
  const { listed, others } = listedMembers(members, kind !== undefined);
  const hasVotes = kind !== 'leader';
  const hasAddresses = listed.some(({ address }) => address !== undefined);
  return (
    <>
      <ScrollableTable label="Members">
        <thead>
          <tr>
            <th scope="col">Member</th>
            <th scope="col">Role</th>
            {hasVotes ? <th scope="col">Votes</th> : null}
            <th scope="col">Reachable</th>
            {hasAddresses ? <th scope="col">Address</th> : null}
          </tr>
        </thead>
        <tbody>
          {listed.map((member) => (
            <tr key={`${member.name} ${member.instance ?? ''}`}>
              <td class="code">{member.instance ?? member.name}</td>
              <td>
                <Role member={member} />
              </td>
              {hasVotes ? <td>{member.votes ? 'yes' : 'no'}</td> : null}
              <td>
                {member.reachable ? (
                  <StatusLabel sign="check" tone="good" word="yes" />
                ) : (
                  <StatusLabel sign="cross" tone="bad" word="no" />
                )}
              </td>
              {hasAddresses ? <td class="code">{member.address}</td> : null}
            </tr>
          ))}
        </tbody>
      </ScrollableTable>
      {others === 0 ? null : <p class="soft">and {plural(others, 'non-voting member')}, all reachable</p>}
    </>
  );
};

const Role = ({ member: { role, leader } }: { readonly member: ClusterPanelMember }) =>
  leader ? (
    <span class="leader">
      <Glyph sign="star" /> {leaderRoleText(role)}
    </span>
  ) : (
    <span>{role}</span>
  );
