import { readFileSync } from 'node:fs';

/** Command lines of a shell block: comments off, continued lines joined, what stands in `$(…)` told on its own. */
export const commandLines = (block: string): readonly string[] =>
  block
    .replace(/\s*\\\n\s*/g, ' ')
    .split('\n')
    .map((line) => line.replace(/(^|\s+)#.*$/, '').trim())
    .filter((line) => line !== '');

/** Words of a simple command, as a shell would take them apart; no expansion. */
export const wordsOf = (line: string): readonly string[] =>
  [...line.matchAll(/(?:[^\s"']+|"[^"]*"|'[^']*')+/g)].map(([word]) => word.replace(/["']/g, ''));

/** All shell blocks of a page, by the heading of the second level above them. */
export const shellBlocks = (
  markdown: string,
): readonly { readonly heading: string; readonly text: string }[] =>
  markdown.split(/^## /m).flatMap((part) => {
    const heading = part.split('\n', 1)[0] ?? '';
    return [...part.matchAll(/^```(\w*)\n([\s\S]*?)^```$/gm)].flatMap(([, language, text = '']) =>
      language === 'sh' ? [{ heading, text }] : [],
    );
  });

/** Task pages that need real processes. `write-an-instance-plugin.slow.test.ts` covers them. */
export const TASKS_OF_PROVIDERS = ['write-an-instance-plugin.md'];

/** Task pages that build one CDK app, in this order. `cdk-pages.slow.test.ts` runs them. */
export const TASKS_OF_CDK = ['production-cluster.md', 'day-two.md'];

/** The task page with an app of its own. `single-server.slow.test.ts` runs it. */
export const SINGLE_SERVER = 'single-server.md';

/** Whether a test runs a shell block of a task page. A block that cannot run locally begins with `# Needs AWS`. */
export const isRunAsTask = (page: string, block: string): boolean =>
  page.startsWith('docs/tasks/') &&
  !TASKS_OF_PROVIDERS.some((name) => page === `docs/tasks/${name}`) &&
  !block.startsWith('# Needs AWS\n');

/** All commands of one section of a task page, also those that need AWS. */
export const sectionCommands = (page: string, heading: string): string =>
  shellBlocks(readFileSync(new URL(`../../docs/tasks/${page}`, import.meta.url), 'utf8'))
    .flatMap((block) => (block.heading === heading ? block.text : []))
    .join('');
