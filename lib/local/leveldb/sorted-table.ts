import { ByteReader } from './byte-reader.js';
import { maskedChecksum } from './checksum.js';
import { decompressSnappy } from './snappy.js';

/** The size in bytes of a sorted table's footer (google/leveldb `doc/table_format.md`). */
const FOOTER = 48;
const MAGIC = 0xdb4775248b80fb57n;
/** Each block is followed by its compression type and checksum. */
const TRAILER = 5;

export interface SortedTableEntry {
  /** The stored key: the user's key, followed by eight bytes with LevelDB's sequence number and type. */
  readonly key: Buffer;
  readonly value: Buffer;
}

/**
 * Yields all entries of a sorted table.
 * @throws {RangeError} when it is damaged.
 */
export function* readSortedTableEntries(file: Buffer): Generator<SortedTableEntry> {
  const footer = file.subarray(-FOOTER);
  if (footer.length < FOOTER || footer.readBigUInt64LE(FOOTER - 8) !== MAGIC) {
    throw new RangeError('the end of the table is missing');
  }
  const handles = new ByteReader(footer);
  // Skips the footer's first block handle (an offset and a size), which points to the filters that only searches need.
  handles.varint();
  handles.varint();
  for (const { value } of blockEntries(blockAt(file, handles))) {
    yield* blockEntries(blockAt(file, new ByteReader(value)));
  }
}

function blockAt(file: Buffer, handle: ByteReader): Buffer {
  const [offset, size] = [handle.varint(), handle.varint()];
  const stored = new ByteReader(file.subarray(offset)).take(size + TRAILER);
  if (stored.readUInt32LE(size + 1) !== maskedChecksum(stored.subarray(0, size + 1))) {
    throw new RangeError(`the block at ${offset} has a wrong checksum`);
  }
  const compression = stored.readUInt8(size);
  const block = stored.subarray(0, size);
  if (compression === 0) return block;
  if (compression === 1) return decompressSnappy(block);
  throw new RangeError(`the block at ${offset} is compressed in the unknown way ${compression}`);
}

/** Yields a block's entries. Each stored key omits the prefix that it shares with the previous key. */
function* blockEntries(block: Buffer): Generator<SortedTableEntry> {
  const restarts = block.readUInt32LE(block.length - 4);
  const entries = new ByteReader(block.subarray(0, block.length - 4 * (restarts + 1)));
  let key = Buffer.alloc(0);
  while (!entries.ended) {
    const [shared, unshared, length] = [entries.varint(), entries.varint(), entries.varint()];
    key = Buffer.concat([key.subarray(0, shared), entries.take(unshared)]);
    yield { key, value: entries.take(length) };
  }
}
