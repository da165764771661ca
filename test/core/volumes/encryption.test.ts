import { expect, it } from 'vitest';
import { allowsKmsKeyChange, lacksDeclaredEncryption } from '../../../lib/core/volumes/encryption.js';

const ARN = 'arn:aws:kms:eu-west-1:123456789012:key/1111';
const UNDER_KEY = { encrypted: true, kmsKey: ARN } as const;
const keyed = (kmsKey?: string) => ({ encrypted: true, ...(kmsKey && { kmsKey }) });

it.each([
  [{}, keyed(), true],
  [{}, keyed('alias/data'), true],
  [{}, {}, false],
  [UNDER_KEY, {}, false],
  [UNDER_KEY, keyed(ARN), false],
  [UNDER_KEY, keyed('1111'), false],
  [UNDER_KEY, keyed('111'), true],
  [UNDER_KEY, keyed('alias/data'), false],
])('judges whether the volume %j lacks the declared %j', (seen, declared, lacks) => {
  expect(lacksDeclaredEncryption(seen, declared)).toBe(lacks);
});

it.each([
  [undefined, ARN, true],
  ['alias/data', '1111', true],
  [undefined, '2222', false],
  [ARN, 'alias/data', false],
  ['2222', undefined, true],
  [ARN, undefined, false],
  ['alias/data', undefined, false],
])("judges the change of a volume's declared key from %s to %s", (old, next, isAllowed) => {
  expect(allowsKmsKeyChange(UNDER_KEY, keyed(old), keyed(next))).toBe(isAllowed);
});
