import { HoldfastError } from '../../core/base/errors.js';
import type { Runtime } from '../runtime.js';

/** The error of a command as its caller gets it. If a call to AWS has failed, the message names the action and has AWS's words. */
export const errorForCaller = ({ failures }: Pick<Runtime, 'failures'>, error: unknown): unknown => {
  const call = failures.callOf(error);
  if (call === undefined) return error;
  if (!(error instanceof HoldfastError))
    return new HoldfastError('Internal', `${call.action} is ${call.kind}: ${call.message}`);
  const isExplained = call.kind === 'refused' || error.message.includes(call.action);
  return isExplained ? error : new HoldfastError(error.name, `${error.message} (${call.action})`);
};
