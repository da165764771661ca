const UNIT_MS: Readonly<Record<string, number>> = { minute: 60_000, hour: 3_600_000, day: 86_400_000 };

/**
 * The milliseconds of a rate expression such as `rate(5 minutes)`. The unit must be singular for 1, and otherwise
 * plural.
 */
export function rateExpressionMs(expression: string): number {
  const [, count = '', unit = '', plural] = /^rate\((\d+) (minute|hour|day)(s?)\)$/.exec(expression) ?? [];
  const length = UNIT_MS[unit];
  if (length === undefined || Number(count) < 1 || (Number(count) === 1) === (plural === 's')) {
    throw new Error(
      `"${expression}" is not a supported schedule: use one such as rate(1 minute) or rate(2 hours)`,
    );
  }
  return Number(count) * length;
}
