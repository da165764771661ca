import { maskedChecksum } from './checksum.js';

/** The format is in google/leveldb `doc/log_format.md`. */
const BLOCK = 32 * 1024;
const HEADER = 7;
const FULL = 1;
const FIRST = 2;
const LAST = 4;
/** A record type that this reader uses to mark a damaged part of the log. The unfinished record before it is discarded. */
const DAMAGED = 0;

/**
 * The records of a log or of a manifest. A record that was being written when the process or the machine went down is
 * left out, and so is the rest of a damaged block, as LevelDB does when it opens its files.
 */
export function* readLevelDbLogRecords(file: Buffer): Generator<Buffer> {
  let begun: Buffer[] | undefined;
  for (const { type, data } of fragments(file)) {
    if (type === DAMAGED) begun = undefined;
    if (type === FULL || type === FIRST) begun = [];
    begun?.push(data);
    if (begun && (type === FULL || type === LAST)) {
      yield Buffer.concat(begun);
      begun = undefined;
    }
  }
}

function* fragments(file: Buffer): Generator<{ readonly type: number; readonly data: Buffer }> {
  for (let block = 0; block < file.length; block += BLOCK) {
    const end = Math.min(block + BLOCK, file.length);
    for (let at = block; at + HEADER <= end; ) {
      const next = at + HEADER + file.readUInt16LE(at + 4);
      const isWhole = next <= end && file.readUInt32LE(at) === maskedChecksum(file.subarray(at + 6, next));
      if (!isWhole) {
        yield { type: DAMAGED, data: Buffer.alloc(0) };
        break;
      }
      yield { type: file.readUInt8(at + 6), data: file.subarray(at + HEADER, next) };
      at = next;
    }
  }
}
