import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { sourceFiles } from '../architecture/source-files.js';
import { anchorsOf, fencedUnder, linksOf } from './markdown.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));

const pagesBelow = (folder: string): readonly string[] =>
  readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => join(folder, name));

const PAGES = [
  'README.md',
  'CONTRIBUTING.md',
  'CHANGELOG.md',
  'SECURITY.md',
  'bench/README.md',
  'lambdas/README.md',
  'test/README.md',
  'test/infrakit/README.md',
  ...pagesBelow('docs'),
  ...pagesBelow('examples'),
];

/** Links of a page that lead nowhere. */
const broken = (page: string, markdown: string): readonly string[] =>
  linksOf(markdown).filter((link) => {
    const [path = '', anchor] = link.split('#');
    const target = path === '' ? join(ROOT, page) : join(ROOT, dirname(page), path);
    if (relative(ROOT, target).startsWith('..') || !existsSync(target)) return true;
    if (anchor === undefined) return false;
    const text = path === '' ? markdown : statSync(target).isFile() ? readFileSync(target, 'utf8') : '';
    return !anchorsOf(text).includes(anchor);
  });

describe('the index of the manual', () => {
  const unlisted = (pages: readonly string[]): readonly string[] => {
    const links = linksOf(readFileSync(join(ROOT, 'docs/README.md'), 'utf8')).map((to) =>
      join('docs', to.replace(/#.*/, '')),
    );
    return pages.filter((page) => !links.includes(page));
  };

  it('lists every page', () => {
    expect(unlisted(pagesBelow('docs'))).toEqual(['docs/README.md']);
  });

  it.each(['start', 'tasks', 'reference', 'internals'])(
    'fails the check when it lacks a new page in %s',
    (folder) => {
      expect(unlisted([`docs/${folder}/new.md`])).toHaveLength(1);
    },
  );
});

describe('the version of the package', () => {
  it('matches the newest release in the changelog and the upgrade page, and the lock file', () => {
    const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
    const { version } = JSON.parse(read('package.json'));
    expect(/^## (.+)$/m.exec(read('CHANGELOG.md'))?.[1]).toBe(version);
    expect(read('docs/start/upgrade.md')).toContain(`| ${version} | this package |`);
    expect(JSON.parse(read('package-lock.json'))).toMatchObject({ version, packages: { '': { version } } });
  });
});

describe('a path into the manual', () => {
  it('leads to a page and a heading, in messages, comments and examples', () => {
    const files = sourceFiles(
      ['lib', 'lambdas', 'bin', 'examples', 'terraform'],
      /\.(?:tsx?|sh|tf|yaml|md)$/,
    );
    const paths = [
      ...files.map(({ text }) => text),
      readFileSync(join(ROOT, 'CONTRIBUTING.md'), 'utf8'),
    ].flatMap(
      (text) => text.match(/\bdocs\/(?:start|tasks|reference|internals)\/[\w/-]+\.md(?:#[\w-]+)?/g) ?? [],
    );
    expect(paths.length).toBeGreaterThan(40);
    expect(broken('README.md', paths.map((path) => `[page](${path})`).join('\n'))).toEqual([]);
  });
});

describe('links between documents', () => {
  it.each(PAGES)('resolve in %s', (page) => {
    expect(broken(page, readFileSync(join(ROOT, page), 'utf8'))).toEqual([]);
  });

  it('stay inside the package when they start in the manual', () => {
    const { files } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
    const targets = pagesBelow('docs').flatMap((page) =>
      linksOf(readFileSync(join(ROOT, page), 'utf8')).map((link) => join(dirname(page), link)),
    );
    expect(targets.filter((it) => ![...files, 'README.md'].some((file) => it.startsWith(file)))).toEqual([]);
  });

  it('are found wherever a reader would click', () => {
    const markdown =
      '[a](docs/reference/api.md), [b](docs/no.md#x), `[c](no.md)`\n\n```sh\n[d](no.md)\n```\n[e](https://e.org)';
    expect(linksOf(markdown)).toEqual(['docs/reference/api.md', 'docs/no.md#x']);
  });

  it('fail on a missing page, a missing anchor and a way out of the repository', () => {
    const markdown =
      '[a](docs/no.md) [b](docs/reference/api.md#no) [c](../x.md) [d](#no) [e](docs/reference/api.md#error-codes)';
    expect(broken('README.md', markdown)).toEqual([
      'docs/no.md',
      'docs/reference/api.md#no',
      '../x.md',
      '#no',
    ]);
  });

  it('fencedUnder returns the code blocks of one section only', () => {
    const markdown = '## A\n```sh\none\n```\n```text\ntwo\n```\n## B\n```sh\nthree\n```\n';
    expect(fencedUnder(markdown, 'A', 'sh')).toEqual(['one\n']);
  });
});
