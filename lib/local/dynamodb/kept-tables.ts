import { TABLE_KEYS } from '../../core/deployment.js';
import { noPersistence, type StatePersistence } from '../disk/persist.js';
import { type ItemChange, ItemMap } from './item-map.js';

export interface LocalTables {
  get(name: string): ItemMap | undefined;
  /** Creates a table, unless it exists. */
  create(name: string): void;
  close(): void;
}

/** A change to a table. An entry with only `table` creates it. */
export type TableChange = { readonly table: string } & (ItemChange | object);

export interface PersistentTablesOptions {
  readonly persistence?: StatePersistence;
  /** The time for expiring items, in Unix milliseconds. */
  readonly now?: () => number;
  /** The data to import from dynalite's format. */
  readonly earlier?: Iterable<TableChange>;
}

/** Creates the emulator's tables. Each change is logged before it is applied. */
export function persistentTables({
  persistence = noPersistence,
  now,
  earlier = [],
}: PersistentTablesOptions = {}): LocalTables {
  const tables = new Map<string, ItemMap>();
  let write = (_change: TableChange): void => {};
  const create = (table: string): ItemMap => {
    const made = new ItemMap((change) => write({ table, ...change }));
    tables.set(table, made);
    return made;
  };
  const replay = (change: TableChange): void => {
    const table = tables.get(change.table) ?? create(change.table);
    if ('put' in change) table.put(change.put);
    if ('delete' in change) table.delete(change.delete);
  };
  for (const change of earlier) replay(change);
  const log = persistence.log('dynamodb', {
    // The cast is safe, because only this module writes the log.
    replay: (change) => replay(change as TableChange),
    *snapshot() {
      for (const [table, items] of tables) {
        yield { table };
        if (now) items.expire(TABLE_KEYS.ttl, now());
        for (const put of items.all()) yield { table, put };
      }
    },
  });
  write = log.append;
  return {
    get: (name) => tables.get(name),
    create: (name) => {
      if (tables.has(name)) return;
      write({ table: name });
      create(name);
    },
    close: log.close,
  };
}
