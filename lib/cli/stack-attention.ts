import type { EvacuationView } from '../app/api-types.js';
import type { AttentionItem } from '../app/views/attention.js';
import { Failure } from './failure.js';
import type { Target } from './target/target.js';

/** The active evacuations of one stack. */
export async function evacuationsOf(target: Target): Promise<readonly EvacuationView[]> {
  try {
    return (await target.call('Group.Evacuations', {})).Evacuations;
  } catch (error) {
    // The first release has no evacuations.
    if (error instanceof Failure && error.code === 'MethodNotFound') return [];
    throw error;
  }
}

/** The item that `holdfast status` and the console list for a stack that does not respond. */
export const unreachableItem = ({ message }: Failure): AttentionItem => ({
  Level: 'blocked',
  Name: 'unreachable',
  Cause: message,
  Next: [{ Command: 'holdfast doctor', Does: 'checks the stack and your access to it' }],
});
