import type { LaunchRefusalClass, LaunchRefusalDetails } from '../../core/base/errors.js';

/**
 * The resource that a refusal concerns, by the part of the error code before its dot (EC2 Developer Guide, "Error codes for the
 * Amazon EC2 API"). A new security group can be unknown for a while (same guide, "Eventual consistency").
 */
const SUBJECTS: ReadonlyMap<string, NonNullable<LaunchRefusalDetails['subject']>> = new Map([
  ['InvalidAMIID', 'image'],
  ['InvalidSubnetID', 'subnet'],
  ['InvalidKeyPair', 'key-pair'],
  ['InvalidGroup', 'security-group'],
  ['InvalidLaunchTemplateId', 'template'],
  ['InvalidLaunchTemplateName', 'template'],
]);

/** The class of a refusal, by the part of the error code before its dot, from the same list. */
const CLASSES: ReadonlyMap<string, LaunchRefusalClass> = new Map([
  ['UnauthorizedOperation', 'launch-denied'],
  ['AccessDenied', 'launch-denied'],
  ['Blocked', 'account-restricted'],
  ['OptInRequired', 'account-restricted'],
  ['PendingVerification', 'account-restricted'],
  ['ReservationCapacityExceeded', 'reservation-unusable'],
  ['InvalidCapacityReservationId', 'reservation-unusable'],
  ['InsufficientCapacityOnHost', 'host-full'],
  ['InsufficientFreeAddressesInSubnet', 'subnet-full'],
  ['SpotMaxPriceTooLow', 'spot-price-too-low'],
  ['Unsupported', 'type-not-offered'],
]);

/**
 * The messages about an invalid instance profile, which has no error code of its own. Terraform's `aws_instance` retries the same
 * two messages while IAM propagates.
 */
const PROFILE_MESSAGES = ['Invalid IAM Instance Profile', 'has no associated IAM Roles'];

/**
 * Returns which part of a launch EC2 has refused. An unknown error names no part, and counts only against the capacity pool that
 * was tried.
 */
export const launchRefusalDetailsOf = ({ name, message }: Error): LaunchRefusalDetails => {
  const [code = ''] = name.split('.');
  const known = CLASSES.get(code) ?? (code.endsWith('LimitExceeded') ? 'resource-quota-full' : undefined);
  if (known !== undefined) return { class: known };
  const subject = SUBJECTS.get(code);
  if (subject !== undefined)
    return name === 'InvalidGroup.NotFound' ? { subject, transient: true } : { subject };
  if (name !== 'InvalidParameterValue' && name !== 'InvalidParameterCombination') return {};
  if (PROFILE_MESSAGES.some((text) => message.includes(text))) return { subject: 'profile', transient: true };
  // The messages about an image's architecture, boot mode or ENA driver all contain "instance type".
  return message.includes('instance type') ? { subject: 'type' } : {};
};
