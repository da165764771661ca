import type { Context } from './command.js';
import { Failure } from './failure.js';
import { startProgress } from './progress.js';
import { durationText } from './render/time.js';

const LOOK_EVERY_MS = 2_000;

/** These errors say nothing about the work, which goes on in the control plane. */
const TRANSIENT = new Set(['Throttled', 'Conflict', 'Unanswered', 'Unreachable']);

/**
 * Looks until there is a result. A look without one says what it waits for.
 * @param unfinished the message after the timeout, such as `the snapshot has not completed`.
 * @throws {Failure} with the exit code 4 after the timeout.
 */
export const pollUntil = async <T extends object>(
  { io, quiet, world: { clock } }: Context,
  { timeout, unfinished }: { readonly timeout: number; readonly unfinished: string },
  look: () => Promise<T | string>,
): Promise<T> => {
  const began = clock.now();
  const progress = startProgress(io, quiet);
  try {
    for (;;) {
      const found = await look().catch((error: unknown) => {
        if (error instanceof Failure && TRANSIENT.has(error.code)) return error.message;
        throw error;
      });
      if (typeof found !== 'string') return found;
      progress.update(found);
      if (clock.now() - began + LOOK_EVERY_MS > timeout)
        throw new Failure('TimedOut', `${unfinished} after ${durationText(timeout)}, and goes on: ${found}`, {
          exitCode: 4,
        });
      await clock.sleep(LOOK_EVERY_MS);
      if (io.signal.aborted)
        throw new Failure('Interrupted', 'interrupted; the work goes on', { exitCode: 130 });
    }
  } finally {
    progress.stop();
  }
};
