/** The copies made by this module. They are frozen, so they can be shared instead of copied again. */
const copies = new WeakSet<object>();

/**
 * A frozen deep copy of plain data, without `undefined`.
 * @param isText the table stores the value as JSON text, which holds any number.
 * @throws {TypeError} for a value that a table cannot store, such as a date.
 */
export function frozenCopy<T>(value: T, isText = false): T {
  return copyOf(value, isText) as T;
}

function copyOf(value: unknown, isText: boolean): unknown {
  // Refuses numbers outside the safe integer range, and NaN, as `convertToNumberAttr` of `@aws-sdk/util-dynamodb` does.
  if (typeof value === 'number' && !isText && !(Math.abs(value) <= Number.MAX_SAFE_INTEGER))
    throw new TypeError(`a table cannot store the number ${value}`);
  if (typeof value !== 'object' || value === null || copies.has(value)) return value;
  const copy = Array.isArray(value)
    ? value.filter(isPresent).map((it) => copyOf(it, isText))
    : fieldsOf(value, isText);
  copies.add(copy);
  return Object.freeze(copy);
}

const isPresent = (value: unknown): boolean => value !== undefined;

function fieldsOf(value: object, isText: boolean): object {
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) {
    throw new TypeError(`a table stores plain data only, not a ${value.constructor.name}`);
  }
  const fields = value as Readonly<Record<string, unknown>>;
  // A key `__proto__` has to exist before it is assigned, or the assignment sets the prototype.
  const copy: Record<string, unknown> = Object.hasOwn(value, '__proto__') ? { ['__proto__']: null } : {};
  for (const key in fields) if (isPresent(fields[key])) copy[key] = copyOf(fields[key], isText);
  return copy;
}
