import type { GroupView } from '../../app/api-types.js';
import type { Command, CommandArguments, ShellSessionTask } from '../command.js';
import { CommandFailure, usageError } from '../failure.js';
import { parsePortOption } from '../options/port-option.js';

export const shellCommand: Command = {
  name: 'shell',
  summary:
    'open a shell, run a command or forward a port on an instance of a group, by Session Manager or on a local real node',
  words: [
    { name: 'ID', help: 'the group' },
    {
      name: 'INSTANCE',
      help: 'an instance ID or a logical ID; by default the leader, or a healthy one',
      optional: true,
    },
    {
      name: 'COMMAND',
      help: 'after --: a program and its arguments. It has no input, and its exit code is returned',
      optional: true,
      several: true,
    },
  ],
  flags: [{ flags: '--port <port[:local]>', help: "forward the instance's port to 127.0.0.1 until stopped" }],
  examples: [
    'holdfast --stack Swarm shell swarm-managers',
    'holdfast --stack Ci shell jenkins -- sudo journalctl -u jenkins -n 50',
    'holdfast --stack Ci shell jenkins --port 8080:18080',
  ],
  run: async (context, given) => {
    const { choice, world, io } = context;
    if (context.json) throw usageError('a shell has no JSON: leave out --json');
    const { id, named, task } = requestOf(given);
    if (task.kind === 'shell' && !io.interactive && choice.kind === 'stack')
      throw usageError(`a shell needs a terminal; to run a command, write holdfast shell ${id} -- COMMAND`);
    const { openSession } = world;
    if (openSession === undefined) throw new CommandFailure('Missing', 'this build opens no shells');
    const target = await context.target();
    const group = await target.call('Group.DescribeGroup', { ID: id });
    const instance = instanceOf(group, named);
    const where =
      choice.kind === 'stack'
        ? {
            ...(choice.profile && { profile: choice.profile }),
            ...(choice.region && { region: choice.region }),
          }
        : { pid: (await target.cloud('Cloud.Node', { ID: instance })).Pid };
    if (!context.quiet) io.stderr.write(`${task.kind} on ${instance}\n`);
    return { text: '', exitCode: await openSession(instance, where, task, io.signal) };
  },
};

const requestOf = ({ words, afterDashes: command, text }: CommandArguments) => {
  const [id, named, extra] = words.slice(0, words.length - (command?.length ?? 0));
  if (id === undefined) throw usageError('name the group before --');
  if (extra !== undefined) throw usageError(`"${extra}" is one argument too many: put -- before a command`);
  return { id, named, task: taskOf(command, text('port')) };
};

const taskOf = (command: readonly string[] | undefined, ports: string | undefined): ShellSessionTask => {
  if (command === undefined) return ports === undefined ? { kind: 'shell' } : forwardingOf(ports);
  if (ports !== undefined)
    throw usageError('a session forwards a port or runs a command: leave out --port or the command');
  if (command.length === 0) throw usageError('no command follows --');
  return { kind: 'command', command };
};

const forwardingOf = (ports: string): ShellSessionTask => {
  const [port = '', local = port, extra] = ports.split(':');
  if (extra !== undefined)
    throw usageError(`--port is "${ports}"; give PORT or PORT:LOCAL, such as 5432:15432`);
  return { kind: 'port', port: parsePortOption(port), localPort: parsePortOption(local) };
};

/** Returns the named instance, or else the leader, a healthy instance or any running one, in that order. */
const instanceOf = ({ ID, Instances }: GroupView, named: string | undefined): string => {
  const running = Instances.filter(({ State }) => State === 'running');
  const chosen =
    named === undefined
      ? (running.find(({ Leader }) => Leader) ??
        running.find(({ Health }) => Health === 'healthy') ??
        running[0])
      : running.find((instance) => instance.ID === named);
  if (chosen !== undefined) return chosen.ID;
  const known = running.map((it) => (it.LogicalID ? `${it.ID} (${it.LogicalID})` : it.ID)).join(', ');
  throw new CommandFailure(
    'NotFound',
    named === undefined
      ? `no instance of group "${ID}" is running`
      : `"${named}" is not a running instance of group "${ID}"; running: ${known || 'none'}`,
  );
};
