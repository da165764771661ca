import { EC2ServiceException } from '@aws-sdk/client-ec2';
import type { ServiceErrorFactory } from '../faults/faults.js';

/** An EC2 error as the SDK's exception class, with the code as its `name` (EC2 API Reference, "Error codes"). */
export const refusal = (code: string, message: string, status = 400): EC2ServiceException =>
  new EC2ServiceException({
    name: code,
    message,
    $fault: status < 500 ? 'client' : 'server',
    $metadata: { httpStatusCode: status, requestId: 'local', attempts: 1, totalRetryDelay: 0 },
  });

/** EC2's error for IDs that do not exist. */
export const ec2NotFoundError = (code: string, what: string, ids: readonly string[]): EC2ServiceException =>
  refusal(
    code,
    ids.length === 1
      ? `The ${what} ID '${ids[0]}' does not exist`
      : `The ${what} IDs '${ids.join(', ')}' do not exist`,
  );

export const invalidValueError = (parameter: string, value: unknown, because = ''): EC2ServiceException =>
  refusal(
    'InvalidParameterValue',
    `Value (${String(value)}) for parameter ${parameter} is invalid.${because ? ` ${because}` : ''}`,
  );

export const invalidCombinationError = (message: string): EC2ServiceException =>
  refusal('InvalidParameterCombination', message);

/** The answer to a dry run that would have succeeded. EC2 API Reference, RunInstances: `DryRun`. */
export const dryRunSucceededError = (): EC2ServiceException =>
  refusal('DryRunOperation', 'Request would have succeeded, but DryRun flag is set.', 412);

/**
 * Returns EC2's error for a throttled call or an outage: `RequestLimitExceeded` (client) or `Unavailable` (server). See the EC2 API
 * Reference, "Error codes".
 */
export const ec2FaultError: ServiceErrorFactory = (fault) =>
  fault === 'throttle'
    ? refusal('RequestLimitExceeded', 'Request limit exceeded.', 503)
    : refusal('ServiceUnavailable', 'The service is unavailable. Please try again shortly.', 503);
