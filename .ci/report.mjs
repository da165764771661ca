/**
 * Reads what the steps of `.ci/run` left.
 *
 * `count REPORT CODE` prints how many tests of a vitest report passed and failed; `failed REPORT MOST` the files that failed, and exits
 * with 1 when they are more than MOST or none is known; `end FOLDER SECONDS` the last lines of a run.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';

/** A step that ended before its tests wrote none; that is one failure. */
const NONE = { numPassedTests: 0, numFailedTests: 1, testResults: [] };

const read = (file) => {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return NONE;
  }
};

/** A file that failed before its tests ran is one failure, and so is a suite that failed for another reason. */
const count = (file, code) => {
  const { numPassedTests, numFailedTests, testResults } = read(file);
  const broken = testResults.filter(
    ({ status, assertionResults }) =>
      status === 'failed' && !assertionResults.some((test) => test.status === 'failed'),
  );
  const failed = numFailedTests + broken.length;
  return [numPassedTests, failed === 0 && Number(code) !== 0 ? 1 : failed];
};

const failedFiles = (file) =>
  read(file)
    .testResults.filter(({ status }) => status === 'failed')
    .map(({ name }) => name);

const filesOf = (folder, prefix) =>
  readdirSync(folder)
    .filter((name) => name.startsWith(prefix) && !/\.(?:again|command|path)$/.test(name))
    .map((name) => join(folder, name));

/** Colours would hide how a line begins. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: an escape sequence begins with one
const COLOURS = /\u001b\[[\d;]*m/g;

const linesThat = (folder, begin) => [
  ...new Set(
    filesOf(folder, 'log.').flatMap((file) =>
      readFileSync(file, 'utf8')
        .replace(COLOURS, '')
        .split('\n')
        .filter((line) => begin.test(line)),
    ),
  ),
];

/** Suites of which no test ran, and of which no line says why. */
const silentlySkipped = (folder, told) => {
  const suites = new Map();
  for (const file of filesOf(folder, 'report.'))
    for (const { name, assertionResults } of read(file).testResults)
      for (const { status, ancestorTitles, title } of assertionResults) {
        const suite = ancestorTitles[0] ?? title;
        const key = `${relative(process.cwd(), name)}: ${suite}`;
        const known = suites.get(key) ?? { suite, ran: false };
        suites.set(key, { suite, ran: known.ran || status === 'passed' || status === 'failed' });
      }
  return [...suites]
    .filter(([, { suite, ran }]) => !ran && !told.some((line) => line.includes(suite)))
    .map(([key]) => `SKIPPED: ${key} (no reason was told)`);
};

const end = (folder, seconds) => {
  const steps = readFileSync(join(folder, 'results'), 'utf8')
    .trim()
    .split('\n')
    .map((line) => line.split('\t'))
    .map(([took, passed, failed, ...name]) => ({
      took: Number(took),
      passed: Number(passed),
      failed: Number(failed),
      name: name.join(' '),
    }));
  const told = linesThat(folder, /^SKIPPED/);
  const again = linesThat(folder, /^again: /);
  const sum = (key) => steps.reduce((total, step) => total + step[key], 0);
  const row = (...cells) => cells.map((cell) => String(cell).padStart(7)).join(' ');
  return {
    failed: sum('failed'),
    lines: [
      '',
      `${row('seconds', 'passed', 'failed')}  step`,
      ...steps.map(({ took, passed, failed, name }) => `${row(took, passed, failed)}  ${name}`),
      `${row(seconds, '', '')}  in all; some steps ran beside others`,
      ...(again.length === 0 ? [] : ['', 'Stories that failed, to be played again:', ...again]),
      '',
      ...told,
      ...silentlySkipped(folder, told),
      `${sum('passed')} passed, ${sum('failed')} failed`,
    ],
  };
};

const [what, file, number] = process.argv.slice(2);
if (what === 'count') console.log(...count(file, number));
if (what === 'failed') {
  const files = failedFiles(file);
  for (const name of files) console.log(name);
  process.exitCode = files.length > 0 && files.length <= Number(number) ? 0 : 1;
}
if (what === 'end') {
  const { lines, failed } = end(file, number);
  console.log(lines.join('\n'));
  process.exitCode = failed === 0 ? 0 : 1;
}
