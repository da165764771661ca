import { shellFile } from '../../flavors/shell-file.js';
import type { RunRequest, RunResult } from '../../plugin/index.js';
import { messageOf } from '../../plugin/rpc-handler.js';
import { type GuestExec, type GuestProcess, startGuestProcess } from './guest-process.js';

const COMMAND = shellFile(import.meta.url, './command.sh');

/** The most command results that stay in memory. An older result is read from its guest again. */
const MAX_CACHED_RESULTS = 500;

type Command = Pick<RunRequest, 'id' | 'command'>;

/**
 * Implements a provider's `run` and `readRun` for containers and VMs. The guest itself records each command's start and result, so
 * a command runs only once, outlives this process, and can be read by the next one.
 * @param execOf rejects for a guest that cannot be reached.
 */
export function guestCommandRunner(execOf: (id: string) => Promise<GuestExec>) {
  const results = new Map<string, RunResult>();
  const open = new Set<GuestProcess>();
  let isClosed = false;

  /**
   * Starts or follows a command, and returns its result. Returns `undefined` if the script was sent and the connection broke, so
   * that only the guest knows the result.
   */
  const follow = async ({ id, command }: Command, start?: RunRequest): Promise<RunResult | undefined> => {
    const unreached = (reason: string): RunResult => ({
      state: 'failed',
      reason,
      undelivered: start !== undefined,
    });
    let exec: GuestExec;
    try {
      exec = await execOf(id);
    } catch (error) {
      return unreached(messageOf(error));
    }
    if (isClosed) return undefined;
    let result: RunResult | undefined;
    let wasSent = false;
    const limits = start === undefined ? [] : [start.timeoutSeconds, Buffer.byteLength(start.script)];
    const running = startGuestProcess(exec, COMMAND, [command, ...limits.map(String)], (words) => {
      result ??= resultOf(words);
      if (words[0] !== 'send' || start === undefined) return;
      wasSent = true;
      running.write(start.script);
    });
    open.add(running);
    const { message } = await running.ended;
    open.delete(running);
    return result ?? (wasSent ? undefined : unreached(message));
  };

  const resultFor = (request: Command, start?: RunRequest): RunResult => {
    const key = `${request.command} ${request.id}`;
    const known = results.get(key);
    if (known !== undefined) return known;
    results.set(key, { state: 'running' });
    const [oldest] = results.keys();
    if (results.size > MAX_CACHED_RESULTS && oldest !== undefined) results.delete(oldest);
    void follow(request, start).then(
      (result) => (result === undefined ? results.delete(key) : results.set(key, result)),
      (error: unknown) => results.set(key, { state: 'failed', reason: messageOf(error) }),
    );
    return { state: 'running' };
  };

  return {
    run: (request: RunRequest): void => void resultFor(request, request),
    readRun: (request: Command): RunResult => resultFor(request),
    close: (): void => {
      isClosed = true;
      for (const running of open) running.close();
    },
  };
}

function resultOf([kind, code, stdout = '', stderr = '']: readonly string[]): RunResult | undefined {
  const decoded = (word: string) => Buffer.from(word.slice(1), 'base64').toString('utf8');
  switch (kind) {
    case 'done':
      return { state: 'done', exitCode: Number(code), stdout: decoded(stdout), stderr: decoded(stderr) };
    case 'late':
      return { state: 'failed', reason: 'the script was killed at its time limit' };
    case 'interrupted':
      return { state: 'failed', reason: 'the instance restarted while the script ran' };
    case 'never':
      return { state: 'failed', reason: 'the command did not reach the instance', undelivered: true };
    default:
      return undefined;
  }
}
