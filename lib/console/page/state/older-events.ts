import { signal } from '@preact/signals';
import { readVisibly } from './act.js';
import { world } from './store.js';
import { withOlder } from './world.js';

/** The groups whose events are fully loaded. */
export const allTold = signal<ReadonlySet<string>>(new Set());
const isAsking = signal(false);

/** Loads the events before the oldest loaded one. */
export const readOlder = async (): Promise<void> => {
  const { eventsOf: group, events } = world.peek();
  const before = events[0]?.key;
  if (group === undefined || before === undefined || isAsking.peek()) return;
  isAsking.value = true;
  const result = await readVisibly({ kind: 'events', group, before });
  isAsking.value = false;
  if (result?.kind !== 'events') return;
  world.value = withOlder(world.peek(), group, result.events);
  if (result.all) allTold.value = new Set([...allTold.peek(), group]);
};
