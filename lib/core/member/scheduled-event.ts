import { contentHash } from '../base/content-hash.js';
import type { InstanceId, Instant } from '../base/ids.js';

/** Maintenance that EC2 has scheduled for an instance, and has neither completed nor cancelled. */
export interface ScheduledEvent {
  /** EC2's event code. */
  readonly code: string;
  /** The earliest start of the maintenance. */
  readonly at: Instant;
}

/** Whether the instance does not run again by itself after this event. Any other event is a reboot or a short maintenance. */
export const isRetirementEvent = ({ code }: ScheduledEvent): boolean =>
  code === 'instance-retirement' || code === 'instance-stop';

export const scheduledEventText = ({ code, at }: ScheduledEvent): string =>
  `${code} at ${new Date(at).toISOString()}`;

/** Returns a hash of the members' scheduled events, or `undefined` without any. A pass stores it, and the sweep compares it. */
export const scheduledEventsDigest = (
  members: readonly { readonly id: InstanceId; readonly scheduled?: readonly ScheduledEvent[] | undefined }[],
): string | undefined => {
  const lines = members.flatMap(({ id, scheduled = [] }) =>
    scheduled.map(({ code, at }) => `${id} ${code} ${at}`),
  );
  return lines.length === 0 ? undefined : contentHash(lines.sort());
};
