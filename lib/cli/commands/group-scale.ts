import type { Command } from '../command.js';
import { usageError } from '../failure.js';
import { validateDurationOption } from '../options/duration-option.js';
import { hasPretendFlag, PRETEND_FLAGS } from '../options/pretend-option.js';
import { headlineWithPlanText, planAsJson } from '../render/plan.js';
import { confirmLargeGrowth, sendWithConfirmation } from '../send-confirmed.js';

export const groupScaleCommand: Command = {
  name: 'scale',
  summary: 'show the size of a group, or change it',
  words: [
    { name: 'ID', help: 'the group' },
    { name: 'N', help: 'how many instances the group should have', optional: true },
  ],
  flags: [
    {
      flags: '--for <duration>',
      help: 'how long a group that follows a load stays at N (default: 1h)',
    },
    ...PRETEND_FLAGS,
    {
      flags: '-y, --yes',
      help: 'skip confirmation, even if many instances are terminated or launched at once',
    },
  ],
  examples: [
    'holdfast group scale web',
    'holdfast group scale web 5',
    'holdfast group scale web 2 --pretend',
    'holdfast group scale workers 8 --for 2h',
  ],
  run: async (context, given) => {
    const id = given.word(0);
    const wanted = given.words[1];
    if (wanted === undefined) {
      if (hasPretendFlag(given))
        throw usageError(`--pretend needs the new size: holdfast group scale ${id} N --pretend`);
      const { Size } = await (await context.target()).call('Group.Size', { ID: id });
      return { text: atText(id, Size), json: { id, size: Size } };
    }
    if (!/^\d{1,6}$/.test(wanted)) {
      throw usageError(`"${wanted}" is not a number of instances; give a whole number, 0 or more`);
    }
    const size = Number(wanted);
    const duration = given.text('for');
    const lasting = duration === undefined ? undefined : validateDurationOption(duration);
    const target = await (hasPretendFlag(given) ? context.target() : context.targetToChange());
    const { Size: before } = await target.call('Group.Size', { ID: id });
    const request = { ID: id, Size: size, ...(lasting === undefined ? {} : { For: lasting }) };
    const committed = hasPretendFlag(given)
      ? await target.call('Group.SetSize', { ...request, Pretend: true })
      : await sendWithConfirmation(context, given.flag('yes'), (asking) =>
          confirmLargeGrowth(context, asking, (growing) =>
            target.call('Group.SetSize', { ...request, ...asking, ...growing }),
          ),
        );
    const change = hasPretendFlag(given) ? `; scaling to ${size} would involve:` : `, scale to ${size}`;
    return {
      text: headlineWithPlanText(`${atText(id, before)}${change}`, committed, context),
      json: { ...planAsJson(committed), size: before, scaleTo: size },
    };
  },
};

/** Formats a group's size, in InfraKit's words. */
const atText = (id: string, size: number): string => `Group ${id} at ${size} instances`;
