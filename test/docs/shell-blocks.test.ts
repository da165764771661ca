import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { withQuotedRows } from '../../bench/published-counts.js';
import { CLI_COMMANDS } from '../../lib/cli/commands/index.js';
import { readCommandLine } from '../../lib/cli/program.js';
import { commandLines, isRunAsTask, shellBlocks, wordsOf } from './shell-commands.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const SCRIPTS: Readonly<Record<string, unknown>> = JSON.parse(read('package.json')).scripts;

/** `tour.md` is run by `readme-tour.slow.test.ts`; the other two have tests of their own. */
const ELSEWHERE = ['tour.md', 'api.md', 'cli.md'];
/** Run word for word by `readme-tour.slow.test.ts`. */
const RUN = new Set(['README.md: Try it']);
const PAGES = [
  'README.md',
  'CONTRIBUTING.md',
  'bench/README.md',
  'test/README.md',
  ...readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md') && !ELSEWHERE.includes(basename(name)))
    .map((name) => `docs/${name}`),
];

/** Of `cdk`, what the pages use; each takes no more than options. */
const CDK = ['bootstrap', 'deploy', 'destroy', 'diff', 'synth'];

/** Of the AWS CLI; those of CloudFormation are played on moto. */
const AWS = [
  'sns subscribe',
  'dynamodb create-table',
  'dynamodb list-backups',
  'dynamodb restore-table-from-backup',
  'dynamodb update-continuous-backups',
  'dynamodb update-time-to-live',
  'dynamodb wait',
  'dynamodb scan',
  's3 cp',
  's3 ls',
  's3 rm',
  's3 sync',
  's3api wait',
  'cloudwatch describe-alarms',
  'cloudformation describe-stacks',
  'ec2 create-volume',
  'ec2 create-snapshot',
  'ec2 stop-instances',
  'ec2 wait',
  'ec2 create-image',
  'ec2 delete-volume',
  'ec2 get-console-output',
  'ec2 describe-network-interfaces',
  'ec2 modify-network-interface-attribute',
  'ssm get-parameter',
  'ssm put-parameter',
  'cloudformation package',
  'cloudformation deploy',
];

/** Why a command line of the pages would not work, as far as can be said without AWS. */
const wrongWith = (line: string): string | undefined => {
  const [program, ...words] = wordsOf(line.replace(/^\w+=\$\((.*?)(?: \| grep .*)?\)$/, '$1'));
  const [first = '', second] = words;
  if (program === 'npx' && first === 'cdk') return CDK.includes(second ?? '') ? undefined : 'no cdk command';
  if (program === 'npx' && first === 'vitest') {
    const missing = words.find((word) => word.startsWith('test/') && !existsSync(join(ROOT, word)));
    return missing === undefined ? undefined : `no tests ${missing}`;
  }
  if (program === 'npx' && first === 'holdfast') return wrongArguments(words.slice(1));
  if (program === 'holdfast') return wrongArguments(words);
  if (program === 'npm') {
    if (['ci', 'init', 'install'].includes(first ?? '')) return undefined;
    const script = first === 'run' ? words.slice(1).find((word) => !word.startsWith('-')) : first;
    return Object.hasOwn(SCRIPTS, script ?? '') ? undefined : `no script ${script}`;
  }
  // A setting of npm, which `npm config set` refuses in versions that do not know it.
  if (line === 'echo allow-git=root >> .npmrc') return undefined;
  if (program === 'aws') return AWS.includes(`${first} ${second}`) ? undefined : 'no known command of aws';
  // Played with these very options by the suite of real nodes.
  if (program === 'etcdctl') return undefined;
  // Run by `test/nodes/slow/etcd-recipes.test.ts`.
  if (line.startsWith('IDS=/holdfast/') || line === 'mkdir -m 700 ids') return undefined;
  // Run by `restore-runbook.slow.test.ts`.
  if (program === 'node' && first === 'examples/restore/specs.mjs') return undefined;
  // Played by the suite on Docker.
  if (program === 'docker' && ['pull', 'exec', 'kill'].includes(first)) return undefined;
  // Played with these very options by the tests of signatures.
  if (program === 'ssh-keygen') return undefined;
  // Run by `write-an-instance-plugin.slow.test.ts`.
  if (line === 'cp node_modules/holdfast/examples/process-plugin/* .') return undefined;
  // Run by `test/examples/encrypt-again.slow.test.ts`.
  if (line === 'bash node_modules/holdfast/examples/encrypt-again.sh NAME') return undefined;
  // Run word for word by `npm run test:moto -- --mode terraform`.
  if (
    /^(?:terraform (?:init|apply|destroy)\b|export TF_VAR_|cp node_modules\/holdfast\/examples\/terraform\/)/.test(
      line,
    )
  )
    return undefined;
  return `nobody knows ${program}`;
};

