import { Fn, Token } from 'aws-cdk-lib';
import { isPlainObject } from '../../config/check-declared.js';

/** Makes the keys of every map optional. The items of a list stay complete. */
export type DeepPartial<T> = T extends readonly unknown[]
  ? T
  : T extends object
    ? { readonly [Key in keyof T]?: DeepPartial<T[Key]> }
    : T;

/** Merges the user's properties over derived ones. Maps merge, lists append, and any other value of the user wins. */
export function mergeProperties(base: unknown, written: unknown): unknown {
  if (written === undefined) return base;
  if (Array.isArray(base) && Array.isArray(written)) return appended(base, written);
  if (!isPlainObject(base) || !isPlainObject(written)) return written;
  return Object.fromEntries(
    Object.keys({ ...base, ...written }).map((key) => [key, mergeProperties(base[key], written[key])]),
  );
}

/** Concatenates two lists. If one is a token, only CloudFormation can do that. */
const appended = (first: string[], second: string[]): readonly string[] =>
  Token.isUnresolved(first) || Token.isUnresolved(second)
    ? Fn.split('\n', `${Fn.join('\n', first)}\n${Fn.join('\n', second)}`)
    : [...first, ...second];
