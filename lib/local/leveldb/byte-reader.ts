/** Reads LevelDB's encodings sequentially from a buffer (google/leveldb `util/coding.h`). */
export class ByteReader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get ended(): boolean {
    return this.#at >= this.#bytes.length;
  }

  /**
   * Reads this many bytes.
   * @throws {RangeError} when fewer are left.
   */
  take(length: number): Buffer {
    const end = this.#at + length;
    if (end > this.#bytes.length) throw new RangeError(`${length} bytes wanted, fewer are left`);
    const taken = this.#bytes.subarray(this.#at, end);
    this.#at = end;
    return taken;
  }

  byte(): number {
    return this.take(1).readUInt8();
  }

  /**
   * Reads a variable-length integer: seven bits a byte, the lowest first; the highest bit says that more follow. It is exact up to
   * 2^53.
   */
  varint(): number {
    let value = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = this.byte();
      value += (byte & 127) * factor;
      if (byte < 128) return value;
    }
  }

  /** Reads length-prefixed bytes. */
  counted(): Buffer {
    return this.take(this.varint());
  }
}
