import { quotedValue } from '../../core/text/schema-issues.js';

interface Field {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  readonly names: string;
  /** The largest step of this field. A larger one is a mistake, because it matches at most one value. */
  readonly maxStep: number;
}

/** The five cron fields and their ranges. A name such as `JAN` stands for its position in `names`. */
const FIELDS: readonly Field[] = [
  { name: 'minute', min: 0, max: 59, names: '', maxStep: 60 },
  { name: 'hour', min: 0, max: 23, names: '', maxStep: 24 },
  { name: 'day of month', min: 1, max: 31, names: '', maxStep: 31 },
  { name: 'month', min: 1, max: 12, names: 'JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC', maxStep: 12 },
  { name: 'day of week', min: 0, max: 7, names: 'SUN MON TUE WED THU FRI SAT', maxStep: 7 },
];

/**
 * Validates a five-field cron expression. A valid one has the same meaning in croner, and matches at least once in four
 * years.
 */
export const cronExpressionError = (cron: string): string | undefined => {
  const parts = cron.trim().split(/\s+/);
  if (parts.length !== FIELDS.length || cron.length > 200) {
    return 'must have five fields: minute, hour, day of month, month, day of week, such as "0 2 * * SUN"';
  }
  const values = FIELDS.map((field, index) => valuesOf(parts[index] ?? '', field));
  const wrong = FIELDS.find((_, index) => values[index] === undefined);
  if (wrong !== undefined) {
    return `has a ${wrong.name} outside ${wrong.min} to ${wrong.max}, or in a form other than "*", "1", "1-5", "*/5" or "1,3"`;
  }
  const [, , days = [], months = []] = values;
  // Skips the check that the date exists if a day of the week is given too, because cron then fires when either field matches.
  if (
    parts[4] !== '*' ||
    months.some((month) => days.some((day) => day <= (MAX_DAYS_BY_MONTH[month - 1] ?? 0)))
  ) {
    return undefined;
  }
  return `never comes: no month of ${quotedValue(parts[3] ?? '')} has a day of ${quotedValue(parts[2] ?? '')}`;
};

/** The values of the five fields, minutes first, or `undefined` if a field is invalid. */
export const cronFieldValues = (cron: string): readonly (readonly number[])[] | undefined => {
  const parts = cron.trim().split(/\s+/);
  const values = FIELDS.flatMap((field, index) => [valuesOf(parts[index] ?? '', field) ?? []]);
  return parts.length === FIELDS.length && values.every(({ length }) => length > 0) ? values : undefined;
};

/** Days of each month in a leap year. */
const MAX_DAYS_BY_MONTH = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

/** The values that a field matches, or `undefined` if it is invalid. */
const valuesOf = (text: string, field: Field): readonly number[] | undefined => {
  const items = text.split(',').map((item) => itemValues(item, field));
  return items.every((item) => item !== undefined) ? items.flat() : undefined;
};

const itemValues = (item: string, field: Field): readonly number[] | undefined => {
  const match = /^(\*|[0-9A-Z]+(?:-[0-9A-Z]+)?)(?:\/([1-9]\d?))?$/i.exec(item);
  if (match === null) return undefined;
  const [, range = '', step = '1'] = match;
  if (Number(step) > field.maxStep) return undefined;
  if (range === '*') return valuesFrom(field.min, field.max, Number(step));
  const [first = '', second] = range.split('-');
  if (second === undefined && match[2] !== undefined) return undefined;
  const from = positionIn(first, field);
  const to = second === undefined ? from : lastPositionIn(second, field);
  if (from === undefined || to === undefined) return undefined;
  return from >= field.min && to <= field.max && from <= to ? valuesFrom(from, to, Number(step)) : undefined;
};

const valuesFrom = (from: number, to: number, step: number): readonly number[] =>
  Array.from({ length: Math.floor((to - from) / step) + 1 }, (_, index) => from + index * step);

const positionIn = (text: string, field: Field): number | undefined => {
  if (/^\d{1,2}$/.test(text)) return Number(text);
  const at = field.names === '' ? -1 : field.names.split(' ').indexOf(text.toUpperCase());
  return at < 0 ? undefined : at + field.min;
};

/** Returns the number for the end of a range. Sunday ends the week there, as in `SAT-SUN`. */
const lastPositionIn = (text: string, field: Field): number | undefined =>
  text.toUpperCase() === 'SUN' && field.max === 7 ? 7 : positionIn(text, field);
