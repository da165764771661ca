import type { EventView } from '../app/api-types.js';
import { CommandFailure } from './failure.js';
import type { ControlPlaneClient } from './target/target.js';

const PASSING: ReadonlySet<string> = new Set(['Unanswered', 'Throttled', 'Interrupted']);

/** A group's events after the given key, or its newest ones. A brief outage of the target gives an empty list. */
export async function readNewEvents(
  target: ControlPlaneClient,
  id: string,
  after: string | undefined,
): Promise<readonly EventView[]> {
  try {
    const { Events } = await target.call('Group.Events', {
      ID: id,
      ...(after === undefined ? {} : { After: after }),
    });
    return Events;
  } catch (error) {
    if (error instanceof CommandFailure && PASSING.has(error.code)) return [];
    throw error;
  }
}
