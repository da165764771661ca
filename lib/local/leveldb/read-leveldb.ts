import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { damagedFileError } from '../disk/whole-file.js';
import { ByteReader } from './byte-reader.js';
import { readLevelDbLogRecords } from './log-records.js';
import { readLevelDbManifest } from './manifest.js';
import { readSortedTableEntries } from './sorted-table.js';

interface Written {
  /** The write's sequence number. Later writes have higher ones. */
  readonly sequence: bigint;
  /** The value, or `undefined` if the write is a deletion. */
  readonly value: Buffer | undefined;
}

const DELETED = 0;

/**
 * Reads all entries of a closed LevelDB database without changing it. It follows google/leveldb `doc/impl.md`, for
 * release 1.20 and later, with or without Snappy.
 * @throws when a file is damaged, with its name.
 */
export function readLevelDb(directory: string): ReadonlyMap<string, Buffer> {
  const found = new Map<string, Written>();
  const note = (key: string, written: Written): void => {
    const known = found.get(key);
    if (known === undefined || known.sequence <= written.sequence) found.set(key, written);
  };
  const read = <Result>(name: string, parse: (file: Buffer) => Result): Result => {
    const path = join(directory, name);
    try {
      return parse(readFileSync(path));
    } catch (error) {
      throw damagedFileError(path, error);
    }
  };
  const current = read('CURRENT', String).trim();
  const { tables, firstLog, previousLog } = read(current, readLevelDbManifest);
  const missing = new Set(tables);
  for (const name of readdirSync(directory)) {
    const [, digits, kind] = /^(\d+)\.(ldb|sst|log)$/.exec(name) ?? [];
    const number = Number(digits);
    if (kind === 'log' && (number >= firstLog || number === previousLog)) {
      read(name, (file) => readLog(file, note));
    } else if (kind !== 'log' && missing.delete(number)) {
      read(name, (file) => readTable(file, note));
    }
  }
  if (missing.size > 0) throw damagedFileError(directory, `table ${[...missing].join(', ')} is missing`);
  return new Map([...found].flatMap(([key, { value }]) => (value === undefined ? [] : [[key, value]])));
}

type Note = (key: string, written: Written) => void;

/**
 * Reads the writes in a sorted table. A key's last eight bytes hold its sequence number and, in the lowest byte, its type
 * (`db/dbformat.h`).
 */
function readTable(file: Buffer, note: Note): void {
  for (const { key, value } of readSortedTableEntries(file)) {
    const end = key.length - 8;
    const mark = key.readBigUInt64LE(end);
    const isDeleted = Number(mark & 255n) === DELETED;
    note(key.toString('utf8', 0, end), { sequence: mark >> 8n, value: isDeleted ? undefined : value });
  }
}

/** Reads the writes in a log. Each record is a batch: the first sequence number, a count, and the writes (`db/write_batch.cc`). */
function readLog(file: Buffer, note: Note): void {
  for (const record of readLevelDbLogRecords(file)) {
    const reader = new ByteReader(record);
    let sequence = reader.take(8).readBigUInt64LE();
    for (let left = reader.take(4).readUInt32LE(); left > 0; left -= 1) {
      const isDeleted = reader.byte() === DELETED;
      const key = reader.counted().toString();
      note(key, { sequence, value: isDeleted ? undefined : reader.counted() });
      sequence += 1n;
    }
  }
}
