import { relative } from 'node:path';
import { parseCLI } from 'vitest/node';
import { ROOT, sourceFiles } from '../architecture/source-files.js';

/** These suites need root or other software. Each has its own config, and runs only by its script. */
export const OPT_IN: Readonly<Record<string, string>> = {
  'test/nodes': 'test:nodes',
  'test/providers/real': 'test:providers',
  'test/moto': 'test:moto',
  'test/console/page/browser': 'test:console',
  'test/package/install': 'test:package',
};

/** The paths, or parts of paths, that vitest's command line names. */
export const namedPaths = (): readonly string[] =>
  parseCLI(['vitest', ...process.argv.slice(2)], { allowUnknownOptions: true }).filter.map((path) =>
    relative(ROOT, path).replaceAll('\\', '/'),
  );

const suiteOf = (path: string) => Object.keys(OPT_IN).find((folder) => `${path}/`.startsWith(`${folder}/`));

/** Without this, a command that also names another file would pass. */
export const refuseOptIn = (named: readonly string[]): void => {
  for (const path of named) {
    const suite = suiteOf(path);
    if (suite) throw new Error(`${path} needs other software: use npm run ${OPT_IN[suite]}`);
  }
};

/** Counts the files under the named paths that a run leaves out, and says what runs them. */
export const leftOut = (
  files: readonly string[],
  named: readonly string[],
  isThorough: boolean,
): readonly string[] => {
  const chosen = files.filter((file) => named.length === 0 || named.some((path) => file.includes(path)));
  const optIn = chosen.filter(suiteOf).length;
  const slow = isThorough
    ? 0
    : chosen.filter((file) => !suiteOf(file) && file.endsWith('.slow.test.ts')).length;
  return [
    ...(slow > 0
      ? [`Slow test files left out: ${slow}. To include them, name their path: npx vitest run test`]
      : []),
    ...(optIn > 0
      ? [`Test files left out that need other software: ${optIn}. See "Scripts" in CONTRIBUTING.md.`]
      : []),
  ];
};

/** Ends a run with what it left out. It writes to stderr, because a reporter may write JSON to stdout. */
export function teardown(): void {
  const files = sourceFiles(['test'], /\.test\.ts$/).map(({ path }) => path);
  for (const line of leftOut(files, namedPaths(), Boolean(process.env.HOLDFAST_THOROUGH)))
    console.error(line);
}