const wrongArguments = (words: readonly string[]): string | undefined => {
  try {
    const reading = readCommandLine(words, CLI_COMMANDS, { version: '0', width: 80 });
    if (reading.kind !== 'run' && !words.includes('--help')) return 'it only shows help';
  } catch (error) {
    return error instanceof Error ? error.message : 'it is refused';
  }
  return words.find((word) => word.startsWith('examples/') && !existsSync(join(ROOT, word)));
};

const blocks = PAGES.flatMap((page) =>
  shellBlocks(read(page))
    .filter(({ text }) => !isRunAsTask(page, text))
    .map(({ heading, text }) => ({ where: `${page}: ${heading}`, text })),
);

describe('a command in the manual that no test runs', () => {
  const lines = blocks
    .filter(({ where }) => !RUN.has(where))
    .flatMap(({ where, text }) => commandLines(text).map((line) => ({ where, line })));

  it('exists in the CLI, npm or cdk', () => {
    expect(lines.length).toBeGreaterThan(20);
    expect(
      lines.flatMap(({ where, line }) => {
        const wrong = wrongWith(line);
        return wrong === undefined ? [] : [`${where}: ${line}: ${wrong}`];
      }),
    ).toEqual([]);
  });

  it.each([
    'npx holdfast group lss',
    'holdfast group wait',
    'holdfast group ls --no-such-option',
    'holdfast group commit examples/no-such.json',
    'npm run no-such-script',
    'npx vitest run test/no-such.test.ts',
    'npx cdk no-such-command',
    'curl http://127.0.0.1',
  ])('is noticed when it does not exist: %s', (line) => {
    expect(wrongWith(line)).toBeDefined();
  });
});

describe('a shell block', () => {
  it('is split into commands without comments, with continued lines joined', () => {
    expect(commandLines('# all\nholdfast group ls   # why\n\nnpm run \\\n  bench\n')).toEqual([
      'holdfast group ls',
      'npm run bench',
    ]);
    expect(wordsOf('a "b c" --d=\'e f\' g')).toEqual(['a', 'b c', '--d=e f', 'g']);
  });
});

describe('the figures that pages repeat', () => {
  const README = read('README.md');

  const FIGURES = read('docs/reference/figures.md');
  const MONITORING = read('docs/reference/monitoring.md');
  const BENCH = read('bench/README.md');
  const pricesOf = (page: string): readonly string[] =>
    [...page.matchAll(/(?<!-->)\$\d+(?:\.\d+)?/g)].map(([price]) => price);

  it('are the prices of bench/README.md and bench/prices.json', () => {
    const prices: readonly { usd?: number }[] = Object.values(JSON.parse(read('bench/prices.json')).prices);
    const listed = prices.flatMap(({ usd }) => (usd === undefined ? [] : [`$${usd.toFixed(2)}`]));
    const whole = [...BENCH.matchAll(/dollars a month \| (\$\d+\.\d\d)/g)].flatMap(
      ([, price]) => price ?? [],
    );
    const named = [...pricesOf(README), ...pricesOf(MONITORING)];
    expect(named).toHaveLength(2);
    expect(named.filter((price) => ![...listed, ...whole].includes(price))).toEqual([]);
    expect([...pricesOf(README), ...pricesOf(FIGURES)]).toEqual([whole[0], whole[0]]);
  });

  it('are the rows of the bench that they name', () => {
    expect(withQuotedRows(FIGURES, BENCH)).toBe(FIGURES);
  });

  it("are the times of figures.md in the README, with each peer's", () => {
    const timesOf = (row = '') => [...new Set(row.replace(/<!--.*?-->/g, '').match(/\d+(?= s\b| to )/g))];
    const rows = [...README.matchAll(/^(\| [^|]+ \|) \d+ s \|.*$/gm)];
    expect(rows).toHaveLength(3);
    for (const [row, label = ''] of rows)
      expect(timesOf(row), label).toEqual(timesOf(FIGURES.split('\n').find((it) => it.startsWith(label))));
  });
});
