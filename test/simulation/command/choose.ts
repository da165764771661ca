import { ALL_MUTANTS, type ListedMutant, simulationOf } from '../simulations.js';
import type { Options } from './options.js';
import type { Task } from './task.js';

/** For `--from` alone, in a simulation that plays its named stories by default. */
const FEW_SEEDS = 20;

export const range = (from: number, length: number): readonly number[] =>
  Array.from({ length }, (_, index) => from + index);

const noSeeds = (mode: string) =>
  new Error(`${mode} has no random stories: give a pattern or --story instead of seeds`);

const namedOf = (mode: string) => {
  const { named } = simulationOf(mode);
  if (named === undefined) throw new Error(`${mode} has no named stories: give --seed or --seeds`);
  return named;
};

const seedsOfNamed = (mode: string): readonly number[] => {
  const { seeds } = namedOf(mode);
  if (seeds === undefined)
    throw new Error(`the named stories of ${mode} take no seeds: give either names or seeds`);
  return seeds;
};

/** The stories of one simulation in a run of many. */
export const chooseTasks = async (mode: string, options: Options): Promise<readonly Task[]> => {
  const { patterns, seeds, from, every, trace } = options;
  const { random, named, defaultSeeds } = simulationOf(mode);
  const hasSeeds = seeds !== undefined || from !== undefined;
  if (patterns.length === 0 && (hasSeeds || defaultSeeds !== undefined || named === undefined)) {
    if (random === undefined) throw noSeeds(mode);
    return range(from ?? 1, seeds ?? defaultSeeds ?? FEW_SEEDS).map((seed) => ({ mode, seed, trace }));
  }
  const names = await namedOf(mode).names();
  const unknown = patterns.find((pattern) => !names.some((name) => name.match(pattern)));
  if (unknown !== undefined)
    throw new Error(`no story of ${mode} matches "${unknown}"; one is "${names[0]}"`);
  const usual = hasSeeds ? seedsOfNamed(mode) : (named?.seeds ?? [undefined]);
  const chosen = hasSeeds ? range(from ?? usual[0] ?? 1, seeds ?? usual.length) : usual;
  return names
    .filter((name) => patterns.length === 0 || patterns.some((pattern) => name.match(pattern)))
    .filter((_, index) => index % every === 0)
    .flatMap((story) => chosen.map((seed) => ({ mode, story, seed, trace })));
};

/** The single story that the options name; `undefined` for a run of many. */
export const chooseTask = async (options: Options): Promise<Task | undefined> => {
  const { modes, steps, trace } = options;
  const mutant = ALL_MUTANTS.find(({ name }) => name === options.mutant);
  if (mutant?.name !== options.mutant) throw new Error(`no mutant "${options.mutant}": give its whole name`);
  const own = (options.story ?? options.seed) === undefined ? mutant : undefined;
  const { story, seed } = own ?? options;
  if ((story ?? seed) === undefined) {
    if (steps || options.json) throw new Error('--steps and --json need --seed or --story');
    return undefined;
  }
  if (modes.length > 1) throw new Error(`one story needs one simulation, not ${modes.join(' and ')}`);
  const mode = own?.mode ?? modes[0] ?? 'plain';
  const { random, json } = simulationOf(mode);
  if ((steps || options.json) && !json)
    throw new Error(`the stories of ${mode} are code: leave out --steps and --json`);
  if (story === undefined && random === undefined) throw noSeeds(mode);
  if (story !== undefined) {
    if (seed !== undefined) seedsOfNamed(mode);
    const names = await namedOf(mode).names();
    if (!names.includes(story)) throw new Error(`${mode} has no story "${story}"; one is "${names[0]}"`);
  }
  return { mode, story, seed, steps, trace, mutant: mutant?.name, rule: mutant?.rule };
};

/** Patterns choose mutants by their names under `--only-mutants`, and otherwise by their stories. */
export const chooseMutants = ({
  modes,
  patterns,
  mutants,
  onlyMutants,
}: Options): readonly ListedMutant[] => {
  if (!mutants && !onlyMutants) return [];
  const listed = ALL_MUTANTS.filter(({ mode }) =>
    modes.length > 0 ? modes.includes(mode) : onlyMutants || mode === 'plain',
  );
  if (patterns.length === 0) return listed;
  if (!onlyMutants) return listed.filter(({ story }) => patterns.some((pattern) => story?.match(pattern)));
  const unknown = patterns.find((part) => !listed.some(({ name }) => name.includes(part)));
  if (unknown !== undefined) throw new Error(`no mutant has "${unknown}" in its name`);
  return listed.filter(({ name }) => patterns.some((part) => name.includes(part)));
};
