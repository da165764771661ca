import type { CommandContext } from './command.js';
import { CommandFailure } from './failure.js';
import { startProgress } from './progress.js';
import { compactDurationText } from './render/time.js';

const RESULT_POLL_MS = 2_000;

/** The errors after which polling continues, because the awaited operation goes on in the control plane regardless. */
const TRANSIENT = new Set(['Throttled', 'Conflict', 'Unanswered', 'Unreachable']);

/**
 * Polls until `look` returns a result. Until then, `look` returns a string that says what it waits for.
 * @param unfinished the message after the timeout, such as `the snapshot has not completed`.
 * @throws {CommandFailure} with the exit code 4 after the timeout.
 */
export const pollUntil = async <T extends object>(
  { io, quiet, world: { clock } }: CommandContext,
  { timeout, unfinished }: { readonly timeout: number; readonly unfinished: string },
  look: () => Promise<T | string>,
): Promise<T> => {
  const began = clock.now();
  const progress = startProgress(io, quiet);
  try {
    for (;;) {
      const found = await look().catch((error: unknown) => {
        if (error instanceof CommandFailure && TRANSIENT.has(error.code)) return error.message;
        throw error;
      });
      if (typeof found !== 'string') return found;
      progress.update(found);
      if (clock.now() - began + RESULT_POLL_MS > timeout)
        throw new CommandFailure(
          'TimedOut',
          `${unfinished} after ${compactDurationText(timeout)}, and goes on: ${found}`,
          {
            exitCode: 4,
          },
        );
      await clock.sleep(RESULT_POLL_MS);
      if (io.signal.aborted)
        throw new CommandFailure('Interrupted', 'interrupted; the work goes on', { exitCode: 130 });
    }
  } finally {
    progress.stop();
  }
};
