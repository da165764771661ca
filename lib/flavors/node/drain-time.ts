import type { DrainDeadline } from '../../ports/flavor.js';

const SECONDS = '^[1-9][0-9]{0,11}$';

/** The document parameters that tell a drain how long it may wait. */
export const DRAIN_TIME_PARAMETERS = {
  Until: { description: 'End of the drain, in Unix seconds', pattern: SECONDS },
  Left: { description: 'Seconds from sending until then', pattern: SECONDS },
  Timeout: { description: 'Seconds for the whole drain', pattern: SECONDS },
};

const seconds = (ms: number): string => String(Math.max(1, Math.floor(ms / 1000)));

export const drainTimeoutParameterValues = ({
  now,
  until,
  timeoutSeconds,
}: DrainDeadline): Record<keyof typeof DRAIN_TIME_PARAMETERS, string> => ({
  Until: seconds(until),
  Left: seconds(until - now),
  Timeout: seconds(timeoutSeconds * 1000),
});
