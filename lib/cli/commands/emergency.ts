import type { Command } from '../command.js';
import { utcTimeText } from '../render/time.js';

export const emergencyCommand: Command = {
  name: 'emergency',
  summary: 'let the emergency role commit without signatures for an hour; every topic is notified',
  flags: [
    { flags: '--reason <text>', help: 'the reason, which is included in the notification', required: true },
  ],
  examples: ['holdfast --stack Shop emergency --reason "the site is down"'],
  run: async (context, given) => {
    const target = await context.targetToChange();
    const { Until } = await target.call('Group.DeclareEmergency', { Reason: given.text('reason') ?? '' });
    return {
      text: `Your commits need no signatures until ${utcTimeText(Until)} UTC`,
      json: { until: Until },
    };
  },
};
