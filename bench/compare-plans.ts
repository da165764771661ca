/**
 * `npm run bench:plans -- OTHER [--groups N]` compares `planGroup` here and in the checkout OTHER on generated groups. It lists the seeds
 * whose plans differ, by the first part that differs, and then the CPU time of both planners.
 */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { planGroup } from '../lib/core/plan/plan-group.js';
import type { Plan } from '../lib/core/plan.js';
import { type Situated, situatedOf } from '../test/support/planner/arbitrary-features.js';
import { crowdedOf } from '../test/support/planner/arbitrary-stand-ins.js';
import { NOON } from '../test/support/planner/planner-samples.js';
import { cpuOf } from './cpu.js';
import { largeGroups } from './measure-plan.js';
import { median } from './median.js';

type Planner = typeof planGroup;

const WARM_UPS = 6;
const RUNS = 41;

const say = (line: string): void => void process.stdout.write(`${line}\n`);
const refuse = (message: string): never => {
  process.stderr.write(`${message}\n`);
  process.exit(2);
};

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { groups: { type: 'string', default: '10000' } },
});
const [given = refuse('name another checkout: npm run bench:plans -- ../holdfast-0.5.0')] = positionals;
const file = resolve(process.env.INIT_CWD ?? '.', given, 'lib/core/plan/plan-group.ts');
if (!existsSync(file)) refuse(`"${given}" is not a checkout: it has no lib/core/plan/plan-group.ts`);
const groups = Number(values.groups);
if (!Number.isInteger(groups) || groups < 0)
  refuse(`--groups must be a whole number, not "${values.groups}"`);
const other: Planner = (await import(pathToFileURL(file).href)).planGroup;

const PARTS: Readonly<Record<string, (plan: Plan) => unknown>> = {
  actions: ({ actions }) =>
    actions.map((it) => (it.kind === 'launch' ? { ...it, reason: '' } : [it.kind, it.instance])),
  verdict: ({ converged, divergence, problems, breaker }) => [
    converged,
    divergence,
    problems.map(({ name }) => name),
    breaker.openSince,
  ],
  timer: ({ lookAgainAt }) => lookAgainAt,
  texts: ({ actions, reasons }) => [actions.map(({ reason }) => reason), reasons],
  'quiet waits': ({ waits }) => waits.map(({ what, why }) => [what, why]),
};

const inputOf = ({ group, revision, observedAt }: Situated): Parameters<Planner> => [
  group,
  revision,
  observedAt(NOON),
  NOON,
];

const comparePlans = (groupOf: (seed: number) => Situated): void => {
  const differing = new Map<string, number[]>(Object.keys(PARTS).map((name) => [name, []]));
  for (let seed = 1; seed <= groups; seed += 1) {
    const input = inputOf(groupOf(seed));
    const [ours, theirs] = [planGroup(...input), other(...input)];
    const [name = ''] =
      Object.entries(PARTS).find(([, of]) => JSON.stringify(of(ours)) !== JSON.stringify(of(theirs))) ?? [];
    differing.get(name)?.push(seed);
  }
  say(`${groups} groups of ${groupOf.name} differ in`);
  for (const [name, seeds] of differing)
    say(`  ${name}: ${seeds.length} (seeds ${seeds.slice(0, 10).join(', ') || 'none'})`);
};

/** The planners take turns at going first, so that the machine's load and the garbage collector affect them alike. */
const compareCpu = async (name: string, inputs: readonly Parameters<Planner>[]): Promise<void> => {
  const sides = [planGroup, other].map((planner) => ({ planner, runs: [] as number[] }));
  for (let run = 0; run < WARM_UPS + RUNS; run += 1)
    for (const { planner, runs } of run % 2 === 0 ? sides : sides.toReversed())
      runs.push(
        await cpuOf(() => {
          for (const input of inputs) planner(...input);
        }),
      );
  const [ours = 0, theirs = 0] = sides.map(({ runs }) => median(runs.slice(WARM_UPS)));
  say(
    `${name}: ${ours.toFixed(1)} ms of CPU time here, ${theirs.toFixed(1)} ms there: ${Math.round((100 * ours) / theirs)} %`,
  );
};

for (const groupOf of [situatedOf, crowdedOf]) comparePlans(groupOf);
for (const { name, input } of largeGroups()) await compareCpu(`10,000 instances, ${name}`, [input]);
await compareCpu(
  '500 small groups',
  Array.from({ length: 500 }, (_, at) => inputOf(situatedOf(at + 1))),
);
