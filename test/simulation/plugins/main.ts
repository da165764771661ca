/**
 * `npm run simulate:plugins -- [--seeds N] [--from S]` runs stories, and then the stored story of each mutant. `--search` looks for the
 * seed of a mutant that is not noticed. `--seed S` traces one story.
 */
import { parseArgs } from 'node:util';
import { compileMutants } from '../mutants/mutated.js';
import { PLUGIN_STORIES } from '../runner/stored-stories.js';
import { PLUGIN_MUTANTS, type PluginMutant } from './mutants.js';
import type { runStory } from './run-story.js';
import { pluginStoryOf } from './story.js';
import { PLUGIN_RULES } from './witness.js';

const say = (line: string): void => void process.stdout.write(`${line}\n`);

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '30' },
    from: { type: 'string', default: '1' },
    seed: { type: 'string' },
    search: { type: 'boolean', default: false },
    'no-mutants': { type: 'boolean', default: false },
  },
});

const mutants = values.seed !== undefined || values['no-mutants'] ? [] : PLUGIN_MUTANTS;
const load = await compileMutants<typeof runStory>(mutants, './plugins/run-story.ts');
const seeds = (from: number, count: number) => Array.from({ length: count }, (_, index) => from + index);

/** @returns the number of stories that failed. */
const playStories = async (chosen: readonly number[]): Promise<number> => {
  const run = load();
  const unchecked = new Set<string>(Object.keys(PLUGIN_RULES));
  let failed = 0;
  for (const seed of chosen) {
    const story = pluginStoryOf(seed);
    const { violations, checked, lines } = await run(story);
    for (const rule of checked) unchecked.delete(rule);
    if (values.seed !== undefined) say([JSON.stringify({ ...story, steps: undefined }), ...lines].join('\n'));
    const [first] = violations;
    if (first === undefined) continue;
    failed += 1;
    say(
      `seed ${seed}: ${PLUGIN_RULES[first.rule]}\n  ${first.message}\n  again: npm run simulate:plugins -- --seed ${seed}`,
    );
  }
  say(
    `${chosen.length} stories, ${failed} failed; rules without a check: ${[...unchecked].join(', ') || 'none'}`,
  );
  return failed;
};

const isNoticed = async (mutant: PluginMutant): Promise<boolean> => {
  const run = load(mutant);
  for (const seed of [undefined, ...seeds(1, values.search ? 400 : 0)]) {
    const story = seed === undefined ? PLUGIN_STORIES.read(mutant.story) : pluginStoryOf(seed);
    const found = (await run(story)).violations.find(({ rule }) => rule === mutant.rule);
    if (found === undefined) continue;
    say(
      `noticed: ${mutant.name}; ${seed === undefined ? mutant.story : `STORE SEED ${seed}`}: ${found.message}`,
    );
    return seed === undefined;
  }
  say(`NOT NOTICED: ${mutant.name}; --search looks for another seed`);
  return false;
};

const chosen =
  values.seed === undefined ? seeds(Number(values.from), Number(values.seeds)) : [Number(values.seed)];
let failures = await playStories(chosen);
for (const mutant of mutants) if (!(await isNoticed(mutant))) failures += 1;
process.exitCode = failures === 0 ? 0 : 1;
