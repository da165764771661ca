import type { GroupId } from '../core/base/ids.js';
import type { Runtime } from './runtime.js';

/**
 * Requests a reconcile pass after a user's command. A lost message is harmless, because the command's write has marked the group as
 * due, which the periodic sweep notices.
 */
export const requestReconcilePass = async (
  runtime: Pick<Runtime, 'wakes' | 'log'>,
  group: GroupId,
): Promise<void> => {
  try {
    await runtime.wakes.send({ group });
  } catch (error) {
    runtime.log.warn('a wake was not queued; the sweep will see the mark', {
      group,
      error: error instanceof Error ? error.name : String(error),
    });
  }
};
