import { toCamelCaseJson } from '../camel.js';
import type { Command } from '../command.js';
import { usageError } from '../failure.js';

export const groupInspectCommand: Command = {
  name: 'inspect',
  summary: 'print the committed spec of a group, like kubectl get -o yaml',
  words: [{ name: 'ID', help: 'the group' }],
  flags: [{ flags: '--revision <number>', help: 'print an earlier revision' }],
  examples: ['holdfast group inspect web', 'holdfast group inspect web > web.json'],
  run: async (context, given) => {
    const revision = given.text('revision');
    if (revision !== undefined && !/^[1-9]\d{0,8}$/.test(revision))
      throw usageError(`"${revision}" is not a revision; give a number from holdfast group history`);
    const target = await context.target();
    const inspected = await target.call('Group.Inspect', {
      ID: given.word(0),
      ...(revision && { Revision: Number(revision) }),
    });
    return { text: JSON.stringify(inspected.Spec, undefined, 2), json: toCamelCaseJson(inspected) };
  },
};
