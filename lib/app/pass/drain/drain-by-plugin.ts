import { NotFoundError, RefusedError } from '../../../core/base/errors.js';
import type { DrainOrder } from '../../../core/order.js';
import type { PluginDrainTask } from '../../../ports/flavor.js';
import { isInconclusiveError } from '../../health/start-command.js';
import { hasTimeBeforeDeadline, type PassState } from '../pass-state.js';
import { failedDrainCallOf } from './refused-drain.js';

/** The time after which a plugin that does not answer has failed its drain, so that its outage blocks no termination. */
const MAX_PLUGIN_SILENCE_MS = 60_000;
/** The time that a reconcile pass must have left to call the plugin's drain: the call itself, and the work that follows it. */
const CALL_MS = 20_000;

/**
 * Calls a flavor plugin's drain once.
 * @returns the updated drain request while the drain continues, or else how it ended.
 */
export const drainByPlugin = async (
  state: PassState,
  order: DrainOrder,
  { flavor, instance }: PluginDrainTask,
): Promise<DrainOrder | { readonly how: string; readonly failed: boolean }> => {
  const { plugins, clock } = state.runtime;
  if (!hasTimeBeforeDeadline(state, CALL_MS)) return order;
  try {
    if (await plugins.drain(flavor, instance)) return { how: 'drained', failed: false };
    const { silentSince, ...answered } = order;
    return silentSince === undefined ? order : answered;
  } catch (error) {
    if (!isInconclusiveError(error) || failedDrainCallOf(state, error)) throw error;
    const now = clock.now();
    const { silentSince = now } = order;
    const isFinal = error instanceof RefusedError || error instanceof NotFoundError;
    if (isFinal || now - silentSince >= MAX_PLUGIN_SILENCE_MS)
      return { how: `its drain failed: ${error instanceof Error ? error.message : error}`, failed: true };
    return order.silentSince === undefined ? { ...order, silentSince } : order;
  }
};
