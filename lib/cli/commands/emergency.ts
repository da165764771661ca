import type { Command } from '../command.js';
import { timeText } from '../render/time.js';

export const emergency: Command = {
  name: 'emergency',
  summary: 'commit without signatures for an hour, as the role that may; every topic is told',
  flags: [{ flags: '--reason <text>', help: 'why; everybody reads it', required: true }],
  examples: ['holdfast --stack Shop emergency --reason "the site is down"'],
  run: async (context, given) => {
    const target = await context.targetToChange();
    const { Until } = await target.call('Group.DeclareEmergency', { Reason: given.text('reason') ?? '' });
    return {
      text: `Your commits need no signatures until ${timeText(Until)} UTC`,
      json: { until: Until },
    };
  },
};
