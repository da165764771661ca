import { isTransientError } from '../../../core/base/errors.js';
import { addQuotaRefusal, type VcpuQuota } from '../../../core/group/quota-refusal.js';
import type { LaunchOrder } from '../../../core/order.js';
import type { PassState } from '../pass-state.js';

/**
 * Records for all groups that EC2 has refused a launch because of this vCPU quota. Launches of stand-ins (extra instances beside
 * unhealthy members) and of warm instances are not recorded. If the write is lost to a concurrent one or an error, the next refusal
 * repeats it.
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
