/** The names of the pairs whose first type is not assignable to the second, or `'compatible'`. */
export type Broken<Pairs extends Record<keyof Pairs, readonly [unknown, unknown]>> = {
  readonly [Name in keyof Pairs]: [Pairs[Name][0]] extends [Pairs[Name][1]] ? never : Name;
}[keyof Pairs] extends infer Names
  ? [Names] extends [never]
    ? 'compatible'
    : Names
  : never;

/** Input is still accepted. Keys are compared too, because an object is assignable to a type that lacks its optional keys. */
export type Accepted<Then, Now, Constructs extends PropertyKey = never> = [
  [Omit<Then, Constructs>, keyof Then],
  [Omit<Now, Constructs>, keyof Now],
];

/** Output still has every key, with a type that fits. */
export type Returned<Then, Now> = [[Now, keyof Then], [Then, keyof Now]];

/** The cases that a program tells apart when it reads a value. */
type Kind<T> = T extends string
  ? 'string'
  : T extends number
    ? 'number'
    : T extends boolean
      ? 'boolean'
      : T extends readonly unknown[]
        ? 'list'
        : T extends object
          ? 'object'
          : T;

/** The items of a list, or a plain object. Classes and interfaces are the CDK's, or are compared on their own. */
type Contents<T> = T extends readonly (infer Item)[]
  ? Contents<Item>
  : T extends Readonly<Record<string, unknown>>
    ? T
    : never;

/**
 * The paths at which a program that reads an input type of a release no longer compiles: the key is gone or has become optional, or it
 * can hold another kind of value.
 */
export type Unreadable<Then, Now, Path extends string> = [Then] extends [never]
  ? never
  : {
      [Key in keyof Then & string]-?: Key extends keyof Now
        ? [Kind<Now[Key]>] extends [Kind<Then[Key]>]
          ? Unreadable<Contents<Then[Key]>, Contents<Now[Key]>, `${Path}.${Key}`>
          : `${Path}.${Key}`
        : `${Path}.${Key}`;
    }[keyof Then & string];
