import { isTransientError } from '../../../core/base/errors.js';
import { addQuotaRefusal, type VcpuQuota } from '../../../core/group/quota-refusal.js';
import type { LaunchOrder } from '../../../core/order.js';
import type { PassState } from '../pass-state.js';

/**
 * Records for all groups that EC2 has refused an order for this quota, unless the order is for stand-ins or warm instances. The
 * next refusal restores an entry that is lost to a concurrent write or to an error.
 */
export const recordFleetQuotaRefusal = async (
  state: PassState,
  { standIn, warm }: Pick<LaunchOrder, 'standIn' | 'warm'>,
  quota: VcpuQuota,
): Promise<void> => {
  if (standIn || warm || state.revision.pins.capabilities !== undefined) return;
  const { store, clock } = state.runtime;
  try {
    const { quotaRefusals = [] } = await store.fleet();
    state.quotaRefusals = addQuotaRefusal(quotaRefusals, state.group.id, quota, clock.now());
    await store.putQuotaRefusals(state.quotaRefusals);
  } catch (failure) {
    if (!isTransientError(failure)) throw failure;
  }
};
