/**
 * The stored state of stand-ins: extra instances that run beside a member until that is removed
 * (docs/internals/protocol/stand-ins.md). A stand-in is not linked to a particular member, because one launch request creates many.
 */

import type { InstanceId } from '../base/ids.js';

/**
 * The kinds of stand-ins. `early`: the stand-in of a failed member whose repair does not wait for it. `probe`: an early one that
 * tests whether new instances work while the breaker is open. `usual`: any other stand-in of a member that is not terminated yet.
 */
export type StandInKind = 'early' | 'probe' | 'usual';

/**
 * Why an extra instance (a stand-in) is launched beside a member that may not be terminated yet. `repair`: with `LaunchFirst:
 * true`, the member's repair waits for that instance.
 */
export type StandInCause = 'failed' | 'repair' | 'halted' | 'unreached' | 'zone-failure';

export interface StandInRecordFields {
  /** The instance is an extra one, beyond the group's size. The mark is removed when the instance replaces a member. */
  readonly standIn?: StandInKind;
  /**
   * An extra instance (a stand-in) was launched for this member, when the desired size was `size`. A lower desired size shows that
   * the group is scaling in.
   */
  readonly hasStandIn?: { readonly cause: StandInCause; readonly size: number };
  /** The instance that has replaced this member in a relocation. This member is now surplus and will leave. */
  readonly movedTo?: InstanceId;
}

/**
 * Whether the instance is an extra one launched early beside a failed member, including one that tests launches while the circuit
 * breaker is open. Such launches have a separate back-off, so that their failures do not delay the replacement of missing members.
 */
export const isEarlyStandIn = ({ standIn }: Pick<StandInRecordFields, 'standIn'>): boolean =>
  standIn === 'early' || standIn === 'probe';

/** Whether the instance is an early stand-in that was never healthy. It has taken no work, so nothing on it is worth retaining. */
export const isUnusedStandIn = (member: StandInRecordFields & { readonly everHealthy: boolean }): boolean =>
  isEarlyStandIn(member) && !member.everHealthy;
