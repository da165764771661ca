/**
 * `npm run simulate:leader -- [--seeds N] [--from S] [--seed S] [--data] [--no-mutants] [--search]` plays stories of a cluster with a leader,
 * and then the story of each mutant. Each seed has two stories. `--seed` prints the first, or the second with `--data`,
 * and `--search` looks for the seed of a mutant that is not noticed.
 */
import { parseArgs } from 'node:util';
import { compileMutants } from '../mutants/mutated.js';
import { LEADER_MUTANTS } from './mutants.js';
import type { runStory } from './run-story.js';
import { RULES } from './witness.js';

const say = (line: string): void => void process.stdout.write(`${line}\n`);

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '20' },
    from: { type: 'string', default: '1' },
    seed: { type: 'string' },
    'no-mutants': { type: 'boolean', default: false },
    data: { type: 'boolean', default: false },
    search: { type: 'boolean', default: false },
  },
});
const range = (from: number, length: number) => Array.from({ length }, (_, at) => from + at);
const seeds = values.seed ? [Number(values.seed)] : range(Number(values.from), Number(values.seeds));
const mutants =
  values.seed || values['no-mutants']
    ? []
    : LEADER_MUTANTS.filter(({ theme }) => !values.data || theme === 'data');
const load = await compileMutants<typeof runStory>(mutants, './leader/run-story.ts');

const SEARCHED_SEEDS = 300;
let [failures, judged] = [0, 0];
const run = load();
const themes = (['machines', 'data'] as const).filter((it) =>
  it === 'data' ? values.data || !values.seed : !values.data,
);
const stories = seeds.flatMap((seed) => themes.map((theme) => ({ seed, theme })));
for (const { seed, theme } of stories) {
  const { violation, terminations, lines } = await run(seed, theme);
  judged += terminations;
  if (values.seed) for (const line of lines) say(line);
  if (violation === undefined) continue;
  failures += 1;
  say(`seed ${seed} (${theme}) breaks "${RULES[violation.rule]}": ${violation.message}`);
}
say(`${stories.length} stories, ${judged} terminations judged, ${failures} failed`);

for (const mutant of mutants) {
  const mutated = load(mutant);
  let found: number | undefined;
  for (const seed of [mutant.seed, ...(values.search ? range(1, SEARCHED_SEEDS) : [])]) {
    if ((await mutated(seed, mutant.theme)).violation?.rule !== mutant.rule) continue;
    found = seed;
    break;
  }
  if (found !== mutant.seed) failures += 1;
  const hint = found === undefined ? 'try --search' : `set its seed to ${found}`;
  say(found === mutant.seed ? `noticed: ${mutant.name}` : `NOT NOTICED: ${mutant.name}; ${hint}`);
}
process.exitCode = failures === 0 ? 0 : 1;
