/**
 * `npm run simulate:mutants [-- PART OF A NAME …] [--search [--from S] [--seeds N]]`: runs the stored story of each mutant, and fails
 * when the mutant's rule does not notice it. `--search` then looks for another story, and stores it.
 */
import { parseArgs } from 'node:util';
import { SERIES } from '../generators/series.js';
import type { Story } from '../generators/story.js';
import { STORIES } from '../runner/stored-stories.js';
import { isOutcome } from '../witnesses/violation.js';
import { MUTANTS, type Mutant } from './index.js';
import { compileMutants, whyStale } from './mutated.js';

const say = (line: string): void => void process.stdout.write(`${line}\n`);

const { values, positionals: parts } = parseArgs({
  allowPositionals: true,
  options: {
    search: { type: 'boolean', default: false },
    from: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '500' },
  },
});

const unknown = parts.find((part) => !MUTANTS.some(({ name }) => name.includes(part)));
if (unknown !== undefined) throw new Error(`no mutant has "${unknown}" in its name`);
const chosen = MUTANTS.filter(({ name }) => parts.length === 0 || parts.some((part) => name.includes(part)));
const load = await compileMutants(chosen.filter((mutant) => whyStale(mutant) === undefined));

interface Verdict {
  readonly noticed: boolean;
  readonly text: string;
}

const isClean = async (story: Story): Promise<boolean> => (await load()(story)).violations.length === 0;

const replay = async (mutant: Mutant, story: Story, run = load(mutant)): Promise<Verdict> => {
  const { violations } = await run(story, { judgesOutcomes: isOutcome(mutant.rule) });
  const found = violations.find(({ rule }) => rule === mutant.rule);
  const { rule, message } = found ?? violations[0] ?? {};
  const what = rule === undefined ? 'no violation' : `${rule}: ${message?.split('\n')[0]?.slice(0, 140)}`;
  if (found === undefined) return { noticed: false, text: `its story has to break ${mutant.rule}; ${what}` };
  if (!(await isClean(story))) return { noticed: false, text: 'its story fails without the mutant, too' };
  return { noticed: true, text: what };
};

const search = async (mutant: Mutant): Promise<Verdict> => {
  if (MUTANTS.some((other) => other !== mutant && other.story === mutant.story))
    return { noticed: false, text: 'other mutants share its story: give `story` a new name first' };
  const run = load(mutant);
  const [from, count] = [Number(values.from), Number(values.seeds)];
  for (let seed = from; seed < from + count; seed += 1) {
    const story = SERIES[mutant.series ?? 'plain'](seed);
    const { noticed, text } = await replay(mutant, story, run);
    say(`  seed ${seed}: ${text}`);
    if (!noticed) continue;
    STORIES.write(mutant.story, `The mutant '${mutant.name}'.`, story);
    return { noticed, text: `stored ${mutant.story}: ${text}` };
  }
  return { noticed: false, text: `none of ${count} seeds from ${from} breaks ${mutant.rule}` };
};

const judge = async (mutant: Mutant): Promise<Verdict> => {
  const stale = whyStale(mutant);
  if (stale !== undefined) return { noticed: false, text: stale };
  const verdict = STORIES.names().includes(mutant.story)
    ? await replay(mutant, STORIES.read(mutant.story))
    : { noticed: false, text: `no story "${mutant.story}" is stored` };
  return verdict.noticed || !values.search ? verdict : search(mutant);
};

const missed: string[] = [];
for (const mutant of chosen) {
  const { noticed, text } = await judge(mutant);
  if (!noticed) missed.push(`'${mutant.name}'`);
  say(`${noticed ? 'noticed' : 'NOT NOTICED'}: ${mutant.name}\n  ${text}`);
}
say(`${chosen.length - missed.length} of ${chosen.length} mutants were noticed`);
if (missed.length > 0 && !values.search)
  say(`to find new stories: npm run simulate:mutants -- --search ${missed.join(' ')}`);
process.exitCode = missed.length === 0 ? 0 : 1;
