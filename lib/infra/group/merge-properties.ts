import { Fn, Token } from 'aws-cdk-lib';
import { isPlainObject } from '../../config/check-declared.js';

/** Makes the keys of every map optional. The items of a list stay complete. */
export type DeepPartial<T> = T extends readonly unknown[]
  ? T
  : T extends object
    ? { readonly [Key in keyof T]?: DeepPartial<T[Key]> }
    : T;

/** Maps merge, lists append, and any other written value wins. */
export function mergeProperties(base: unknown, written: unknown): unknown {
  if (written === undefined) return base;
  if (Array.isArray(base) && Array.isArray(written)) return appended(base, written);
  if (!isPlainObject(base) || !isPlainObject(written)) return written;
  return Object.fromEntries(
    Object.keys({ ...base, ...written }).map((key) => [key, mergeProperties(base[key], written[key])]),
  );
}

/** Only CloudFormation can append to a list that is a token. */
const appended = (first: string[], second: string[]): readonly string[] =>
  Token.isUnresolved(first) || Token.isUnresolved(second)
    ? Fn.split('\n', `${Fn.join('\n', first)}\n${Fn.join('\n', second)}`)
    : [...first, ...second];
