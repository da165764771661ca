import type { GroupId } from '../core/base/ids.js';
import type { Runtime } from './runtime.js';

/** Requests a pass after a command. The command's write has marked the group, so the sweep covers for a lost message. */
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
