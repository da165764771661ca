const UNIT_MS: Readonly<Record<string, number>> = {
  h: 3_600_000,
  m: 60_000,
  s: 1_000,
  ms: 1,
  us: 1e-3,
  µs: 1e-3,
  ns: 1e-6,
};

/** Matches a duration in Go's format, of bounded length: `0`, `90s`, `1h30m`, `1.5h`. It is never negative, and never a bare number. */
export const DURATION_PATTERN = /^(?:0|(?:\d{1,9}(?:\.\d{1,9})?(?:h|ms|m|s|us|µs|ns)){1,6})$/;

/** Parses a duration in Go's format into milliseconds; `undefined` if the text is not one. */
export const parseDuration = (text: string): number | undefined => {
  if (!DURATION_PATTERN.test(text)) return undefined;
  let milliseconds = 0;
  for (const [, amount, unit] of text.matchAll(/(\d+(?:\.\d+)?)(h|ms|m|s|us|µs|ns)/gy)) {
    milliseconds += Number(amount) * (UNIT_MS[unit ?? ''] ?? 0);
  }
  return Math.round(milliseconds * 1e6) / 1e6;
};
