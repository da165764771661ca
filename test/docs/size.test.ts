import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { sourceFiles } from '../architecture/source-files.js';

/** Outside `docs/internals`. */
const MAX_MANUAL = { pages: 47, words: 80_000 };
/** Rarer limits belong in `docs/internals/protocol.md`. */
const MAX_KNOWN_LIMITS = 30;
const MAX_INTERNALS_WORDS = 41_000;
/** All Markdown of the repository, so that moving a page out of `docs` gains nothing. */
const MAX_MARKDOWN_WORDS = 160_000;
const MAX_PAGES = 29;
const MAX_PAGE_WORDS = 2_500;
const MAX_README_WORDS = 1_000;
const MAX_CONTRIBUTING_WORDS = 2_000;
const MAX_CHANGELOG_WORDS = 4_000;

const wordCount = (text: string): number => text.trim().split(/\s+/).length;

const withoutCodeBlocks = (text: string): string => text.replace(/^ *```.*\n[\s\S]*?^ *```$/gm, '');

it.each([
  ['README.md', MAX_README_WORDS],
  ['CONTRIBUTING.md', MAX_CONTRIBUTING_WORDS],
  ['CHANGELOG.md', MAX_CHANGELOG_WORDS],
])('keeps %s within %d words', (name, most) => {
  const text = readFileSync(new URL(`../../${name}`, import.meta.url), 'utf8');
  expect(wordCount(text)).toBeLessThanOrEqual(most);
});

it('keeps the manual from growing', () => {
  const pages = sourceFiles(['docs'], /\.md$/).filter(({ path }) => !path.startsWith('docs/internals/'));
  expect(pages.map(({ path }) => path)).toContain('docs/reference/config.md');
  expect(pages.length).toBeLessThanOrEqual(MAX_MANUAL.pages);
  expect(wordCount(pages.map(({ text }) => text).join('\n'))).toBeLessThanOrEqual(MAX_MANUAL.words);
});

it(`lists at most ${MAX_KNOWN_LIMITS} known limits`, () => {
  const page = readFileSync(new URL('../../docs/start/limits.md', import.meta.url), 'utf8');
  const limits = page.match(/^ *(?:[-*]|\d+\.) .+$/gm) ?? [];
  expect(limits[0]).toContain('has not run on AWS');
  expect(limits.length).toBeLessThanOrEqual(MAX_KNOWN_LIMITS);
});

it.each([
  ['docs/internals', MAX_INTERNALS_WORDS, 'docs/internals/protocol/clusters.md'],
  ['.', MAX_MARKDOWN_WORDS, 'test/README.md'],
])('keeps the Markdown below "%s" within %d words', (folder, most, knownPage) => {
  const pages = sourceFiles([folder], /\.md$/);
  expect(pages.map(({ path }) => path)).toContain(knownPage);
  expect(wordCount(pages.map(({ text }) => text).join('\n'))).toBeLessThanOrEqual(most);
});

describe('the manual in docs/start and docs/tasks', () => {
  const pages = sourceFiles(['docs/start', 'docs/tasks'], /\.md$/);

  it(`has at most ${MAX_PAGES} pages`, () => {
    expect(pages.map(({ path }) => path)).toContain('docs/start/tour.md');
    expect(pages.length).toBeLessThanOrEqual(MAX_PAGES);
  });

  it.each(pages)(`has at most ${MAX_PAGE_WORDS} words outside the code blocks of $path`, ({ text }) => {
    expect(wordCount(withoutCodeBlocks(text))).toBeLessThanOrEqual(MAX_PAGE_WORDS);
  });
});
