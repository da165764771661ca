import type { InstanceId } from '../../../lib/core/base/ids.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { MaintenanceWindowState } from '../../../lib/core/group/observation.js';
import type { InstanceRecord } from '../../../lib/core/member/instance.js';
import type { Plan } from '../../../lib/core/plan.js';
import { isRolloutRunning } from '../../../lib/core/rollout.js';

/** Numbers that a story states by hand: what must hold after every step. */
export interface Limits {
  /** Instances that may exist when a launch is added. */
  readonly atMost: number;
  /** Healthy ones that an end of a healthy one must leave. */
  readonly atLeast: number;
}

export const endingOf = ({ orders }: Pick<GroupRecord, 'orders'>): ReadonlySet<InstanceId> =>
  new Set(orders.flatMap((order) => ('instance' in order ? [order.instance] : [])));

/** What is wrong with ending these; `undefined` when nothing is. */
export const wrongEnd = (
  records: readonly InstanceRecord[],
  leaving: ReadonlySet<InstanceId>,
  ended: ReadonlySet<InstanceId>,
  { atLeast }: Limits,
): string | undefined => {
  const healthy = records.filter(
    (record) =>
      record.health === 'healthy' &&
      record.state === 'running' &&
      record.absentSince === undefined &&
      record.goneAt === undefined &&
      !leaving.has(record.id),
  );
  const costly = healthy.filter((record) => ended.has(record.id) && record.leavingBy === undefined);
  const left = healthy.filter((record) => !ended.has(record.id)).length;
  if (costly.length > 0 && left < atLeast) return `only ${left} healthy ones would be left`;
  const isShown = (id: InstanceId) =>
    records.some(
      (record) => record.id === id && record.goneAt === undefined && record.absentSince === undefined,
    );
  const unshown = [...ended].find((id) => !isShown(id));
  return unshown === undefined ? undefined : `${unshown} is ended although nothing shows it`;
};

export const acts = ({ actions, volumes = [] }: Plan): boolean => actions.length + volumes.length > 0;

/** What no plan may do, whatever the story; `undefined` when it does nothing of that. */
export const wrongPlan = (
  plan: Plan,
  { freeze }: Pick<GroupRecord, 'freeze'>,
  window: MaintenanceWindowState | undefined,
  now: number,
): string | undefined => {
  if (!acts(plan) && plan.lookAgainAt <= now) return 'it would look again at once, for ever';
  const frozen = freeze !== undefined && now < (freeze.until ?? Number.POSITIVE_INFINITY);
  if (frozen && plan.actions.length > 0) return 'it acts while frozen';
  const rolls = plan.actions.some(
    (action) => action.kind === 'destroy' && action.context === 'rolling_update',
  );
  const held = window?.open === false || !isRolloutRunning(plan.rollout);
  return rolls && held ? 'it rolls though it is held' : undefined;
};
