import { expect, it } from 'vitest';
import { callFailureKindOf } from '../../lib/aws/calls/call-errors.js';
import { translateDynamoError } from '../../lib/aws/dynamo/dynamo-errors.js';
import { translateEc2Error } from '../../lib/aws/ec2/ec2-errors.js';
import { translateSsmError } from '../../lib/aws/ssm-node-shell.js';
import { ThrottledError } from '../../lib/core/base/errors.js';

const verdicts = (name: string) => {
  const error = Object.assign(new Error('refused'), { name });
  const adapters = [translateDynamoError, translateEc2Error, translateSsmError].map(
    (translate) => translate(error) instanceof ThrottledError,
  );
  return [callFailureKindOf(error) === 'throttled', ...adapters];
};

it.each([
  'RateExceeded',
  'TooManyUpdates',
  'LimitExceeded',
  'RequestLimitExceeded',
  'RequestThrottled',
  'SlowDown',
])('treats %s as throttling in the adapters and in status', (code) =>
  expect(verdicts(code)).not.toContain(false),
);

it.each([
  'VcpuLimitExceeded',
  'VolumeModificationRateExceeded',
  'TooManyTargetsException',
  'ExecutionLimitExceeded',
])('does not take the quota %s for throttling', (code) => expect(verdicts(code)).not.toContain(true));
