import { EC2ServiceException } from '@aws-sdk/client-ec2';
import {
  AddressInUseError,
  InsufficientCapacityError,
  LaunchRefusedError,
  QuotaUsedUpError,
  ThrottledError,
  TokenMismatchError,
  UnansweredError,
} from '../../core/base/errors.js';
import { isThrottling } from '../is-throttling.js';
import { isOutcomeUnknownError } from '../lost-answer.js';
import { launchRefusalDetailsOf } from './refusal-of.js';

/** The classes of EC2's error codes. */
export type Ec2ErrorKind =
  /** Capacity is insufficient. Another zone or type may have some. */
  | 'no-room'
  /** The region's quota for this market and these instance families is used up. */
  | 'no-quota'
  /** The private address or network interface is still in use. */
  | 'address-in-use'
  /** The client token was used with other parameters. */
  | 'token-mismatch'
  /** The instances of the client token are terminated. */
  | 'token-ended'
  /** Too many requests in this account. */
  | 'throttled'
  /** EC2 had an internal error. The request may have taken effect. */
  | 'unanswered'
  /** The dry run would have succeeded. */
  | 'would-succeed'
  /** The instance has termination protection or stop protection. */
  | 'protected'
  | 'unknown-instance'
  | 'unauthorised';

/**
 * Classifies EC2's error codes (EC2 Developer Guide, "Error codes for the Amazon EC2 API"). Any other code is a
 * refusal. The code takes precedence over the HTTP status, because EC2 reports insufficient capacity with 500. The
 * quota on volumes is not listed, because neither another zone nor another market helps.
 */
const MEANINGS: ReadonlyMap<string, Ec2ErrorKind> = new Map([
  ['InsufficientInstanceCapacity', 'no-room'],
  // These two codes are listed under "Server error codes". They need entries, because any other server error is treated as a call
  // with an unknown outcome.
  ['InsufficientAddressCapacity', 'no-room'],
  ['InsufficientVolumeCapacity', 'no-room'],
  ['InsufficientCapacity', 'no-room'],
  ['InsufficientCapacityOnHost', 'no-room'],
  ['InsufficientFreeAddressesInSubnet', 'no-room'],
  ['InsufficientHostCapacity', 'no-room'],
  ['InsufficientReservedInstanceCapacity', 'no-room'],
  ['InsufficientReservedInstancesCapacity', 'no-room'],
  ['ReservationCapacityExceeded', 'no-room'],
  ['SpotMaxPriceTooLow', 'no-room'],
  ['UnfulfillableCapacity', 'no-room'],
  ['InstanceLimitExceeded', 'no-quota'],
  ['MaxSpotInstanceCountExceeded', 'no-quota'],
  ['VcpuLimitExceeded', 'no-quota'],
  // The type does not exist in that zone.
  ['Unsupported', 'no-room'],
  ['InvalidIPAddress.InUse', 'address-in-use'],
  ['InvalidNetworkInterface.InUse', 'address-in-use'],
  ['IdempotentParameterMismatch', 'token-mismatch'],
  ['IdempotentInstanceTerminated', 'token-ended'],
  ['InternalError', 'unanswered'],
  ['InternalFailure', 'unanswered'],
  ['ServiceUnavailable', 'unanswered'],
  ['Unavailable', 'unanswered'],
  ['DryRunOperation', 'would-succeed'],
  ['OperationNotPermitted', 'protected'],
  ['InvalidInstanceID.NotFound', 'unknown-instance'],
  ['UnauthorizedOperation', 'unauthorised'],
  ['AccessDenied', 'unauthorised'],
]);

/**
 * The only code which means that an instance type is short in a whole zone. The other codes for insufficient capacity concern one
 * subnet, host, reservation or price.
 */
const TYPE_IS_SHORT = 'InsufficientInstanceCapacity';

export const ec2ErrorKindOf = (error: unknown): Ec2ErrorKind | undefined => {
  if (isThrottling(error)) return 'throttled';
  const known = error instanceof Error ? MEANINGS.get(error.name) : undefined;
  return known ?? (isOutcomeUnknownError(error) ? 'unanswered' : undefined);
};

/** An authorization error ends with a kilobyte of encoded details, which users cannot read. */
const ENCODED = /\s?Encoded authorization failure message:.*/s;

/** Formats an error as `<code>: <message>`. */
export const ec2ErrorText = (error: unknown): string => {
  if (!(error instanceof Error)) return String(error);
  return `${error.name}: ${error.message.replace(ENCODED, '')}`;
};

/** Translates throttling and lost responses. Other errors are returned unchanged. */
export function translateEc2Error(error: unknown): unknown {
  const meaning = ec2ErrorKindOf(error);
  if (meaning === 'throttled') return new ThrottledError(ec2ErrorText(error), { cause: error });
  if (meaning === 'unanswered') return new UnansweredError(ec2ErrorText(error), { cause: error });
  return error;
}

/**
 * Translates an error of RunInstances to Holdfast's errors. An error that did not come from EC2 is returned unchanged, because it
 * does not show whether instances were launched.
 */
export function translateLaunchError(error: unknown): unknown {
  const words = ec2ErrorText(error);
  const options = { cause: error };
  switch (ec2ErrorKindOf(error)) {
    case 'no-room':
      return new InsufficientCapacityError(words, {
        ...options,
        forAll: error instanceof Error && error.name === TYPE_IS_SHORT,
        refusal: error instanceof Error ? launchRefusalDetailsOf(error) : {},
      });
    case 'no-quota':
      return new QuotaUsedUpError(error instanceof Error ? error.name : '', words, options);
    case 'address-in-use':
      return new AddressInUseError(words, options);
    case 'token-mismatch':
      return new TokenMismatchError(words, options);
    case 'token-ended':
      return new TokenMismatchError(words, { ...options, ended: true });
    case 'throttled':
    case 'unanswered':
      return translateEc2Error(error);
    default:
      return error instanceof EC2ServiceException
        ? new LaunchRefusedError(error.name, words, { ...options, refusal: launchRefusalDetailsOf(error) })
        : error;
  }
}
