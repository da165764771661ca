import type { CommandContext, CommandFlag, CommandResult } from './command.js';
import { CommandFailure } from './failure.js';

const WATCH_POLL_MS = 2_000;

export const WATCH_FLAG: CommandFlag = {
  flags: '-w, --watch',
  help: 'show it again whenever it changes, until stopped',
};

/** Emits a result, and again whenever its JSON changes. The text is not compared, because it contains ages. */
export async function printResultOnEveryChange(
  context: CommandContext,
  look: () => Promise<CommandResult>,
): Promise<CommandResult> {
  const { clock } = context.world;
  let shown: string | undefined;
  while (!context.io.signal.aborted) {
    const result = await pollToleratingOutage(look, shown !== undefined);
    const document = result && JSON.stringify(result.json);
    if (result !== undefined && document !== shown) {
      // An empty line is printed between two successive results.
      context.emit({
        text: shown === undefined ? result.text : `\n${result.text}`,
        json: result.json ?? null,
      });
      shown = document;
    }
    await clock.sleep(WATCH_POLL_MS);
  }
  return { text: '' };
}

/** Reads the result again. After the first result, a brief outage of the target gives `undefined` instead of an error. */
async function pollToleratingOutage(
  look: () => Promise<CommandResult>,
  wasShown: boolean,
): Promise<CommandResult | undefined> {
  try {
    return await look();
  } catch (error) {
    const passing =
      error instanceof CommandFailure && ['Unanswered', 'Throttled', 'Interrupted'].includes(error.code);
    if (wasShown && passing) return undefined;
    throw error;
  }
}
