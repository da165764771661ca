import type { Edit } from './mutants/index.js';
import type { StoredStories } from './runner/stored-stories.js';

/** A row of the table in `simulations.ts`. It has random stories, named stories, or both. */
export interface Simulation<Facts = unknown> {
  /** Its line in `--help`. */
  readonly about: string;
  /** The sentence of each rule, for reports. */
  readonly rules?: Readonly<Record<string, string>>;
  /** Plays the story of a seed. A campaign includes every row that has this, unless it is costly. */
  random?(seed: number, options: PlayOptions): Promise<Outcome<Facts>>;
  /** A story takes a minute of CPU, which a campaign cannot afford. */
  readonly isCostly?: true;
  /** The number of seeds of a command that chooses no story. When absent, that command plays the named stories. */
  readonly defaultSeeds?: number;
  readonly named?: {
    names(): readonly string[] | Promise<readonly string[]>;
    /** Each story is played with each of these seeds, unless the command chooses others. */
    readonly seeds?: readonly number[];
    play(name: string, options: PlayOptions): Promise<Outcome<Facts>>;
  };
  /** Present if the stories are JSON, which can be printed, reduced and stored. */
  readonly json?: {
    storyOf(seedOrName: number | string): JsonStory;
    readonly stored: StoredStories<JsonStory>;
  };
  readonly mutants: readonly AnyMutant[];
  /** Sums up a run of many stories. `from` is the first seed of a run of random stories. */
  summarize?(played: readonly Played<Facts>[], from: number | undefined): Summary;
}

export interface JsonStory {
  readonly steps: readonly { readonly at: number }[];
}

export interface PlayOptions {
  readonly seed?: number | undefined;
  /** The indices of the steps to play; all when absent. */
  readonly steps?: readonly number[] | undefined;
  /** The lines will be printed. */
  readonly trace?: boolean | undefined;
  /** The rule that the active mutant has to break. */
  readonly rule?: string | undefined;
}

export interface Finding {
  readonly rule: string;
  readonly message: string;
  /** Milliseconds after the start. */
  readonly at?: number;
}

export interface Outcome<Facts = unknown> {
  readonly violations: readonly Finding[];
  /** The trace. */
  readonly lines: readonly string[];
  /** The input of `summarize`, as JSON. */
  readonly facts?: Facts;
}

export interface Played<Facts> {
  readonly seed: number | undefined;
  readonly passed: boolean;
  readonly facts: Facts;
}

export interface Summary {
  readonly lines: readonly string[];
  /** Each of these fails the run. */
  readonly failures?: readonly string[];
}

/** A deliberate fault, and the named story in which it breaks a rule. A story that draws while it runs has a seed instead. */
export interface AnyMutant extends Edit {
  readonly name: string;
  readonly also?: readonly Edit[];
  readonly rule: string;
  readonly story?: string;
  readonly seed?: number;
}

/** The outcome of a story that ends at its first violation. */
export const outcomeOf = (ended: {
  readonly violation?: Finding | undefined;
  readonly lines: readonly string[];
}): Outcome<never> => ({ violations: ended.violation ? [ended.violation] : [], lines: ended.lines });

export const onlySteps = <Story extends JsonStory>(story: Story, indices: PlayOptions['steps']): Story => ({
  ...story,
  steps: story.steps.filter((_, index) => indices?.includes(index) ?? true),
});
