import type { Instant } from '../base/ids.js';
import { type ClockOrInstant, hasReached } from '../base/plan-clock.js';
import type { VolumeRecord } from '../volumes/volume.js';
import type { ClusterView } from './cluster.js';
import type { QuorumHistory } from './quorum-history.js';

/**
 * How a member that waits with stale data starts: as `stale` beside a member with newer data, and as `last` if no declared member
 * has any.
 */
export type StaleStartMode = 'stale' | 'last';

/** Current members have this long to elect among themselves. Some software needs the votes of stale members too. */
const ELECTION_ALONE_MS = 300_000;

/** Returns when members with stale data start without a leader; `undefined` until a current member reports that there is none. */
export const staleMembersStartAt = ({ elector }: QuorumHistory = {}): Instant | undefined =>
  elector && elector.since + ELECTION_ALONE_MS;

/**
 * Returns how and why members with stale data may start now; `undefined` if they must wait. `newest` has the declared volumes with
 * the newest data.
 */
export const decideStaleMemberStart = (
  view: ClusterView | undefined,
  history: QuorumHistory | undefined,
  newest: readonly VolumeRecord[],
  now: ClockOrInstant,
): { readonly as: StaleStartMode; readonly why: string } | undefined => {
  if (view?.kind === 'read') return { as: 'stale', why: 'a leader is confirmed' };
  if (newest.length === 0) return { as: 'last', why: 'no declared member has newer data on record' };
  const at = view?.kind === 'lost' ? staleMembersStartAt(history) : undefined;
  if (at === undefined || !hasReached(now, at)) return undefined;
  const why = `${history?.elector?.instance} has current data, and has reported no leader for five minutes`;
  return { as: 'stale', why };
};
