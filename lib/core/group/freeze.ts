import { type ClockOrInstant, hasReached } from '../base/plan-clock.js';
import type { Freeze, GroupRecord } from './group-record.js';

/** The freeze of a control plane that only observes: a fleet freeze dated at the start of the Unix epoch. */
export const OBSERVE_ONLY_FREEZE: Freeze = { reason: 'this control plane only observes', since: 1 };

export const isObserveOnly = ({ fleetFreeze }: Pick<Frozen, 'fleetFreeze'>): boolean =>
  fleetFreeze?.since === OBSERVE_ONLY_FREEZE.since;

type Frozen = Pick<GroupRecord, 'freeze' | 'fleetFreeze'>;

/** The freeze in force for this group: the fleet's, or its own. */
export const freezeInForce = (group: Frozen, now: ClockOrInstant): Freeze | undefined =>
  [group.fleetFreeze, group.freeze].find(
    (freeze) => freeze !== undefined && (freeze.until === undefined || !hasReached(now, freeze.until)),
  );
