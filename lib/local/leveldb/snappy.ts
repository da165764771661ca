import { ByteReader } from './byte-reader.js';

/**
 * Decompresses Snappy's raw format (google/snappy `format_description.txt`).
 * @throws {RangeError} when the text is damaged.
 */
export function decompressSnappy(compressed: Buffer): Buffer {
  const reader = new ByteReader(compressed);
  const output = Buffer.alloc(reader.varint());
  let length = 0;
  while (!reader.ended) {
    const tag = reader.byte();
    const kind = tag & 3;
    if (kind === 0) {
      const literal = reader.take(literalLength(tag >> 2, reader));
      if (length + literal.length > output.length) throw new RangeError('more text than was announced');
      output.set(literal, length);
      length += literal.length;
      continue;
    }
    const copied = kind === 1 ? ((tag >> 2) & 7) + 4 : (tag >> 2) + 1;
    const offset = kind === 1 ? ((tag >> 5) << 8) | reader.byte() : reader.take(kind === 2 ? 2 : 4);
    const back = typeof offset === 'number' ? offset : offset.readUIntLE(0, offset.length);
    if (back === 0 || back > length || length + copied > output.length) {
      throw new RangeError('a copy from outside of the text');
    }
    // A copy may overlap its own output, which repeats the bytes.
    for (const end = length + copied; length < end; length += 1) output[length] = output[length - back] ?? 0;
  }
  if (length < output.length) throw new RangeError('less text than was announced');
  return output;
}

/** A length up to 60 is in the tag. A longer one is in the next one to four bytes. */
const literalLength = (told: number, reader: ByteReader): number => {
  if (told < 60) return told + 1;
  const bytes = reader.take(told - 59);
  return bytes.readUIntLE(0, bytes.length) + 1;
};
