export interface ShorteningRules {
  /**
   * The keys whose values are only for display, and so may be shortened: a text, or a list that may lose items. No other value is
   * changed.
   */
  readonly texts: ReadonlySet<string>;
  readonly sizeOf: (value: unknown) => number;
}

/** The maximum bytes of a text in each successive round of shortening. */
const STEPS = [4096, 1024, 512, 256, 128, 64, 24, 12];
/** In each round of shortening, a list keeps one item for every this many bytes that a text may keep. */
const BYTES_PER_ITEM = 32;

/** Cuts the longest texts in a value, step by step, until it fits or the steps run out. A value that fits is returned as it is. */
export const shortenToFit = <Value>(value: Value, bytes: number, how: ShorteningRules): Value => {
  let result = value;
  for (const longest of STEPS) {
    if (how.sizeOf(result) <= bytes) break;
    result = cut(result, longest, false, how) as Value;
  }
  return result;
};

const cut = (value: unknown, longest: number, isText: boolean, how: ShorteningRules): unknown => {
  if (typeof value === 'string') return isText ? cutText(value, longest) : value;
  if (typeof value !== 'object' || value === null) return value;
  if (!Array.isArray(value))
    return Object.fromEntries(
      Object.entries(value).map(([key, inner]) => [key, cut(inner, longest, how.texts.has(key), how)]),
    );
  const kept = isText ? value.slice(0, longest / BYTES_PER_ITEM) : value;
  return kept.map((item) => cut(item, longest, isText, how));
};

const ELLIPSIS = '…';

const cutText = (text: string, bytes: number): string => {
  if (Buffer.byteLength(text) <= bytes) return text;
  // `encodeInto` stops before a character that does not fit whole.
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(bytes - Buffer.byteLength(ELLIPSIS)));
  return `${text.slice(0, read)}${ELLIPSIS}`;
};

export const jsonBytes = (value: unknown): number => Buffer.byteLength(JSON.stringify(value));
