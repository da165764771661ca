import type { Outcome, PlayOptions } from '../simulation.js';

/** One run of one story: a named one, or else that of the seed. */
export interface Task extends PlayOptions {
  /** The name of the simulation. */
  readonly mode: string;
  readonly story?: string | undefined;
  /** The name of the active mutant. */
  readonly mutant?: string | undefined;
  /** Without this, the report has no lines. */
  readonly trace?: boolean | undefined;
}

export interface Report extends Outcome {
  /** A hash of the trace. */
  readonly digest: string;
}

export type Play = (task: Task) => Promise<Report>;

/** The report of a story that reached no verdict. */
export const crashed = (message: string): Report => ({
  violations: [{ rule: 'crash', message }],
  lines: [],
  digest: '',
});

export const labelOf = ({ story, seed }: Task): string =>
  [story ?? [], seed === undefined ? [] : `seed ${seed}`].flat().join(', ');

export const quoted = (word: string): string =>
  /^[\w/,-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;

/** The command that repeats a task. */
export const commandOf = ({ mode, story, seed, steps, mutant }: Task): string =>
  [
    'npm run simulate --',
    ...(mode === 'plain' ? [] : [`--${mode}`]),
    ...Object.entries({ story, seed, steps, mutant }).flatMap(([flag, value]) =>
      value === undefined ? [] : `--${flag} ${quoted(String(value))}`,
    ),
    '--trace',
  ].join(' ');
