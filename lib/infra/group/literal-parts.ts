import { Token, Tokenization } from 'aws-cdk-lib';

/**
 * Matches the placeholders that `StringParameter.valueFromLookup` and the subnets of `Vpc.fromLookup` have until the CDK has looked
 * them up.
 */
const DUMMY = /^(?:dummy-value-for-|[ps]-(?:12345|67890)$)/;

/** The literal parts around the tokens of an unresolved value, or `undefined` for a value that synth knows. */
export function literalPartsAroundTokens(value: unknown): readonly string[] | undefined {
  if (typeof value === 'string' && DUMMY.test(value)) return [];
  if (!Token.isUnresolved(value)) return undefined;
  if (typeof value !== 'string') return [];
  const fragments = Tokenization.reverseString(value).mapTokens({ mapToken: () => '\0' });
  return String(fragments.join({ join: (left, right) => `${left ?? ''}${right ?? ''}` })).split('\0');
}
