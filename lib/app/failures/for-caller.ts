import { HoldfastError } from '../../core/base/errors.js';
import type { Runtime } from '../runtime.js';

/**
 * Converts a command's error to the one that the API's caller gets. If a failed AWS call caused it, the message names the API
 * action and includes AWS's error text.
 */
export const errorForCaller = ({ failures }: Pick<Runtime, 'failures'>, error: unknown): unknown => {
  const call = failures.callOf(error);
  if (call === undefined) return error;
  if (!(error instanceof HoldfastError))
    return new HoldfastError('Internal', `${call.action} is ${call.kind}: ${call.message}`);
  const isExplained = call.kind === 'refused' || error.message.includes(call.action);
  return isExplained ? error : new HoldfastError(error.name, `${error.message} (${call.action})`);
};
