/**
 * `npm run bench [-- NAME…] [--hours N] [--traces DIR] [--markdown | --json] [--write]` runs the named measurements, or all.
 * It exits 1 when a target is missed without a published reason, or a count differs from the docs. `--write` updates the docs instead of comparing.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { isUnexplainedMiss, type Measurement } from './figure.js';
import { measureAccount } from './measure-account.js';
import { measureBacklog } from './measure-backlog.js';
import { measureCommit } from './measure-commit.js';
import { measureConverge } from './measure-converge.js';
import { measureFleet } from './measure-fleet.js';
import { measureGrowth } from './measure-growth.js';
import { measureHeal } from './measure-heal.js';
import { measureLambdas } from './measure-lambdas.js';
import { measureLoad } from './measure-load.js';
import { measureLongRoll } from './measure-long-roll.js';
import { measurePatterns } from './measure-patterns.js';
import { measurePets } from './measure-pets.js';
import { measurePlan } from './measure-plan.js';
import { measurePools } from './measure-pools.js';
import { measurePrice } from './measure-price.js';
import { measureReaction } from './measure-reaction.js';
import { measureRest } from './measure-rest.js';
import { measureRoll } from './measure-roll.js';
import { measureScaling } from './measure-scaling.js';
import { measureSnapshots } from './measure-snapshots.js';
import { measureSpot } from './measure-spot.js';
import { measureSweep } from './measure-sweep.js';
import { measureVolumes } from './measure-volumes.js';
import { measureWarm } from './measure-warm.js';
import { measureZone } from './measure-zone.js';
import { countsOf, withCounts, withQuotedRows } from './published-counts.js';
import { asJson, markdown, plainText, type Report } from './render-figures.js';

const MEASUREMENTS: readonly Measurement[] = [
  measurePets,
  measureVolumes,
  measureSnapshots,
  measureAccount,
  measureConverge,
  measureHeal,
  measureSpot,
  measurePools,
  measureRest,
  measureFleet,
  measureGrowth,
  measurePrice,
  measureReaction,
  measureScaling,
  measurePatterns,
  measureWarm,
  measureRoll,
  measureLongRoll,
  measurePlan,
  measureSweep,
  measureBacklog,
  measureLoad,
  measureZone,
  measureLambdas,
  measureCommit,
];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    markdown: { type: 'boolean' },
    json: { type: 'boolean' },
    write: { type: 'boolean' },
    hours: { type: 'string' },
    traces: { type: 'string' },
  },
});

const unknown = positionals.filter((name) => !MEASUREMENTS.some((it) => it.name === name));
if (unknown.length > 0) {
  const known = MEASUREMENTS.map((it) => it.name).join(', ');
  process.stderr.write(`no measurement ${unknown.map((name) => `"${name}"`).join(', ')}; known: ${known}\n`);
  process.exit(2);
}

const hours = values.hours === undefined ? undefined : Number(values.hours);
if (hours !== undefined && !(hours > 0)) {
  process.stderr.write(`--hours must be a number above 0, not "${values.hours}"\n`);
  process.exit(2);
}
const { traces } = values;
const options = { ...(hours === undefined ? {} : { hours }), ...(traces === undefined ? {} : { traces }) };

const BENCH_PAGE = new URL('./README.md', import.meta.url);
const FIGURES_PAGE = new URL('../docs/reference/figures.md', import.meta.url);

const publish = (report: Report): void => {
  const page = withCounts(readFileSync(BENCH_PAGE, 'utf8'), report);
  writeFileSync(BENCH_PAGE, page);
  writeFileSync(FIGURES_PAGE, withQuotedRows(readFileSync(FIGURES_PAGE, 'utf8'), page));
};

const differsFromPage = (report: Report): boolean => {
  const page = readFileSync(BENCH_PAGE, 'utf8');
  return withCounts(page, report) !== page;
};

const reports: Report[] = [];
for (const { name, title, run } of MEASUREMENTS) {
  if (positionals.length > 0 && !positionals.includes(name)) continue;
  process.stderr.write(`measuring ${name}\n`);
  const report = { name, title, ...(await run(options)) };
  reports.push(report);
  if (values.write) publish(report);
}
const render = values.json ? asJson : values.markdown ? markdown : plainText;
process.stdout.write(render(reports));
const outdated = reports.filter(differsFromPage);
for (const report of outdated) {
  process.stderr.write(
    `\nthe counts of "${report.name}" differ from bench/README.md; if that is intended, run: npm run bench -- ${report.name} --write\n\n${countsOf(report)}`,
  );
}
process.exitCode =
  outdated.length > 0 || reports.some(({ figures }) => figures.some(isUnexplainedMiss)) ? 1 : 0;
