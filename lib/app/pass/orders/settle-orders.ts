import { freezeInForce } from '../../../core/group/freeze.js';
import { isLiveMember } from '../../../core/member/instance.js';
import { type LaunchOrder, type LedgerOrder, terminatesInstance } from '../../../core/order.js';
import { advancePendingDrains } from '../drain/drain.js';
import { requireNoNewUserCommand } from '../follow-commands.js';
import { type PassState, saveGroupRecord } from '../pass-state.js';
import { retryLaterIfCallFails } from '../unless-call-fails.js';
import { resumePendingVolumeWork } from '../volumes/create-volumes.js';
import { disableDeleteOnTermination } from '../volumes/preserve-volumes.js';
import { type LaunchOrdersSendResult, recordInstancesFoundByToken, sendLaunchOrders } from './launch.js';
import { destroyReappearedInstances } from './plugin-destroys.js';
import { startWarmInstances } from './start-warm.js';
import { sendTerminationOrders } from './terminate.js';
import { publishOrderEvents } from './write-orders.js';

const NO_ORDERS_ISSUED: LaunchOrdersSendResult = { anyOpen: false, throttled: false };

/**
 * Continues the launches, drains and terminations that an earlier reconcile pass left pending, exactly as stored, whatever the
 * current revision. Under a freeze nothing is sent, but instances that were already launched are found by client token.
 */
export const resumePendingOrders = async (state: PassState): Promise<LaunchOrdersSendResult> => {
  if (state.volumes !== undefined) await resumePendingVolumeWork(state);
  await disableDeleteOnTermination(state);
  await destroyReappearedInstances(state);
  if (state.group.orders.length === 0) return NO_ORDERS_ISSUED;
  await publishOrderEvents(state);
  await requireNoNewUserCommand(state);
  await closeEnded(state);
  const launches = state.group.orders.filter((order): order is LaunchOrder => order.kind === 'launch');
  if (freezeInForce(state.group, state.runtime.clock.now())) {
    await recordInstancesFoundByToken(state, launches);
    return { anyOpen: state.group.orders.length > 0, throttled: false };
  }
  await retryLaterIfCallFails(state, startWarmInstances(state));
  const issued = launches.length > 0 ? await sendLaunchOrders(state, launches, false) : NO_ORDERS_ISSUED;
  await advancePendingDrains(state);
  await sendTerminationOrders(
    state,
    state.group.orders.filter((order) => order.kind === 'destroy'),
  );
  return issued;
};

/** Deletes the pending drain, termination and start requests of instances that are gone, whoever terminated them. */
const closeEnded = async (state: PassState): Promise<void> => {
  const present = new Set(
    state.records.filter((record) => record.goneAt === undefined).map((record) => record.id),
  );
  const ending = new Set(state.records.filter((record) => !isLiveMember(record)).map((record) => record.id));
  const isOver = (order: LedgerOrder): boolean =>
    (terminatesInstance(order) && !present.has(order.instance)) ||
    (order.kind === 'start' && (!present.has(order.instance) || ending.has(order.instance)));
  const orders = state.group.orders.filter((order) => !isOver(order));
  if (orders.length < state.group.orders.length) await saveGroupRecord(state, { orders }, false);
};
