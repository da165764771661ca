import type { EventView } from '../app/api-types.js';
import { EVENT_NAMES } from '../core/group/group-event.js';
import { nearest } from '../core/text/nearest.js';
import { camelDocument } from './camel.js';
import type { CommandResult, Context } from './command.js';
import { Failure, usage } from './failure.js';
import { newEvents } from './new-events.js';
import { startProgress } from './progress.js';
import { oneLine } from './render/terminal-text.js';
import { durationText } from './render/time.js';
import type { Target } from './target/target.js';

const LOOK_EVERY_MS = 1_000;

/** @throws {Failure} for a name that no event has. */
export const checkEvent = (name: string): void => {
  if (EVENT_NAMES.some((known) => known === name)) return;
  const near = nearest(name, EVENT_NAMES);
  throw usage(`there is no event "${name}"${near ? `; did you mean "${near}"?` : ''}`);
};

/** Waits for the first event of this name in one of the groups, from now or from `sinceMs` ago. */
export async function waitForEvent(
  context: Context,
  target: Target,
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
        const found = await newEvents(target, id, last.get(id));
        const key = found.at(-1)?.Key;
        if (key !== undefined) last.set(id, key);
        const hit = found.find(isIt);
        if (hit !== undefined)
          return { text: `${hit.Group}: ${event}: ${oneLine(hit.Reason)}`, json: camelDocument(hit) };
      }
      progress.update(`${ids.join(', ')}: waiting for ${event}`);
      if (clock.now() - began + LOOK_EVERY_MS > timeout)
        throw new Failure('TimedOut', `no ${event} in ${ids.join(', ')} after ${durationText(timeout)}`, {
          exitCode: 4,
        });
      await clock.sleep(LOOK_EVERY_MS);
      if (context.io.signal.aborted) throw new Failure('Interrupted', 'interrupted', { exitCode: 130 });
    }
  } finally {
    progress.stop();
  }
}
