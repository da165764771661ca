import { whyStale } from '../mutants/mutated.js';
import { storeStory } from '../mutants/store-story.js';
import { type ListedMutant, simulationOf } from '../simulations.js';
import { distribute, type Pool } from './pool.js';
import { commandOf, labelOf, type Play, quoted, type Report, type Task } from './task.js';
import { say } from './terminal.js';

interface Verdict {
  readonly noticed: boolean;
  readonly text: string;
}

type Judge = (mutant: ListedMutant, task: Task, play: Play) => Promise<Verdict>;

/** A story notices a mutant if it breaks the mutant's rule, and passes without the mutant. Mutants that share a story share that run. */
const newJudge = (): Judge => {
  const intactRuns = new Map<string, Promise<Report>>();
  return async ({ name, rule }, task, play) => {
    const { violations } = await play({ ...task, mutant: name, rule });
    const found = violations.find((it) => it.rule === rule);
    const shown = found ?? violations[0];
    const what = shown ? `${shown.rule}: ${shown.message.split('\n')[0]?.slice(0, 140)}` : 'no violation';
    if (found === undefined)
      return { noticed: false, text: `${labelOf(task)} has to break ${rule}; ${what}` };
    const command = commandOf(task);
    const intact = intactRuns.get(command) ?? play(task);
    intactRuns.set(command, intact);
    return (await intact).violations.length === 0
      ? { noticed: true, text: `${labelOf(task)}, ${what}` }
      : { noticed: false, text: `the story fails without the mutant, too: ${command}` };
  };
};

/** A search can store a story that is JSON, or a seed. */
const isSearchable = (mutant: ListedMutant): boolean =>
  whyStale(mutant) === undefined &&
  (simulationOf(mutant.mode).json !== undefined || mutant.story === undefined);

/** Stores the story of the lowest seed that notices the mutant. */
const search = async (
  mutant: ListedMutant,
  seeds: readonly number[],
  pool: Pool,
  judge: Judge,
): Promise<Verdict> => {
  say(`searching: ${mutant.name}`);
  const found: number[] = [];
  await distribute(pool, seeds, async (seed, play) => {
    if (found.length > 0) return;
    const { noticed, text } = await judge(mutant, { mode: mutant.mode, seed }, play);
    say(`  ${text}`);
    if (noticed) found.push(seed);
  });
  return found.length === 0
    ? { noticed: false, text: `none of ${seeds.length} seeds from ${seeds[0]} breaks ${mutant.rule}` }
    : { noticed: true, text: `stored ${storeStory(mutant, Math.min(...found))}` };
};

/** Plays the story of each mutant, and then searches `seeds` for those that were missed. @returns whether all were noticed. */
export const playMutants = async (
  mutants: readonly ListedMutant[],
  pool: Pool,
  seeds?: readonly number[],
): Promise<boolean> => {
  const judge = newJudge();
  const missed = new Set(mutants);
  const record = (mutant: ListedMutant, { noticed, text }: Verdict): void => {
    if (noticed) missed.delete(mutant);
    say(`${noticed ? 'noticed' : 'NOT NOTICED'}: ${mutant.name}\n  ${text}`);
  };
  await distribute(pool, mutants, async (mutant, play) => {
    const { mode, story, seed } = mutant;
    const stale = whyStale(mutant);
    record(
      mutant,
      stale ? { noticed: false, text: stale } : await judge(mutant, { mode, story, seed }, play),
    );
  });
  const searchable = [...missed].filter(isSearchable);
  if (seeds) for (const mutant of searchable) record(mutant, await search(mutant, seeds, pool, judge));
  say(`${mutants.length - missed.size} of ${mutants.length} mutants were noticed`);
  if (!seeds && searchable.length > 0)
    say(
      `to find new stories: npm run simulate -- --only-mutants --search ${searchable.map(({ name }) => quoted(name)).join(' ')}`,
    );
  return missed.size === 0;
};
