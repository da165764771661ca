import { closeSync, existsSync, openSync, readFileSync, writeSync } from 'node:fs';
import { damagedFileError, writeAtomically, writeFailedError } from './whole-file.js';

/** State that is persisted as a log of changes, because it is too large to rewrite on every change. */
export interface ReplayableState {
  /** Applies a logged change. */
  replay(change: unknown): void;
  /** The changes that rebuild the current state from nothing. */
  snapshot(): Iterable<unknown>;
}

export interface ChangeLog {
  /**
   * Logs a change before it is applied. After it returns, killing the process loses nothing. If it throws, the change
   * must not be applied. The cost depends only on the size of the change.
   */
  append(change: unknown): void;
  close(): void;
}

/** The log is compacted when its history exceeds both the state's size and this many bytes. */
const HISTORY = 1024 * 1024;
const LINE_END = 0x0a;

/**
 * Opens and replays a change log, in which each change is one line of JSON. The file is compacted when it is opened, and whenever
 * it has doubled.
 * @throws when the file is damaged.
 */
export function openChangeLog(
  path: string,
  logged: ReplayableState,
  onUnwritten: (error: Error) => void,
): ChangeLog {
  if (existsSync(path)) {
    for (const line of wholeLines(readFileSync(path))) logged.replay(parsed(line, path));
  }
  let file: number | undefined;
  let size = 0;
  let most = 0;
  const close = () => {
    if (file !== undefined) closeSync(file);
    file = undefined;
  };
  const rewrite = () => {
    const content = Buffer.concat([...logged.snapshot()].map(lineOf));
    writeAtomically(path, content);
    close();
    file = openSync(path, 'r+');
    size = content.length;
    most = 2 * size + HISTORY;
  };
  const told = (write: () => void) => {
    try {
      write();
    } catch (error) {
      const failure = writeFailedError(path, error);
      onUnwritten(failure);
      throw failure;
    }
  };
  told(rewrite);
  return {
    append: (change) =>
      told(() => {
        if (size > most) rewrite();
        if (file === undefined) throw new Error('it was closed');
        const line = lineOf(change);
        // This overwrites the remains of a failed write. Readers ignore an incomplete line.
        for (let done = 0; done < line.length; ) {
          done += writeSync(file, line, done, line.length - done, size + done);
        }
        size += line.length;
      }),
    close,
  };
}

const lineOf = (change: unknown): Buffer => Buffer.from(`${JSON.stringify(change)}\n`);

/** Yields the log's complete lines. An unterminated last line is skipped: its write was interrupted, and was never acknowledged. */
function* wholeLines(content: Buffer): Generator<Buffer> {
  for (let start = 0; ; ) {
    const end = content.indexOf(LINE_END, start);
    if (end < 0) return;
    yield content.subarray(start, end);
    start = end + 1;
  }
}

function parsed(line: Buffer, path: string): unknown {
  try {
    return JSON.parse(line.toString());
  } catch (error) {
    throw damagedFileError(path, error);
  }
}
