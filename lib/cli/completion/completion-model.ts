/** A completion and its description. */
export interface CompletionCandidate {
  readonly word: string;
  readonly help: string;
}

/** The candidates for one argument: fixed words, files, names from the target, or none. */
export type ArgumentCandidates = readonly string[] | 'file' | 'group' | 'instance' | 'unknown';

/** The commands that list names. */
export const NAME_LISTING_COMMANDS = { group: 'group ls', instance: 'instance describe' } as const;

/** The options that select the target. */
export const CONTROL_PLANE_SELECTION_FLAGS = ['--url', '--stack', '--profile', '--region'] as const;

/** The completions that can follow the words of `paths`. */
export interface CommandCompletions {
  /** Every spelling, such as `group commit` and `group apply`; `''` is the beginning. */
  readonly paths: readonly string[];
  /** The subcommands, which a complete command lacks. */
  readonly words: readonly CompletionCandidate[];
  readonly flags: readonly CompletionCandidate[];
  readonly slots: readonly ArgumentCandidates[];
  /** Whether the last argument may be repeated. */
  readonly several: boolean;
}

/** The input of a completion script. `valued` lists the options that take a value. */
export interface CompletionModel {
  readonly places: readonly CommandCompletions[];
  readonly valued: readonly string[];
  /** The flags whose value is a file. */
  readonly files: readonly string[];
}
