import type { Instant } from '../../core/base/ids.js';
import { freezeInForce, isObserveOnly } from '../../core/group/freeze.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import type { FreezeView } from '../views/api-views.js';
import { isoTimestamp } from './iso.js';

export const freezeView = (
  group: Pick<GroupRecord, 'freeze' | 'fleetFreeze'>,
  now: Instant,
): { readonly Freeze?: FreezeView } => {
  const freeze = freezeInForce(group, now);
  if (freeze === undefined) return {};
  return {
    Freeze: {
      Reason: freeze.reason,
      ...(freeze.until === undefined ? {} : { Until: isoTimestamp(freeze.until) }),
      Fleet: freeze === group.fleetFreeze,
      ...(isObserveOnly(group) ? { Observes: true } : {}),
    },
  };
};
