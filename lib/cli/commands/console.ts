import type { Command } from '../command.js';
import { CommandFailure } from '../failure.js';
import { parsePortOption } from '../options/port-option.js';

/** The console's default port. It differs from the local cloud's, so that both can run. */
const PORT = '4581';

export const consoleCommand: Command = {
  name: 'console',
  summary: 'serve the console of a stack on 127.0.0.1, with your credentials, until stopped',
  flags: [
    { flags: '--port <port>', help: 'where it listens on 127.0.0.1', fallback: PORT },
    { flags: '--read-only', help: 'disable all changes from the console' },
  ],
  examples: [
    'holdfast console --stack holdfast',
    'holdfast console --stack holdfast --read-only',
    'holdfast console --stack prod-eu,prod-us --region eu-west-1,us-east-1',
  ],
  run: async (context, given) => {
    const { io, world, choice } = context;
    const port = parsePortOption(given.text('port') ?? PORT);
    if (world.runConsole === undefined) throw new CommandFailure('Missing', 'this build has no console');
    const target = await context.target();
    // Fails here, in the terminal, when the control plane cannot be reached.
    await target.call('Group.List', {});
    const readOnly = given.flag('readOnly')
      ? 'the console was started with --read-only'
      : await target.whyReadOnly();
    const exitCode = await world.runConsole({
      target,
      where: choice.kind === 'stack' ? 'aws' : 'local',
      stack: choice.kind === 'stack' ? context.stacks.join(', ') : 'local',
      selection: { choices: context.choices, stacks: context.stacks, io },
      port,
      ...(readOnly === undefined ? {} : { readOnly }),
      io,
      onServing: (url) =>
        context.emit({ text: `console at ${url} for ${target.name}`, json: { url, target: target.name } }),
    });
    return { text: '', exitCode };
  },
};
