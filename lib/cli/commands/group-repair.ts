import type { Command } from '../command.js';
import { validateDurationOption } from '../options/duration-option.js';
import { utcTimeText } from '../render/time.js';
import { commandResultWithWarnings } from '../render/with-warnings.js';

export const groupRepairCommand: Command = {
  name: 'repair',
  summary: 'override the open circuit breaker of a group, so that automatic repair continues',
  words: [{ name: 'ID', help: 'the group' }],
  flags: [{ flags: '--override-breaker <duration>', help: 'for how long, such as 30m', required: true }],
  examples: ['holdfast group repair web --override-breaker 30m'],
  run: async (context, given) => {
    const duration = validateDurationOption(given.text('overrideBreaker') ?? '');
    const target = await context.targetToChange();
    const { ID, Until, Warnings } = await target.call('Group.OverrideBreaker', {
      ID: given.word(0),
      For: duration,
      RequestId: context.world.random.id(),
    });
    return commandResultWithWarnings(
      `Breaker of ${ID} overridden until ${utcTimeText(Until)} UTC`,
      { id: ID, until: Until },
      Warnings,
    );
  },
};
