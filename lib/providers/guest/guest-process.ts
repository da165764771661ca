import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { createInterface } from 'node:readline';

/** Starts a program as root in a container or VM, by `docker exec` or `ssh`. */
export type GuestExec = (argv: readonly string[]) => ChildProcessWithoutNullStreams;

export interface GuestExit {
  readonly exitCode: number | undefined;
  /** The end of the process's standard error, on one line. */
  readonly message: string;
}

export interface GuestProcess {
  write(text: string): void;
  readonly ended: Promise<GuestExit>;
  /** Closes the connection. Processes that the script has detached keep running. */
  close(): void;
}

const MAX_GUEST_MESSAGE_LENGTH = 400;

/** Runs a script in a guest, and passes the words of each line that it prints to `onLine`. */
export function startGuestProcess(
  exec: GuestExec,
  script: string,
  args: readonly string[],
  onLine: (words: readonly string[]) => void,
): GuestProcess {
  const child = exec(['bash', '-c', script, 'holdfast', ...args]);
  let errors = '';
  let lastLine = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    errors = `${errors}${text}`.slice(-MAX_GUEST_MESSAGE_LENGTH);
  });
  // A write to a connection that has ended fails; `ended` reports why it ended.
  child.stdin.on('error', () => {});
  createInterface(child.stdout).on('line', (line) => {
    lastLine = line.slice(-MAX_GUEST_MESSAGE_LENGTH);
    onLine(line.split(' '));
  });
  return {
    write: (text) => void child.stdin.write(text),
    ended: new Promise((resolve) => {
      child.once('error', ({ message }) => resolve({ exitCode: undefined, message }));
      // `docker exec` prints on standard output why it cannot start a program.
      child.once('close', (code) =>
        resolve({
          exitCode: code ?? undefined,
          message: (errors || lastLine).replace(/\s+/g, ' ').trim() || 'the connection ended',
        }),
      );
    }),
    close: () => {
      child.kill('SIGKILL');
      for (const stream of [child.stdin, child.stdout, child.stderr]) stream.destroy();
    },
  };
}
