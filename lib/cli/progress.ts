import type { ProcessIo, Spinner } from './io.js';

/** Shows progress on standard error. */
export interface ProgressReporter {
  /** Shows a new line of progress, unless it equals the previous one. */
  update(text: string): void;
  stop(): void;
}

/** The width of a terminal that reports none. */
const WIDTH = 80;

/**
 * The columns for the spinner, a space and the last column. A line that fills the terminal would wrap on every redraw.
 */
const BESIDE = 3;

/** Shows a spinner on a terminal, plain lines elsewhere, and nothing with `quiet`. */
export function startProgress(io: ProcessIo, quiet: boolean): ProgressReporter {
  let last: string | undefined;
  let spinner: Spinner | undefined;
  return {
    update: (text) => {
      if (quiet || text === last) return;
      last = text;
      if (!io.stderr.isTTY) {
        io.stderr.write(`${text}\n`);
        return;
      }
      const line = cut(text, (io.stderr.columns || WIDTH) - BESIDE);
      if (spinner === undefined) spinner = io.spinner(line);
      else spinner.update(line);
    },
    stop: () => spinner?.stop(),
  };
}

const cut = (text: string, width: number): string =>
  text.length <= width ? text : `${text.slice(0, Math.max(0, width - 1))}…`;
