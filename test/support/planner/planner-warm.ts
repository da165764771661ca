import { orderId } from '../../../lib/core/base/ids.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { InstanceRecord } from '../../../lib/core/member/instance.js';
import { applyMemberEvent } from '../../../lib/core/member/transition.js';
import type { PlanAction } from '../../../lib/core/plan.js';
import { isRolloutRunning } from '../../../lib/core/rollout.js';
import type { plannerMachines } from './planner-machines.js';

type Machines = ReturnType<typeof plannerMachines>;

/** The records once a warm member was started or stopped; the same when an action does neither. */
export const warmAfter = (
  records: readonly InstanceRecord[],
  action: PlanAction,
  machines: Machines,
  group: Pick<GroupRecord, 'rollout'>,
  now: number,
): readonly InstanceRecord[] => {
  if (action.kind === 'start') {
    machines.draw(action.instance, now);
    return started(records, group, action, now);
  }
  if (action.kind !== 'stop') return records;
  machines.stop(action.instance);
  return records.map((record) =>
    record.id === action.instance
      ? { ...applyMemberEvent(record, { kind: 'warm-ready' }, now), state: 'stopped' }
      : record,
  );
};

const started = (
  records: readonly InstanceRecord[],
  { rollout }: Pick<GroupRecord, 'rollout'>,
  { instance, steady, reason }: Extract<PlanAction, { kind: 'start' }>,
  at: number,
): readonly InstanceRecord[] => {
  const proving = isRolloutRunning(rollout) && !steady ? { rollout: rollout.id } : {};
  const order = {
    kind: 'start',
    id: orderId(`start-${instance}`),
    instance,
    ...proving,
    at,
    reason,
  } as const;
  return records.map((record) =>
    record.id === instance ? applyMemberEvent(record, { kind: 'warm-started', order }, at) : record,
  );
};
