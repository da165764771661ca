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

/**
 * How long members with up-to-date data may try to elect a leader before members with stale data are started too. Some software
 * needs the stale members' votes.
 */
const ELECTION_ALONE_MS = 300_000;

/**
 * Returns when members with stale data may start although there is no leader; `undefined` until a member with up-to-date data
 * reports that it sees no leader.
 */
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
