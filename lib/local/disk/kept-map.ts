import type { ChangeLog, ReplayableState } from './change-log.js';

/**
 * A map of plain JSON values that is persisted, so that it survives when the process is killed. A value is written by `set`;
 * changing it in place is not persisted.
 */
export interface PersistentMap<Value> {
  readonly entries: ReadonlyMap<string, Value>;
  set(key: string, value: Value): void;
  delete(key: string): void;
}

/** Opens the log of this name, and replays it. */
export type ChangeLogOpener = (name: string, logged: ReplayableState) => Pick<ChangeLog, 'append'>;

export function persistentMap<Value>(openLog: ChangeLogOpener, name: string): PersistentMap<Value> {
  const entries = new Map<string, Value>();
  const replay = (change: unknown) => {
    const [key, value] = change as readonly [string, Value?];
    if (value === undefined) entries.delete(key);
    else entries.set(key, value);
  };
  const log = openLog(name, { replay, snapshot: () => entries });
  const apply = (change: readonly [string, Value?]) => {
    log.append(change);
    replay(change);
  };
  return { entries, set: (key, value) => apply([key, value]), delete: (key) => apply([key]) };
}
