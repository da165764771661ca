import type { Instant } from './base/ids.js';
import { lastLine } from './text/last-line.js';

/*
 * Systems Manager delivers a command until its delivery timeout plus its document's timeout have passed, which can be hours (User
 * Guide, "Understanding command statuses"). So a script that changes anything first compares the node's clock with a deadline.
 */

/** The exit code of a command that reached its node after its deadline, and changed nothing. */
export const EXPIRED_EXIT_CODE = 69;

/** The value of the variable `Deadline` in a command that is sent without one. */
export const NO_COMMAND_DEADLINE = 'none';

/** A node's clock may be this far ahead without shortening the time for delivery. */
const CLOCK_ALLOWANCE_SECONDS = 60;

/** Returns the latest time, in Unix seconds, at which a node may start an SSM command that is sent now. */
export const commandStartDeadline = (now: Instant, deliverySeconds: number): number =>
  Math.ceil(now / 1000 + deliverySeconds) + CLOCK_ALLOWANCE_SECONDS;

/** The line that an expired script prints on standard error. Both values are Unix seconds. */
export const commandExpiredLine = (deadline: string, nodeTime: string): string =>
  `holdfast: the command expired at ${deadline}, and the time on this node is ${nodeTime}`;

const EXPIRED_LINE = /^holdfast: the command expired at (\d{1,12}), and the time on this node is (\d{1,12})$/;

/** The first lines of every script that changes a node or a cluster. */
export const DEADLINE_CHECK_SCRIPT = [
  `if [ "\${Deadline:-${NO_COMMAND_DEADLINE}}" != ${NO_COMMAND_DEADLINE} ] && [ "$(date +%s)" -gt "$Deadline" ]; then`,
  `  echo "${commandExpiredLine('$Deadline', '$(date +%s)')}" >&2`,
  `  exit ${EXPIRED_EXIT_CODE}`,
  'fi',
  '',
].join('\n');

/** A node's clock counts as synchronized if it is at most this many seconds ahead of the control plane's. */
const SYNCHRONIZED_SECONDS = 5;

/**
 * Returns why an SSM command reached its node after its deadline; `undefined` if it did not expire. The cause is the node's clock
 * if the node printed a time that is still in the future.
 * @param now when the output was read.
 */
export const commandExpiryOf = (
  { exitCode, stderr }: { readonly exitCode: number; readonly stderr: string },
  now: Instant,
): { readonly unstarted: 'late' | 'clock'; readonly reason: string } | undefined => {
  const [, deadline, nodeTime] =
    exitCode === EXPIRED_EXIT_CODE ? (EXPIRED_LINE.exec(lastLine(stderr)) ?? []) : [];
  if (deadline === undefined) return undefined;
  const ahead = Math.floor(Number(nodeTime) - now / 1000);
  const what = 'the command expired and changed nothing';
  return ahead > SYNCHRONIZED_SECONDS
    ? { unstarted: 'clock', reason: `${what}: the node's clock is at least ${ahead} s ahead; synchronize it` }
    : { unstarted: 'late', reason: `${what}: it arrived ${Number(nodeTime) - Number(deadline)} s too late` };
};
