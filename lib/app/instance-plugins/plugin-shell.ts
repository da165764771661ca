import { NodesRefusedError, RefusedError } from '../../core/base/errors.js';
import type { InstanceId, Instant } from '../../core/base/ids.js';
import { isJsonObject, type Json, type JsonObject } from '../../core/base/json.js';
import { commandExpiryOf } from '../../core/command-deadline.js';
import { sanitizedLine } from '../../core/text/plain-text.js';
import type { CommandStatusOnNode, NodeShell } from '../../ports/node-shell.js';
import type { Runtime } from '../runtime.js';
import { type PluginSession, pluginIdsByInstance } from './plugin-session.js';

/** The maximum length of a command's output. Systems Manager cuts an output there, and flavors are written for that. */
const MAX_OUTPUT = 24_000;

/**
 * Returns a `NodeShell` that runs commands through a plugin's `Instance.Run` and `Instance.ReadRun`. The plugin kit derives each
 * command's deadline from `TimeoutSeconds`.
 */
export const pluginShell = (
  { clock, random }: Pick<Runtime, 'clock' | 'random'>,
  session: PluginSession,
): NodeShell => {
  /**
   * Returns the plugin's IDs of the instances that it has listed or that are on record. An ID never changes, so any earlier list
   * will do.
   */
  const known = async (ids: readonly InstanceId[]): Promise<ReadonlyMap<InstanceId, string>> => {
    const { records, instances } = session.last() ?? (await session.list());
    return pluginIdsByInstance([...records, ...instances].filter(({ id }) => ids.includes(id)));
  };
  const readAll: NodeShell['readAll'] = async (Command, ids = []) => {
    const nodes = await known(ids);
    if (nodes.size === 0) return new Map();
    const { Answers } = await session.call('Instance.ReadRun', { Command, Instances: [...nodes.values()] });
    const answers = isJsonObject(Answers) ? Answers : {};
    return new Map([...nodes].map(([id, own]) => [id, answerOf(answers[own], clock.now())]));
  };
  return {
    online: async (ids) => {
      if (ids.length === 0) return new Set();
      const { instances } = await session.recent();
      const wanted = new Set(ids);
      return new Set(instances.filter(({ id, said }) => wanted.has(id) && said.Online).map(({ id }) => id));
    },
    start: async (ids, { document, parameters, timeoutSeconds }) => {
      const nodes = await known(ids);
      const unknown = ids.filter((id) => !nodes.has(id));
      if (unknown.length > 0)
        throw new NodesRefusedError(`${session.plugin} does not list ${unknown.join(', ')}`, unknown);
      const Command = random.id();
      const { OK } = await session.call('Instance.Run', {
        Command,
        Instances: [...nodes.values()],
        Document: document,
        Parameters: parameters,
        TimeoutSeconds: timeoutSeconds,
      });
      if (OK !== true) throw new RefusedError(`${session.plugin} refuses to run ${document}`);
      return Command;
    },
    read: async (command, id) => (await readAll(command, [id])).get(id) ?? RUNNING_ANSWER,
    readAll,
  };
};

const RUNNING_ANSWER: CommandStatusOnNode = { kind: 'running' };

/**
 * Parses the plugin's answer for one node. A missing or malformed answer counts as still running: the caller's deadline ends the
 * wait.
 */
const answerOf = (reply: Json | undefined, now: Instant): CommandStatusOnNode => {
  const { State, ExitCode, Stdout, Stderr, Reason, Undelivered }: JsonObject = isJsonObject(reply)
    ? reply
    : {};
  if (State === 'done' && typeof ExitCode === 'number') {
    const result = { exitCode: ExitCode, stdout: truncatedOutput(Stdout), stderr: truncatedOutput(Stderr) };
    const expiry = commandExpiryOf(result, now);
    return expiry === undefined ? { kind: 'done', output: result } : { kind: 'failed', ...expiry };
  }
  if (State !== 'failed') return RUNNING_ANSWER;
  const reason = sanitizedLine(truncatedOutput(Reason)) || 'the command failed';
  return { kind: 'failed', reason, ...(Undelivered === true ? { undelivered: true } : {}) };
};

const truncatedOutput = (text: Json | undefined): string =>
  typeof text === 'string' ? text.slice(0, MAX_OUTPUT) : '';
