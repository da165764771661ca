import type { EventView } from '../app/api-types.js';
import { EVENT_NAMES } from '../core/group/group-event.js';
import { nearestSpelling } from '../core/text/nearest.js';
import { toCamelCaseJson } from './camel.js';
import type { CommandContext, CommandResult } from './command.js';
import { CommandFailure, usageError } from './failure.js';
import { readNewEvents } from './new-events.js';
import { startProgress } from './progress.js';
import { escapeToOneLine } from './render/terminal-text.js';
import { compactDurationText } from './render/time.js';
import type { ControlPlaneClient } from './target/target.js';

const AWAITED_EVENT_POLL_MS = 1_000;

/**
 * Checks that an event has this name.
 * @throws {CommandFailure} if none has.
 */
export const checkEventName = (name: string): void => {
  if (EVENT_NAMES.some((known) => known === name)) return;
  const near = nearestSpelling(name, EVENT_NAMES);
  throw usageError(`there is no event "${name}"${near ? `; did you mean "${near}"?` : ''}`);
};

/** Waits for the first event of this name in one of the groups, from now or from `sinceMs` ago. */
export async function waitForEvent(
  context: CommandContext,
  target: ControlPlaneClient,
  wish: {
    readonly ids: readonly string[];
    readonly event: string;
    readonly timeout: number;
    readonly sinceMs: number;
  },
): Promise<CommandResult> {
  const { clock } = context.world;
  const { ids, event, timeout, sinceMs } = wish;
  const began = clock.now();
  const last = new Map<string, string>();
  const progress = startProgress(context.io, context.quiet);
  const isIt = ({ Event, Time }: EventView): boolean =>
    Event === event && Date.parse(Time) >= began - sinceMs;
  try {
    for (;;) {
      for (const id of ids) {
        const found = await readNewEvents(target, id, last.get(id));
        const key = found.at(-1)?.Key;
        if (key !== undefined) last.set(id, key);
        const hit = found.find(isIt);
        if (hit !== undefined)
          return {
            text: `${hit.Group}: ${event}: ${escapeToOneLine(hit.Reason)}`,
            json: toCamelCaseJson(hit),
          };
      }
      progress.update(`${ids.join(', ')}: waiting for ${event}`);
      if (clock.now() - began + AWAITED_EVENT_POLL_MS > timeout)
        throw new CommandFailure(
          'TimedOut',
          `no ${event} in ${ids.join(', ')} after ${compactDurationText(timeout)}`,
          {
            exitCode: 4,
          },
        );
      await clock.sleep(AWAITED_EVENT_POLL_MS);
      if (context.io.signal.aborted)
        throw new CommandFailure('Interrupted', 'interrupted', { exitCode: 130 });
    }
  } finally {
    progress.stop();
  }
}
