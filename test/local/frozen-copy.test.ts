import { expect, it } from 'vitest';
import { frozenCopy } from '../../lib/local/frozen-copy.js';

it('keeps a key named __proto__ as data', () => {
  const text = '{"__proto__":{"a":1},"b":2}';
  expect(JSON.stringify(frozenCopy(JSON.parse(text)))).toBe(text);
});

it.each([2 ** 64, -(2 ** 64), Number.NaN, Number.POSITIVE_INFINITY])(
  'refuses %d, as the SDK does',
  (count) => {
    expect(() => frozenCopy({ list: [{ count }] })).toThrow('cannot store the number');
  },
);
