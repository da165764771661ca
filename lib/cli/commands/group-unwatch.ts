import { toCamelCaseJson } from '../camel.js';
import type { Command, PositionalArgument } from '../command.js';
import { remainingVolumesLines } from './volume.js';

const ID: PositionalArgument = { name: 'ID', help: 'the group' };

export const groupUnwatchCommand: Command = {
  name: 'unwatch',
  aliases: ['free'],
  summary: 'stop watching (managing) a group; its instances stay as they are',
  words: [ID],
  examples: ['holdfast group unwatch web'],
  run: async (context, given) => {
    const target = await context.targetToChange();
    const { ID: id, Volumes } = await target.call('Group.Unwatch', {
      ID: given.word(0),
      RequestId: context.world.random.id(),
    });
    return {
      // When called by InfraKit's name `free`, the command prints InfraKit's message.
      text: [
        `${given.calledAs === 'free' ? 'Freed' : 'Unwatched'} ${id}`,
        ...remainingVolumesLines(Volumes, context),
      ].join('\n'),
      json: { id, ...(Volumes === undefined ? {} : { volumes: Volumes.map(toCamelCaseJson) }) },
    };
  },
};
