import type { Instant } from '../base/ids.js';
import { quorumOutageReason } from '../cluster/quorum-outage.js';
import type { GroupRecord } from '../group/group-record.js';
import type { GroupStatus } from '../group/group-status.js';
import type { MemberCounts } from '../member/member-counts.js';
import { truncatedListText } from '../text/first-of.js';

interface Facts extends Pick<GroupRecord, 'watch' | 'status'> {
  readonly declared: number;
  readonly counts: MemberCounts;
  readonly unobservedSince?: Instant | undefined;
}

/**
 * Returns whether the group's clients have lost service right now: no member is healthy, or the quorum is missing. This affects
 * neither the group's condition nor its alarms, which wait for a loss that lasts.
 */
export const serviceLossOf = (facts: Facts): { readonly isDown: boolean; readonly lacksQuorum: boolean } => {
  const { watch, status, counts, declared } = facts;
  const isKnown = watch === 'watched' && (facts.unobservedSince ?? status.unobserved) === undefined;
  if (!isKnown || declared === 0) return { isDown: false, lacksQuorum: false };
  const isFirstBoot = status.outage !== undefined && !status.outage.hasServed;
  return {
    isDown: counts.healthy === 0 && status.outage?.hasServed === true,
    lacksQuorum: !isFirstBoot && !status.leaderless && quorumOutageReason(facts) !== undefined,
  };
};

/**
 * Describes why the quorum is lost. The failed members are named first, because the cluster's own reason only gives a surviving
 * member's view.
 */
export const quorumLossText = ({ quorumLost, quorumCause: cause }: GroupStatus): string | undefined => {
  if (quorumLost === undefined) return undefined;
  const named = (instances: string) => truncatedListText(instances.split(' '), 5);
  return [
    cause?.kind === 'quorum-lost' && cause.instances && `no server answers on ${named(cause.instances)}`,
    cause?.kind === 'quorum-lost' && cause.unreached && `no answer from ${cause.unreached}`,
    cause?.kind === 'majority-stopped' && cause.instances && `stopped: ${named(cause.instances)}`,
    quorumLost,
  ]
    .filter(Boolean)
    .join('; ');
};
