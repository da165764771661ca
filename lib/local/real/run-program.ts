import { type ChildProcess, spawn } from 'node:child_process';
import type { Readable } from 'node:stream';

export interface ProgramResult {
  /** The exit code, which is above 128 if a signal ended the program. */
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly timedOut: boolean;
}

/** Output is read for only this long after the exit, because a background process may hold the pipes open. */
const LATE_OUTPUT_MS = 200;
const MAX_PROGRAM_OUTPUT_BYTES = 1_000_000;
const KILLED = 137;

/** Runs a program. At the timeout, its whole process group is killed. */
export const runProgram = (
  program: string,
  args: readonly string[],
  { timeoutMs, signal }: { readonly timeoutMs?: number; readonly signal?: AbortSignal } = {},
): Promise<ProgramResult> =>
  new Promise((resolve, reject) => {
    const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'], detached: true });
    const stdout = collect(child.stdout);
    const stderr = collect(child.stderr);
    let timedOut = false;
    const kill = () => killGroup(child);
    const timer =
      timeoutMs === undefined
        ? undefined
        : setTimeout(() => {
            timedOut = true;
            kill();
          }, timeoutMs);
    signal?.addEventListener('abort', kill, { once: true });
    const end = (exitCode: number) => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', kill);
      child.stdout.destroy();
      child.stderr.destroy();
      resolve({ exitCode, stdout: stdout(), stderr: stderr(), timedOut });
    };
    child.once('error', (error) => {
      clearTimeout(timer);
      reject(error);
    });
    child.once('exit', (code) => {
      // Timers run before pipes are read, so a busy process would lose output that has long arrived.
      const late = setTimeout(() => setImmediate(end, code ?? KILLED), LATE_OUTPUT_MS);
      child.once('close', () => {
        clearTimeout(late);
        end(code ?? KILLED);
      });
    });
  });

/**
 * Runs a program, and returns its standard output.
 * @throws with the program's stderr when it fails.
 */
export const runProgramOrThrow = async (program: string, args: readonly string[]): Promise<string> => {
  const { exitCode, stdout, stderr } = await runProgram(program, args);
  if (exitCode === 0) return stdout;
  throw new Error(`${program} ${args.slice(-3).join(' ')} failed with ${exitCode}: ${stderr.trim()}`);
};

const collect = (stream: Readable): (() => string) => {
  const chunks: Buffer[] = [];
  let length = 0;
  stream.on('data', (chunk: Buffer) => {
    length += chunk.length;
    if (length <= MAX_PROGRAM_OUTPUT_BYTES) chunks.push(chunk);
  });
  stream.on('error', () => {});
  return () => Buffer.concat(chunks).toString('utf8');
};

const killGroup = ({ pid }: ChildProcess): void => {
  if (pid !== undefined) killQuietly(-pid);
};

/** Sends a signal, and ignores a process that has exited. */
export const killQuietly = (pid: number, signal: NodeJS.Signals | number = 'SIGKILL'): void => {
  try {
    process.kill(pid, signal);
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ESRCH')) throw error;
  }
};
