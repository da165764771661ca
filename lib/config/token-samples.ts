import type { Json } from '../core/base/json.js';

/** A CDK token: a value that is not known until the stack is deployed. */
export interface UnresolvedToken {
  /** A number that is unique to this token, so that different tokens get different sample values. */
  readonly number: number;
  /** The literal parts before, between and after the tokens of a text. Empty for other types. */
  readonly literals: readonly string[];
}

/** One set of sample values that stand in for a group's CDK tokens during validation. */
export interface TokenSamples {
  /** Returns the sample values to try for a token. The first that the key's schema accepts is used. */
  readonly of: (value: UnresolvedToken) => readonly Json[];
  /** The length of an unresolved list. */
  readonly listLength: number;
}

/**
 * The length of the longest sample list. A list may have at most five target groups, and a quorum needs an odd number of logical
 * IDs.
 */
export const MAX_SAMPLE_LIST_LENGTH = 5;

const textOf = (number: number): string => `text-${number}`;
const addressOf = (number: number): string => `10.0.${Math.floor(number / 200)}.${(number % 200) + 10}`;
const idsOf = (number: number): readonly string[] => [
  `subnet-${number}`,
  `sg-${number}`,
  `ami-${number}`,
  `t${number}.small`,
  `arn:aws:elasticloadbalancing:eu-west-1:123456789012:targetgroup/t${number}/0`,
  `snap-${number}`,
];
const AMOUNTS = ['1h', '50%', 3, 1, true];

/**
 * The sample values with which a group that has CDK tokens is checked for errors. There are sets for addresses and for names,
 * because a logical ID may be either and a group cannot mix them. Add no set here: it would trigger further rules, and could fail
 * the synth of an unchanged app.
 */
export const BASIC_TOKEN_SAMPLES: readonly TokenSamples[] = [
  { of: ({ number }) => [addressOf(number), textOf(number), ...idsOf(number), ...AMOUNTS], listLength: 3 },
  { of: ({ number }) => [textOf(number), addressOf(number), ...idsOf(number), ...AMOUNTS], listLength: 3 },
];

const SHEBANG = '#!/bin/sh';
const SMALL = ['1s', '1m', '10m', '1%', 0, 1, false];
const LARGE = ['720h', '12h', '2h', '100%', 1000, 99];

const rareTextsOf = (number: number): readonly string[] => [
  `https://sqs.eu-west-1.amazonaws.com/123456789012/q${number}`,
  `arn:aws:lambda:eu-west-1:123456789012:function:f${number}`,
  `arn:aws:iam::123456789012:instance-profile/p${number}`,
  `lt-${number}`,
  `eni-${number}`,
  `/path-${number}`,
  '1',
  'UTC',
  '0 3 * * *',
];

/** Fills in the tokens of a text. A token at the start of a text may complete a script's first line. */
const withLiterals = ({ number, literals }: UnresolvedToken, isScript: boolean): readonly string[] => {
  const [first = '', ...rest] = literals;
  if (isScript && SHEBANG.startsWith(first)) return [`${SHEBANG}${rest.join(`token-${number}`)}`];
  return literals.join('') === '' ? [] : [literals.join(`token-${number}`)];
};

/**
 * Returns sets of sample values for CDK tokens that vary in every way that affects a rule between keys. They are used to find
 * warnings, and to drop errors that only some samples cause.
 * @param sizes the group's literal sizes, since an unresolved size may have to lie between two of them.
 */
export const variedTokenSamples = (sizes: readonly number[]): readonly TokenSamples[] =>
  [[], LARGE, SMALL, ...sizes.map((size) => [size])].flatMap((amounts) =>
    (['address', 'name', 'script'] as const).flatMap((kind) =>
      [3, 1, MAX_SAMPLE_LIST_LENGTH].map(
        (listLength): TokenSamples => ({
          listLength,
          of: (value) => [
            ...withLiterals(value, kind === 'script'),
            ...(kind === 'address' ? [addressOf, textOf] : [textOf, addressOf]).map((of) => of(value.number)),
            ...idsOf(value.number),
            ...amounts,
            ...AMOUNTS,
            ...rareTextsOf(value.number),
          ],
        }),
      ),
    ),
  );
