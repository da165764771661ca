import type { UnusableInstanceListError } from '../../core/base/errors.js';
import { failedIamActionField } from '../../core/base/failed-call.js';
import { applyLifecycleEvent } from '../../core/group/lifecycle.js';
import { MAX_READ_LAG_MS } from '../../core/member/instance.js';
import { dropAllMemberRecords } from './finish.js';
import { type PassState, publishPassEvent, saveGroupRecord } from './pass-state.js';

/**
 * Records that the group's instance plugin returned no usable listing, so that nothing could be planned. The group counts as
 * divergent until a listing succeeds. A pending unwatch still completes after five minutes, because it is the only way to give up a
 * group whose plugin is gone for good.
 */
export const markGroupNotObserved = async (
  state: PassState,
  { message, cause }: UnusableInstanceListError,
): Promise<void> => {
  const { status, watch } = state.group;
  const now = state.runtime.clock.now();
  const { unobserved = { since: now }, divergentSince = now, divergence } = status;
  if (watch === 'freeing' && now - unobserved.since >= MAX_READ_LAG_MS) {
    state.records = await state.runtime.store.instances(state.group.id);
    await dropAllMemberRecords(state);
    return saveGroupRecord(
      state,
      applyLifecycleEvent(state.group, { kind: 'unwatched', abandonsOrders: true }, now),
      true,
    );
  }
  if (status.unobserved?.reason === message) return;
  if (status.unobserved === undefined) await publishPassEvent(state, 'group.not-observed', message);
  const marked = {
    ...status,
    instancePlugin: state.revision.spec.instance.plugin,
    unobserved: { since: unobserved.since, reason: message, ...failedIamActionField(cause) },
    converged: false,
    divergence: Math.max(1, divergence),
    divergentSince,
    reasons: [message],
  };
  await saveGroupRecord(state, { status: marked }, false);
};
