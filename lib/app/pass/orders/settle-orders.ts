import { freezeInForce } from '../../../core/group/freeze.js';
import { isPresent } from '../../../core/member/instance.js';
import { type LaunchOrder, type Order, terminatesInstance } from '../../../core/order.js';
import { pollDrains } from '../drain/drain.js';
import { readCommands } from '../follow-commands.js';
import { type PassState, saveGroup } from '../pass-state.js';
import { orRetryLater } from '../unless-call-fails.js';
import { settleVolumes } from '../volumes/create-volumes.js';
import { preserveVolumes } from '../volumes/preserve-volumes.js';
import { type Issued, issueLaunches, lookForLaunched } from './launch.js';
import { destroyReturned } from './plugin-destroys.js';
import { startWarm } from './start-warm.js';
import { issueDestroys } from './terminate.js';
import { publishOrderEvents } from './write-orders.js';

const NOTHING: Issued = { anyOpen: false, throttled: false };

/**
 * Settles the orders that an earlier pass left open, as stored, whatever the current revision. Under a freeze nothing is sent:
 * instances that were already launched are found by client token.
 */
export const settleOrders = async (state: PassState): Promise<Issued> => {
  if (state.volumes !== undefined) await settleVolumes(state);
  await preserveVolumes(state);
  await destroyReturned(state);
  if (state.group.orders.length === 0) return NOTHING;
  await publishOrderEvents(state);
  await readCommands(state);
  await closeEnded(state);
  const launches = state.group.orders.filter((order): order is LaunchOrder => order.kind === 'launch');
  if (freezeInForce(state.group, state.runtime.clock.now())) {
    await lookForLaunched(state, launches);
    return { anyOpen: state.group.orders.length > 0, throttled: false };
  }
  await orRetryLater(state, startWarm(state));
  const issued = launches.length > 0 ? await issueLaunches(state, launches, false) : NOTHING;
  await pollDrains(state);
  await issueDestroys(
    state,
    state.group.orders.filter((order) => order.kind === 'destroy'),
  );
  return issued;
};

/** Closes the drain, destroy and start orders of instances that are gone, whoever terminated them. */
const closeEnded = async (state: PassState): Promise<void> => {
  const present = new Set(
    state.records.filter((record) => record.goneAt === undefined).map((record) => record.id),
  );
  const ending = new Set(state.records.filter((record) => !isPresent(record)).map((record) => record.id));
  const isOver = (order: Order): boolean =>
    (terminatesInstance(order) && !present.has(order.instance)) ||
    (order.kind === 'start' && (!present.has(order.instance) || ending.has(order.instance)));
  const orders = state.group.orders.filter((order) => !isOver(order));
  if (orders.length < state.group.orders.length) await saveGroup(state, { orders }, false);
};
