import {
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { readLevelDb } from '../../../lib/local/leveldb/read-leveldb.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { isThorough } from '../../support/thorough.js';

interface Database {
  batch(operations: readonly object[]): Promise<void>;
  compactRange(from: string, to: string): Promise<void>;
  iterator(): AsyncIterable<[string, string]>;
  close(): Promise<void>;
}

/** LevelDB itself, as dynalite brings it along. */
const dynalite = createRequire(createRequire(import.meta.url).resolve('dynalite'));
const { Level } = dynalite('level') as { Level: new (path: string) => Database };

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'holdfast-leveldb-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const original = () => join(folder, 'db');

/** A compaction only creates, extends and deletes files, so their names and sizes show every change. */
const listing = () =>
  readdirSync(original())
    .map((name) => `${name} ${statSync(join(original(), name), { throwIfNoEntry: false })?.size}`)
    .join();

/** Copies what a process that is killed now would leave. It starts again if a background compaction changed the folder meanwhile. */
const copied = (): string => {
  const copy = join(folder, 'copy');
  rmSync(copy, { recursive: true, force: true });
  const before = listing();
  try {
    cpSync(original(), copy, { recursive: true });
  } catch (error) {
    if (listing() === before) throw error;
  }
  return listing() === before ? copy : copied();
};

const expectSame = async (database: Database) => {
  const all: [string, string][] = [];
  for await (const entry of database.iterator()) all.push(entry);
  const ours = [...readLevelDb(copied())].map(([key, value]) => [key, value.toString()]);
  expect(ours.sort()).toEqual(all.sort());
  return all.length;
};

const files = (kind: string) => readdirSync(original()).filter((name) => name.endsWith(kind)).length;

it.runIf(isThorough)(
  'reads the same data as LevelDB, through logs, tables, deletions and compactions',
  async () => {
    const random = seededRandom(7);
    const upTo = (count: number) => Math.floor(random.fraction() * count);
    /** Half of it repeats, as JSON does, and half does not, so that both kinds of Snappy's pieces occur. */
    const text = () =>
      `{"pk":{"S":"${upTo(9)}"},"größe":"${Array.from({ length: upTo(60) }, () => upTo(2 ** 31).toString(36)).join('')}${'ab'.repeat(upTo(90))}"}`;
    const write = (database: Database, batches: number) =>
      Array.from({ length: batches }).reduce<Promise<void>>(async (before) => {
        await before;
        const operations = Array.from({ length: 1 + upTo(40) }, () => {
          const key = `item-${upTo(4000)}~ü`;
          return upTo(3) === 0 ? { type: 'del', key } : { type: 'put', key, value: text() };
        });
        await database.batch(operations);
      }, Promise.resolve());

    let database = new Level(original());
    await write(database, 5);
    expect(files('.ldb')).toBe(0);
    await expectSame(database);
    await database.close();

    // Opening it turns the log into a table.
    database = new Level(original());
    await write(database, 900);
    expect(files('.ldb')).toBeGreaterThan(1);
    await expectSame(database);

    // A value larger than a block of the log, then a compaction that forgets deletions.
    await database.batch([{ type: 'put', key: 'large', value: text().repeat(500) }]);
    await expectSame(database);
    await database.compactRange('', '~');
    await write(database, 3);
    expect(await expectSame(database)).toBeGreaterThan(1000);
    await database.close();
  },
  30_000,
);

it('omits a write that a kill truncated, and keeps earlier ones', async () => {
  const database = new Level(original());
  for (const key of ['a', 'b', 'c']) await database.batch([{ type: 'put', key, value: key.repeat(99) }]);
  const copy = copied();
  await database.close();
  const log = join(copy, readdirSync(copy).find((name) => name.endsWith('.log')) ?? '');
  truncateSync(log, readFileSync(log).length - 10);
  expect([...readLevelDb(copy).keys()]).toEqual(['a', 'b']);
});

it('reports a damaged table and returns no wrong data', async () => {
  const database = new Level(original());
  await database.batch([{ type: 'put', key: 'a', value: 'x' }]);
  await database.compactRange('', '~');
  const copy = copied();
  await database.close();
  const table = join(copy, readdirSync(copy).find((name) => name.endsWith('.ldb')) ?? '');
  const bytes = readFileSync(table);
  writeFileSync(table, bytes.with(3, (bytes[3] ?? 0) ^ 1));
  expect(() => readLevelDb(copy)).toThrow(`"${table}" is damaged (the block at 0 has a wrong checksum)`);
  rmSync(table);
  expect(() => readLevelDb(copy)).toThrow(`"${copy}" is damaged (table`);
});
