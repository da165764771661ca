import { toCamelCaseObject } from '../camel.js';
import type { Command } from '../command.js';
import { confirmByName } from '../confirm.js';
import { readBaseRevisionParam, restartIfGroupChanged } from '../plan-again.js';

export const flavorRetireCommand: Command = {
  name: 'retire',
  summary: 'remove an old member from the cluster that a group has joined',
  words: [
    { name: 'GROUP', help: 'the group that has joined the cluster' },
    { name: 'ADDRESS', help: 'the old member, as Join names it' },
  ],
  flags: [{ flags: '--confirm <group>', help: 'the name of the group, to skip the confirmation prompt' }],
  examples: ['holdfast flavor retire kv 10.0.1.5'],
  run: restartIfGroupChanged(async (context, given) => {
    const [group, address] = [given.word(0), given.word(1)];
    const target = await context.targetToChange();
    const confirmed = given.text('confirm');
    const planned = confirmed === undefined && (await readBaseRevisionParam(target, group));
    await confirmByName(
      context,
      group,
      confirmed,
      `on ${target.name}, ${address} will leave the cluster; its clients have to use other members`,
    );
    const done = await target.call('Flavor.Retire', {
      ID: group,
      Address: address,
      Confirm: group,
      ...planned,
    });
    return {
      text: `${done.Address} has left the cluster of ${done.ID}. Its machine can be turned off.`,
      json: toCamelCaseObject(done),
    };
  }),
};
