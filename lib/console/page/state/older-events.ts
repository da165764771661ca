import { signal } from '@preact/signals';
import { readWithProgress } from './act.js';
import { receivedState } from './store.js';
import { prependOlderEvents } from './world.js';

/** The groups whose events are fully loaded. */
export const groupsWithAllEvents = signal<ReadonlySet<string>>(new Set());
const isAsking = signal(false);

/** Loads the events before the oldest loaded one. */
export const loadOlderEvents = async (): Promise<void> => {
  const { eventsOf: group, events } = receivedState.peek();
  const before = events[0]?.key;
  if (group === undefined || before === undefined || isAsking.peek()) return;
  isAsking.value = true;
  const result = await readWithProgress({ kind: 'events', group, before });
  isAsking.value = false;
  if (result?.kind !== 'events') return;
  receivedState.value = prependOlderEvents(receivedState.peek(), group, result.events);
  if (result.all) groupsWithAllEvents.value = new Set([...groupsWithAllEvents.peek(), group]);
};
