import { isDeepStrictEqual } from 'node:util';

export type ItemAttributes = Readonly<Record<string, unknown>>;

/** The values of a request's placeholders. */
export interface ExpressionPlaceholders {
  readonly names: Readonly<Record<string, string>>;
  readonly values: ItemAttributes;
}

/** A request that DynamoDB refuses by a `ValidationException`. */
export class InvalidDynamoRequestError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'InvalidRequest';
  }
}

type Value = (item: ItemAttributes, given: ExpressionPlaceholders) => unknown;
export type ItemPredicate = (item: ItemAttributes, given: ExpressionPlaceholders) => boolean;
/** @returns the item as it is after the update. */
export type ItemUpdate = (item: ItemAttributes, given: ExpressionPlaceholders) => ItemAttributes;

export interface ParsedExpression<Meaning> {
  readonly mean: Meaning;
  /** Placeholders that the text names, `#` and `:` included. */
  readonly uses: ReadonlySet<string>;
}

type Name = (given: ExpressionPlaceholders) => string;

const NAME = /^[#a-z_]/i;
const TOKEN = /\s*([#:]?\w+|<>|<=|>=|[=<>(),.+-])\s*/y;

/**
 * Tokenizes an expression.
 * @throws for invalid syntax, with its position.
 */
class Reader {
  readonly #text: string;
  readonly #tokens: string[] = [];
  readonly uses = new Set<string>();
  #next = 0;

  constructor(text: string) {
    this.#text = text;
    TOKEN.lastIndex = 0;
    for (let end = 0; end < text.length; end = TOKEN.lastIndex) {
      const [, token] = TOKEN.exec(text) ?? [];
      if (token === undefined)
        throw new InvalidDynamoRequestError(`Invalid expression: "${text.slice(end)}" in "${text}"`);
      this.#tokens.push(token);
    }
  }

  get ended(): boolean {
    return this.#next === this.#tokens.length;
  }

  /** Consumes the next token if it is one of these, ignoring case. */
  take(...wanted: readonly string[]): string | undefined {
    const token = this.#tokens[this.#next]?.toUpperCase();
    if (token === undefined || !wanted.includes(token)) return undefined;
    this.#next += 1;
    return token;
  }

  expect(token: string): void {
    if (this.take(token) === undefined) throw this.#unexpected();
  }

  /** A placeholder of a value. */
  value(): string {
    const token = this.#expected(/^:/);
    this.uses.add(token);
    return token;
  }

  /** An attribute's name, written out or by its placeholder. */
  name(): Name {
    const token = this.#expected(NAME);
    if (!token.startsWith('#')) return () => token;
    this.uses.add(token);
    return ({ names }) => names[token] ?? '';
  }

  seesName(): boolean {
    return NAME.test(this.#tokens[this.#next] ?? '');
  }

  #expected(pattern: RegExp): string {
    const token = this.#tokens[this.#next];
    if (token === undefined || !pattern.test(token)) throw this.#unexpected();
    this.#next += 1;
    return token;
  }

  separated<Part>(part: () => Part): readonly Part[] {
    const parts = [part()];
    while (this.take(',') !== undefined) parts.push(part());
    return parts;
  }

  #unexpected(): InvalidDynamoRequestError {
    return new InvalidDynamoRequestError(
      `Invalid expression: unexpected "${this.#tokens[this.#next] ?? ''}" in "${this.#text}"`,
    );
  }
}

/** Caches parsed expressions, because the same few recur in every call. */
const remembered = <Meaning>(
  parse: (reader: Reader) => Meaning,
): ((text: string) => ParsedExpression<Meaning>) => {
  const known = new Map<string, ParsedExpression<Meaning>>();
  return (text) => {
    const before = known.get(text);
    if (before) return before;
    const reader = new Reader(text);
    const mean = parse(reader);
    if (!reader.ended) reader.expect('the end');
    const parsed = { mean, uses: reader.uses };
    known.set(text, parsed);
    return parsed;
  };
};

/** Comparing absent values or different types gives false, except with `<>`. */
const COMPARISONS: Readonly<Record<string, (left: unknown, right: unknown) => boolean>> = {
  '=': (left, right) => left !== undefined && isDeepStrictEqual(left, right),
  '<>': (left, right) => !isDeepStrictEqual(left, right),
  '<': (left, right) => compared(left, right) < 0,
  '<=': (left, right) => compared(left, right) <= 0,
  '>': (left, right) => compared(left, right) > 0,
  '>=': (left, right) => compared(left, right) >= 0,
};

/** Compares two numbers or two strings. Returns NaN for values that cannot be compared. */
function compared(left: unknown, right: unknown): number {
  if (typeof left === 'number' && typeof right === 'number') return left - right;
  if (typeof left !== 'string' || typeof right !== 'string') return Number.NaN;
  if (left === right) return 0;
  return left < right ? -1 : 1;
}

type Path = (given: ExpressionPlaceholders) => readonly string[];

function steps(reader: Reader): Path {
  const names = [reader.name()];
  while (reader.take('.') !== undefined) names.push(reader.name());
  return (given) => names.map((name) => name(given));
}

function path(reader: Reader): Value {
  const way = steps(reader);
  return (item, given) => way(given).reduce<unknown>((value, step) => Object(value)[step], item);
}

function operand(reader: Reader): Value {
  if (reader.seesName()) return path(reader);
  const name = reader.value();
  return (_, { values }) => values[name];
}

function either(reader: Reader): ItemPredicate {
  const parts = [both(reader)];
  while (reader.take('OR') !== undefined) parts.push(both(reader));
  return (item, given) => parts.some((holds) => holds(item, given));
}

function both(reader: Reader): ItemPredicate {
  const parts = [claim(reader)];
  while (reader.take('AND') !== undefined) parts.push(claim(reader));
  return (item, given) => parts.every((holds) => holds(item, given));
}

function claim(reader: Reader): ItemPredicate {
  if (reader.take('(') !== undefined) {
    const inner = either(reader);
    reader.expect(')');
    return inner;
  }
  const called = reader.take('ATTRIBUTE_EXISTS', 'ATTRIBUTE_NOT_EXISTS', 'BEGINS_WITH');
  if (called !== undefined) {
    reader.expect('(');
    const holds = called === 'BEGINS_WITH' ? begins(reader) : exists(reader, called === 'ATTRIBUTE_EXISTS');
    reader.expect(')');
    return holds;
  }
  const left = operand(reader);
  if (reader.take('BETWEEN') !== undefined) return between(reader, left);
  const compares = COMPARISONS[reader.take(...Object.keys(COMPARISONS)) ?? ''];
  if (compares === undefined) reader.expect('a comparison');
  const right = operand(reader);
  return (item, given) => compares?.(left(item, given), right(item, given)) ?? false;
}

function exists(reader: Reader, wanted: boolean): ItemPredicate {
  const value = path(reader);
  return (item, given) => (value(item, given) !== undefined) === wanted;
}

function begins(reader: Reader): ItemPredicate {
  const value = path(reader);
  reader.expect(',');
  const prefix = operand(reader);
  return (item, given) => {
    const [text, start] = [value(item, given), prefix(item, given)];
    return typeof text === 'string' && typeof start === 'string' && text.startsWith(start);
  };
}

function between(reader: Reader, value: Value): ItemPredicate {
  const from = operand(reader);
  reader.expect('AND');
  const to = operand(reader);
  return (item, given) =>
    compared(value(item, given), from(item, given)) >= 0 &&
    compared(value(item, given), to(item, given)) <= 0;
}

type Assignment = (
  item: ItemAttributes,
  given: ExpressionPlaceholders,
) => readonly [attribute: string, value: unknown];

function assigned(reader: Reader): Assignment {
  const name = reader.name();
  reader.expect('=');
  const value = sum(reader);
  return (item, given) => {
    const result = value(item, given);
    if (result === undefined) {
      throw new InvalidDynamoRequestError(
        'The provided expression refers to an attribute that does not exist in the item',
      );
    }
    return [name(given), result];
  };
}

function firstOf(reader: Reader): Value {
  reader.expect('(');
  const present = path(reader);
  reader.expect(',');
  const otherwise = operand(reader);
  reader.expect(')');
  return (item, given) => present(item, given) ?? otherwise(item, given);
}

function sum(reader: Reader): Value {
  const left = reader.take('IF_NOT_EXISTS') === undefined ? operand(reader) : firstOf(reader);
  if (reader.take('+') === undefined) return left;
  const right = operand(reader);
  return (item, given) => {
    const [one, other] = [left(item, given), right(item, given)];
    if (typeof one === 'number' && typeof other === 'number') return one + other;
    throw new InvalidDynamoRequestError('An operand in the update expression has an incorrect data type');
  };
}

/** Parses the subset of conditions, key conditions and filters that Holdfast uses. */
export const parseConditionExpression = remembered<ItemPredicate>(either);

/** Parses `SET` of top-level attributes, and `REMOVE` of any path. */
export const parseUpdateExpression = remembered<ItemUpdate>((reader) => {
  const sets = reader.take('SET') === undefined ? [] : reader.separated(() => assigned(reader));
  const removes = reader.take('REMOVE') === undefined ? [] : reader.separated(() => steps(reader));
  return (item, given) => {
    const set = sets.map((assign) => assign(item, given));
    const removed = removes.map((way) => way(given));
    const touched = [...set.map(([attribute]) => attribute), ...removed.map((way) => way.join('.'))];
    if (new Set(touched).size < touched.length) {
      throw new InvalidDynamoRequestError(
        `Two document paths overlap with each other: ${touched.join(', ')}`,
      );
    }
    return { ...removed.reduce(without, item), ...Object.fromEntries(set) };
  };
});

function without(item: ItemAttributes, [step = '', ...inside]: readonly string[]): ItemAttributes {
  const { [step]: value, ...others } = item;
  return inside.length === 0 ? others : { ...item, [step]: without(Object(value), inside) };
}

export const parseProjectionExpression = remembered<ItemUpdate>((reader) => {
  const shown = reader.separated(() => reader.name());
  return (item, given) => {
    const wanted = new Set(shown.map((name) => name(given)));
    return Object.fromEntries(Object.entries(item).filter(([name]) => wanted.has(name)));
  };
});
