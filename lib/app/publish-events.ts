import type { Actor } from '../core/access/actor.js';
import type { GroupEvent } from '../core/group/group-event.js';
import type { AuditLog } from '../ports/outbox.js';
import type { Runtime } from './runtime.js';

/**
 * Stores events before publishing them, so that a subscriber finds each on record. Events caused by a request name its caller.
 * @returns the events that the bus did not accept.
 */
export const publishEvents = async (
  {
    store,
    bus,
    by,
    audit,
  }: {
    readonly store: Pick<Runtime['store'], 'putEvents'>;
    readonly bus: Runtime['bus'];
    readonly by?: Actor;
    readonly audit?: AuditLog;
  },
  happened: readonly GroupEvent[],
): Promise<readonly GroupEvent[]> => {
  if (happened.length === 0) return [];
  const events = by === undefined ? happened : happened.map((event) => ({ ...event, by }));
  // Hook tokens are not stored: permission to read events must not allow answering a hook.
  await store.putEvents(events.map(({ asks: _, ...event }) => event));
  const terminations = events.filter(({ event }) => event === 'instance.destroyed');
  if (terminations.length > 0) await audit?.keep('terminations', { events: terminations });
  return bus.publish(events);
};
