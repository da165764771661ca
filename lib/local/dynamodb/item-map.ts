import { TABLE_KEYS } from '../../core/deployment.js';
import { frozenCopy } from '../frozen-copy.js';
import { InvalidDynamoRequestError, type ItemAttributes } from './expressions.js';

/** The table's own keys, and those of its indexes by their names. */
const KEYS = {
  table: [TABLE_KEYS.partition, TABLE_KEYS.sort],
  [TABLE_KEYS.listIndex]: [TABLE_KEYS.listShard, TABLE_KEYS.listId],
  [TABLE_KEYS.instanceIndex]: [TABLE_KEYS.instanceId],
} as const;

export type IndexName = keyof typeof KEYS;

export const isIndexName = (name: string): name is IndexName => name in KEYS;

/** The key attributes that mark a reader's position in the table or an index. */
export const pagingKeyOf = (item: ItemAttributes, index: IndexName): ItemAttributes =>
  Object.fromEntries([...KEYS.table, ...KEYS[index]].map((name) => [name, item[name]]));

/** Compares by the index's keys, then by the table's. */
export const itemComparatorFor =
  (index: IndexName) =>
  (one: ItemAttributes, other: ItemAttributes): number => {
    const names = [...KEYS[index], ...KEYS.table];
    const differing = names.find((name) => one[name] !== other[name]);
    if (differing === undefined) return 0;
    return String(one[differing]) < String(other[differing]) ? -1 : 1;
  };

export type ItemChange = { readonly put: ItemAttributes } | { readonly delete: ItemAttributes };

/** Items of one table and its indexes. Items are frozen, so a reader cannot change what is stored. */
export class ItemMap {
  /** The items, by partition key value and then by their full key. */
  readonly #partitions = new Map<string, Map<string, ItemAttributes>>();
  readonly #write: (change: ItemChange) => void;

  /** `write` is called before each change; if it throws, the change is not made. */
  constructor(write: (change: ItemChange) => void = () => {}) {
    this.#write = write;
  }

  get(key: ItemAttributes): ItemAttributes | undefined {
    return this.#partition('table', key).get(keyOf(key));
  }

  put(given: ItemAttributes): ItemAttributes {
    const item = frozenCopy(given);
    const key = keyOf(item);
    this.#write({ put: item });
    this.#remove(this.get(item));
    for (const index of indexesOf(item)) this.#partition(index, item).set(key, item);
    return item;
  }

  delete(key: ItemAttributes): void {
    const before = this.get(key);
    if (before === undefined) return;
    this.#write({ delete: key });
    this.#remove(before);
  }

  /** Deletes items whose TTL, in Unix seconds, has passed. */
  expire(attribute: string, now: number): void {
    for (const item of this.all()) {
      const end = item[attribute];
      if (typeof end === 'number' && end * 1000 < now) this.#remove(item);
    }
  }

  all(): readonly ItemAttributes[] {
    const tables = [...this.#partitions].filter(([name]) => name.startsWith('table '));
    return tables.flatMap(([, items]) => [...items.values()]);
  }

  partition(index: IndexName, value: unknown): readonly ItemAttributes[] {
    return [...(this.#partitions.get(`${index} ${value}`)?.values() ?? [])];
  }

  #remove(item: ItemAttributes | undefined): void {
    if (item === undefined) return;
    for (const index of indexesOf(item)) this.#partition(index, item).delete(keyOf(item));
  }

  #partition(index: IndexName, item: ItemAttributes): Map<string, ItemAttributes> {
    const name = `${index} ${item[KEYS[index][0]]}`;
    const present = this.#partitions.get(name);
    if (present) return present;
    const made = new Map<string, ItemAttributes>();
    this.#partitions.set(name, made);
    return made;
  }
}

function keyOf(item: ItemAttributes): string {
  const values = KEYS.table.map((name) => item[name]);
  if (values.every((value) => typeof value === 'string' && value !== '')) return JSON.stringify(values);
  throw new InvalidDynamoRequestError(`The key ${JSON.stringify(values)} must be two non-empty strings`);
}

const indexesOf = (item: ItemAttributes): readonly IndexName[] =>
  Object.keys(KEYS)
    .filter(isIndexName)
    .filter((index) => KEYS[index].every((name) => item[name] !== undefined));
