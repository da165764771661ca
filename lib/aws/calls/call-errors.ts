import type { CallFailureKind } from '../../core/state/failure.js';
import { truncateText } from '../../core/text/issue-path.js';
import { isThrottling } from '../is-throttling.js';
import { isOutcomeUnknownError } from '../lost-answer.js';

/** These patterns match parts of AWS's error codes. */
const DENIED = /AccessDenied|Unauthorized|NotAuthorized|Forbidden/;
const EXPECTED_REFUSAL_CODES =
  /NotFound|NoSuchKey|NoSuchVersion|AlreadyExists|ConditionalCheckFailed|PreconditionFailed|InvalidInstanceId|InvalidTarget/;
/** EC2 reports a lack of capacity as a server error. */
const NO_CAPACITY = /^Insufficient|Capacity/;

const MAX_CALL_ERROR_LENGTH = 600;

export const callFailureKindOf = (error: Error): CallFailureKind => {
  if (DENIED.test(error.name)) return 'denied';
  if (isThrottling(error)) return 'throttled';
  return isOutcomeUnknownError(error) && !NO_CAPACITY.test(error.name) ? 'unanswered' : 'refused';
};

/**
 * Whether the error is an expected refusal about one resource, and not a failure of the service. EC2's refusals count as expected,
 * because they are reported as problems of the affected group.
 */
export const isExpectedRefusal = (action: string, error: Error): boolean =>
  callFailureKindOf(error) === 'refused' &&
  (action.startsWith('ec2:') ||
    EXPECTED_REFUSAL_CODES.test(error.name) ||
    (action.includes(':Get') && error.name.includes('DoesNotExist')));

/** The error's text, without the encoded details that EC2 appends to a denial. */
export const callErrorMessage = (error: unknown): string =>
  truncateText(String(error).split(' Encoded authorization failure message')[0] ?? '', MAX_CALL_ERROR_LENGTH);

interface BatchOutput {
  readonly Entries?: readonly { readonly ErrorCode?: string; readonly ErrorMessage?: string }[];
  readonly Successful?: readonly unknown[];
  readonly Failed?: readonly { readonly Code?: string; readonly Message?: string }[];
}

/** Returns an error if every entry of a batch has failed. PutEvents and SendMessageBatch succeed even then. */
export const wholeBatchError = ({ Entries, Successful, Failed }: BatchOutput): Error | undefined => {
  const event = Entries?.every(({ ErrorCode }) => ErrorCode) ? Entries[0] : undefined;
  const message = Successful?.length ? undefined : Failed?.[0];
  const name = event?.ErrorCode ?? message?.Code;
  return name === undefined
    ? undefined
    : Object.assign(new Error(event?.ErrorMessage ?? message?.Message), { name });
};
