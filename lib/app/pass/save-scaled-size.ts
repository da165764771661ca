import { groupEvent } from '../../core/group/group-event.js';
import type { Plan } from '../../core/plan.js';
import { isSameScalingState } from '../../core/scaling/load-changed.js';
import { scaledEventText } from '../../core/scaling/size-changes.js';
import { publishEvents } from '../publish-events.js';
import { type PassState, saveGroupRecord } from './pass-state.js';

/**
 * Stores the size that the plan derived from the load, before any resulting order is written, and publishes a change of size.
 * @throws {ConflictError} when a user's command came in between.
 */
export const saveScaledSize = async (state: PassState, { scaled }: Plan): Promise<void> => {
  const { group, runtime } = state;
  const before = group.scaled;
  if (group.watch !== 'watched' || isSameScalingState(before, scaled)) return;
  await saveGroupRecord(state, { scaled }, true);
  if (scaled === undefined || before === undefined || before.size === scaled.size) return;
  const words = scaledEventText(before.size, scaled);
  const facts = { sizes: { from: before.size, to: scaled.size } };
  await publishEvents(runtime, [groupEvent(scaled.since, 'group.scaled', group.id, words, { facts })]);
};
