import { groupEvent } from '../../../core/group/group-event.js';
import { markVerifiedMembersHealthy } from '../../../core/rollout/prove.js';
import type { MetricDatum } from '../../../ports/outbox.js';
import { publishEvents } from '../../publish-events.js';
import { type PassState, runningRolloutOf, saveMemberRecords } from '../pass-state.js';

/** Records the new instances that have passed the rollout's health checks. */
export const recordVerifiedInstances = async (state: PassState): Promise<void> => {
  const rollout = runningRolloutOf(state);
  if (rollout === undefined) return;
  const now = state.runtime.clock.now();
  const proved = markVerifiedMembersHealthy(state.records, rollout, state.revision.spec.updating, now);
  state.records = proved.records;
  if (proved.changed.length === 0) return;
  if (proved.boot !== undefined) state.group = { ...state.group, rollout: { ...rollout, boot: proved.boot } };
  await saveMemberRecords(state, proved.changed);
  // Only newly healthy instances get an event. One that an earlier reconcile pass found healthy has had its event already.
  const fresh = proved.changed.flatMap(({ id, healthReason }) => {
    const took = proved.times.get(id);
    return took === undefined ? [] : [{ id, healthReason, seconds: Math.round(took / 1000) }];
  });
  if (fresh.length === 0) return;
  await publishEvents(
    state.runtime,
    fresh.map(({ id, healthReason, seconds }) =>
      groupEvent(now, 'instance.healthy', state.group.id, `${healthReason}, ${seconds} s after its launch`, {
        instance: id,
      }),
    ),
  );
  const metrics = fresh.map(
    ({ seconds }): MetricDatum => ({ name: 'TimeToHealthySeconds', value: seconds, unit: 'Seconds' }),
  );
  state.runtime.metrics.publish(metrics, now);
};
