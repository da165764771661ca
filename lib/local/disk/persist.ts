import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { type ChangeLog, openChangeLog, type ReplayableState } from './change-log.js';
import type { ChangeLogOpener } from './kept-map.js';
import { readStateFile, writeAtomically, writeFailedError } from './whole-file.js';

/** Writes one part's state to disk as a JSON document, so that it outlives the process. */
export interface StateWriter {
  /** Schedules a write within `PERSIST_DEBOUNCE_MS` of the first change. Later changes do not postpone it. */
  changed(): void;
  /** Writes now. After it returns, killing the process loses nothing. */
  flush(): void;
}

/** A part of the local cloud whose state can be saved and restored. */
export interface PersistableState {
  snapshot(): unknown;
  restore(state: unknown): void;
}

export interface StatePersistence {
  /** Restores any state stored under this name, and persists it from now on. */
  keep(name: string, kept: PersistableState): StateWriter;
  /** Like `keep`, for state that is persisted as a log of changes. */
  log(name: string, logged: ReplayableState): ChangeLog;
  /** A log that `stop` closes. It ignores later changes, which come from work that the stop interrupts. */
  readonly openLog: ChangeLogOpener;
  /** Writes all pending changes. Afterwards, only an explicit flush writes. */
  stop(): void;
}

/** The longest time for which an unflushed change can be lost, in real milliseconds. */
export const PERSIST_DEBOUNCE_MS = 100;

/** Persists nothing, for tests. */
export const noPersistence: StatePersistence = {
  keep: () => ({ changed: () => {}, flush: () => {} }),
  log: () => ({ append: () => {}, close: () => {} }),
  openLog: () => ({ append: () => {} }),
  stop: () => {},
};

/** Persists state in a folder. `onUnwritten` receives write errors; after one, the file still has its old content. */
export function persistenceInFolder(
  directory: string,
  onUnwritten: (error: Error) => void = () => {},
): StatePersistence {
  mkdirSync(directory, { recursive: true });
  const waiting = new Set<StateWriter>();
  const logs: ChangeLog[] = [];
  let stopped = false;
  const log: StatePersistence['log'] = (name, logged) =>
    openChangeLog(join(directory, `${name}.jsonl`), logged, onUnwritten);
  return {
    keep(name, kept) {
      const path = join(directory, `${name}.json`);
      if (existsSync(path)) kept.restore(readStateFile(path));
      let timer: NodeJS.Timeout | undefined;
      /** A delayed write ignores its error: there is no caller to throw to, and `onUnwritten` has already received it. */
      const flushLater = () => {
        try {
          keeper.flush();
        } catch {}
      };
      const keeper: StateWriter = {
        changed() {
          if (stopped) return;
          waiting.add(keeper);
          timer ??= setTimeout(flushLater, PERSIST_DEBOUNCE_MS);
        },
        flush() {
          clearTimeout(timer);
          timer = undefined;
          waiting.delete(keeper);
          const text = JSON.stringify(kept.snapshot());
          try {
            writeAtomically(path, text);
          } catch (error) {
            const failure = writeFailedError(path, error);
            onUnwritten(failure);
            throw failure;
          }
        },
      };
      return keeper;
    },
    log,
    openLog(name, logged) {
      const opened = log(name, logged);
      logs.push(opened);
      return {
        append(change) {
          try {
            if (!stopped) opened.append(change);
          } catch {
            // The error is ignored. `onUnwritten` has reported it, and most changes come from timers, which have no caller to throw
            // to.
          }
        },
      };
    },
    stop() {
      stopped = true;
      for (const opened of logs) opened.close();
      for (const keeper of [...waiting]) {
        try {
          keeper.flush();
        } catch {
          // The error is already reported, and the other files must still be written.
        }
      }
    },
  };
}
