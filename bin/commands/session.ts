import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { constants } from 'node:os';
import type { OpenSession, ShellSessionTask } from '../../lib/cli/command.js';
import { CommandFailure } from '../../lib/cli/failure.js';
import { forwardNodePort, NODE_ENTRY_SCRIPT_PATH } from '../../lib/local/real/node-port.js';
import { readSession, sessionScript } from './session-command.js';

const NO_AWS_CLI = 'the AWS CLI is not installed: a shell needs it, and its Session Manager plugin';

/** Runs a session through the AWS CLI, which needs its Session Manager plugin, or in a real node's namespaces. */
export const openSession: OpenSession = async (instance, where, task, signal) => {
  if ('pid' in where) return onRealNode(where.pid, task, signal);
  const { profile, region } = where;
  const start = [
    ...['ssm', 'start-session', '--target', instance],
    ...(profile ? ['--profile', profile] : []),
    ...(region ? ['--region', region] : []),
  ];
  if (task.kind === 'command') return runInSession(start, task.command, signal);
  const forwarding =
    task.kind === 'port'
      ? sessionDocument('AWS-StartPortForwardingSession', {
          portNumber: [String(task.port)],
          localPortNumber: [String(task.localPort)],
        })
      : [];
  return (await handOver(spawn('aws', [...start, ...forwarding], { stdio: 'inherit' }), NO_AWS_CLI)) ? 1 : 0;
};

/** The documents and their parameters are those of the Systems Manager User Guide, "Start a session". */
const sessionDocument = (name: string, parameters: Readonly<Record<string, readonly string[]>>) => [
  ...['--document-name', name],
  ...['--parameters', JSON.stringify(parameters)],
];

const runInSession = async (start: readonly string[], command: readonly string[], signal: AbortSignal) => {
  const mark = `holdfast-${randomBytes(6).toString('hex')}`;
  const document = sessionDocument('AWS-StartInteractiveCommand', {
    command: [sessionScript(command, mark)],
  });
  // The plugin ends the session at the end of its input, so the pipe stays open. It passes Ctrl-C on to the command.
  const child = spawn('aws', [...start, ...document], { stdio: ['pipe', 'pipe', 'inherit'] });
  const [exitCode] = await Promise.all([readSession(child.stdout, mark, process), ended(child, NO_AWS_CLI)]);
  if (exitCode !== undefined) return exitCode;
  if (signal.aborted) return 130;
  throw new CommandFailure(
    'Unanswered',
    "the session ended without the command's exit code; its output may be incomplete",
  );
};

const onRealNode = async (pid: number, task: ShellSessionTask, signal: AbortSignal): Promise<number> => {
  if (process.getuid?.() !== 0)
    throw new CommandFailure(
      'Refused',
      'a shell on a real node needs root: use sudo --preserve-env=HOLDFAST_URL',
    );
  if (task.kind === 'port') {
    await forwardNodePort(
      pid,
      task,
      (line) =>
        process.stderr.write(`${line}
`),
      signal,
    );
    return 0;
  }
  const environment = ['env', '-i', '-C', '/root', 'HOME=/root', `TERM=${process.env.TERM ?? 'dumb'}`];
  const program = task.kind === 'command' ? task.command : ['bash'];
  const args = [`--target=${pid}`, '--all', '--', ...environment, 'bash', NODE_ENTRY_SCRIPT_PATH, ...program];
  // As on AWS, a command has no input.
  const child = spawn('nsenter', args, {
    stdio: [task.kind === 'command' ? 'ignore' : 'inherit', 'inherit', 'inherit'],
  });
  return (task.kind === 'command' ? ended : handOver)(child, 'nsenter is not installed');
};

/** Waits for a program that has the terminal. Ctrl-C belongs to it, so not even a second one ends this process. */
const handOver = async (child: ChildProcess, missing: string): Promise<number> => {
  const listeners = process.listeners('SIGINT');
  const ignore = () => undefined;
  process.on('SIGINT', ignore);
  for (const listener of listeners) process.off('SIGINT', listener);
  try {
    return await ended(child, missing);
  } finally {
    for (const listener of listeners) process.on('SIGINT', listener);
    process.off('SIGINT', ignore);
  }
};

/** Returns a program's exit code as a shell would, and passes SIGTERM on to it. */
const ended = async (child: ChildProcess, missing: string): Promise<number> => {
  const terminate = () => {
    child.stdin?.destroy();
    child.kill();
  };
  process.on('SIGTERM', terminate);
  try {
    const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals];
    return code ?? 128 + constants.signals[signal];
  } catch (cause) {
    throw new CommandFailure('Missing', missing, { cause });
  } finally {
    process.off('SIGTERM', terminate);
  }
};
