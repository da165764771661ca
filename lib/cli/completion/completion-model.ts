/** A completion and its description. */
export interface CompletionCandidate {
  readonly word: string;
  readonly help: string;
}

/** The candidates for one argument: fixed words, files, names from the target, or none. */
export type ArgumentCandidates = readonly string[] | 'file' | 'group' | 'instance' | 'unknown';

/** The subcommands that a completion script runs to list the names of groups and instances. */
export const NAME_LISTING_COMMANDS = { group: 'group ls', instance: 'instance describe' } as const;

/** The options that select which control plane a command goes to. */
export const CONTROL_PLANE_SELECTION_FLAGS = ['--url', '--stack', '--profile', '--region'] as const;

/** The subcommands, options and arguments that can follow one command. */
export interface CommandCompletions {
  /** Every spelling of the command, such as `group commit` and `group apply`. The empty string stands for `holdfast` itself. */
  readonly paths: readonly string[];
  /** The command's subcommands; empty if it has none. */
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
