import { splitIntoChunks } from '../../core/base/in-flight.js';
import type { NodeShell } from '../../ports/node-shell.js';
import type { Runtime } from '../runtime.js';
import { createCallPacer, type ThrottleBackoffOptions } from './call-pacer.js';
import { MAX_COMMAND_TARGETS } from './start-command.js';

/**
 * Returns a `NodeShell` that retries throttled calls. Each API operation backs off separately, so throttled reads do not delay the
 * sending of commands.
 */
export const shellWithThrottleRetries = (
  { shell, clock }: Pick<Runtime, 'shell' | 'clock'>,
  pace: ThrottleBackoffOptions,
): NodeShell => {
  const pacer = () => createCallPacer(clock, pace);
  const [describe, send, get, list] = [pacer(), pacer(), pacer(), pacer()];
  const read: NodeShell['read'] = (command, id) => get(() => shell.read(command, id));
  return {
    online: async (ids) => {
      const online = [];
      for (const some of splitIntoChunks(ids, MAX_COMMAND_TARGETS))
        online.push(...(await describe(() => shell.online(some))));
      return new Set(online);
    },
    start: (ids, command) => send(() => shell.start(ids, command)),
    read,
    readAll: async (command, nodes) => {
      // Errors from fetching truncated output are collected and thrown afterwards. Thrown inside the list call, they would make the
      // list calls of other commands back off too.
      const failures: unknown[] = [];
      const readFullOutput: NodeShell['read'] = (_, id) =>
        read(command, id).catch((error: unknown) => {
          failures.push(error);
          return { kind: 'running' };
        });
      const answers = await list(() => shell.readAll(command, nodes, readFullOutput));
      if (failures.length > 0) throw failures[0];
      return answers;
    },
  };
};
