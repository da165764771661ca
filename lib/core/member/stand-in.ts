/** The record of stand-ins (docs/internals/protocol/stand-ins.md). No link ties one to its member, since one order launches many. */

import type { InstanceId } from '../base/ids.js';

/**
 * The kinds of stand-ins. `early`: the stand-in of a failed member whose repair does not wait for it. `probe`: an early one that
 * tests whether new instances work while the breaker is open. `usual`: any other stand-in of a member that is not terminated yet.
 */
export type StandInKind = 'early' | 'probe' | 'usual';

/** Why a member that no cause may terminate yet gets a stand-in. `repair`: with `LaunchFirst: true`, its repair waits for one. */
export type StandInCause = 'failed' | 'repair' | 'halted' | 'unreached' | 'zone-failure';

export interface StandInRecordFields {
  /** The instance runs beyond the size. It loses the mark when it takes over a place. */
  readonly standIn?: StandInKind;
  /** The member has a stand-in. A desired size below `size` shows that the group is scaling in. */
  readonly hasStandIn?: { readonly cause: StandInCause; readonly size: number };
  /** The member leaves as the spare of a move, and this instance has taken its place. */
  readonly movedTo?: InstanceId;
}

/**
 * Whether the instance is an early stand-in or a probe. The failures of such launches have their own back-off, so that they delay
 * no refill.
 */
export const isEarlyStandIn = ({ standIn }: Pick<StandInRecordFields, 'standIn'>): boolean =>
  standIn === 'early' || standIn === 'probe';

/** Whether the instance is an early stand-in that was never healthy. It has taken no work, so nothing on it is worth retaining. */
export const isUnusedStandIn = (member: StandInRecordFields & { readonly everHealthy: boolean }): boolean =>
  isEarlyStandIn(member) && !member.everHealthy;
