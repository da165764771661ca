import { ByteReader } from './byte-reader.js';
import { readLevelDbLogRecords } from './log-records.js';

/** A manifest's final state: the live tables, and the first log that is not yet in a table. */
export interface LevelDbManifest {
  readonly tables: ReadonlySet<number>;
  readonly firstLog: number;
  /** An older log that is still live, or 0. */
  readonly previousLog: number;
}

/** Applies a manifest's edits, whose field numbers are in google/leveldb `db/version_edit.cc`. */
export function readLevelDbManifest(file: Buffer): LevelDbManifest {
  const tables = new Set<number>();
  let firstLog = 0;
  let previousLog = 0;
  const fields: Readonly<Record<number, (reader: ByteReader) => void>> = {
    // Skips the fields that are not needed: the comparator's name, the next file's number and the last sequence number.
    1: (reader) => void reader.counted(),
    2: (reader) => {
      firstLog = reader.varint();
    },
    3: (reader) => void reader.varint(),
    4: (reader) => void reader.varint(),
    // Skips the field that says where the next compaction of a level begins.
    5: (reader) => {
      reader.varint();
      reader.counted();
    },
    6: (reader) => {
      reader.varint();
      tables.delete(reader.varint());
    },
    7: (reader) => {
      reader.varint();
      tables.add(reader.varint());
      // Skips the table file's size, and its smallest and largest key.
      reader.varint();
      reader.counted();
      reader.counted();
    },
    9: (reader) => {
      previousLog = reader.varint();
    },
  };
  for (const record of readLevelDbLogRecords(file)) {
    const reader = new ByteReader(record);
    while (!reader.ended) {
      const number = reader.varint();
      const field = fields[number];
      if (field === undefined) throw new RangeError(`the manifest has the unknown field ${number}`);
      field(reader);
    }
  }
  return { tables, firstLog, previousLog };
}
