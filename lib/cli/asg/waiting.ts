import type { GroupView } from '../../app/api-types.js';
import type { CommandContext } from '../command.js';
import { CommandFailure } from '../failure.js';
import { startProgress } from '../progress.js';
import type { ControlPlaneClient } from '../target/target.js';

const MOVE_POLL_MS = 5_000;
/** The timeout of each wait during a move. The longest deregistration delay is an hour, so a longer wait means a problem. */
export const MAX_MOVE_WAIT_MS = 90 * 60_000;

/**
 * Waits for a condition, and shows `what` as progress.
 * @throws {CommandFailure} after an hour and a half, or when the user interrupts.
 */
export async function waitUntilTrue(
  context: CommandContext,
  what: string,
  holds: () => Promise<boolean>,
): Promise<void> {
  const { clock } = context.world;
  const progress = startProgress(context.io, context.quiet);
  progress.update(what);
  try {
    for (const end = clock.now() + MAX_MOVE_WAIT_MS; !(await holds()); await clock.sleep(MOVE_POLL_MS)) {
      if (clock.now() > end) throw new CommandFailure('TimedOut', `in vain: ${what}`, { exitCode: 4 });
      if (context.io.signal.aborted)
        throw new CommandFailure('Interrupted', 'interrupted; run the same command again to continue', {
          exitCode: 130,
        });
    }
  } finally {
    progress.stop();
  }
}

export async function describeGroupIfExists(
  target: ControlPlaneClient,
  ID: string,
): Promise<GroupView | undefined> {
  try {
    return await target.call('Group.DescribeGroup', { ID });
  } catch (error) {
    if (error instanceof CommandFailure && error.code === 'NotFound') return undefined;
    throw error;
  }
}

/** The instance statuses that do not count towards a group's size. */
const BESIDE = ['ending', 'gone', 'warm', 'standby', 'stopped'];

/** Returns the IDs of the instances that count towards the group's size. */
export const instanceIdsCountingTowardSize = (view: GroupView | undefined): readonly string[] =>
  (view?.Instances ?? []).flatMap(({ ID, Bucket }) => (BESIDE.includes(Bucket) ? [] : [ID]));
