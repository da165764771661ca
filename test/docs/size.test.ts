import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { sourceFiles } from '../architecture/source-files.js';
import { PROTOCOL, PROTOCOL_PAGES } from './protocol-pages.js';

const MAX_PAGES = 42;
const MAX_BYTES = 355_000;

it('keeps the README within 900 words', () => {
  const text = readFileSync(new URL('../../README.md', import.meta.url), 'utf8');
  expect(text.trim().split(/\s+/).length).toBeLessThanOrEqual(900);
});

describe('the manual outside docs/internals', () => {
  const pages = sourceFiles(['docs'], /\.md$/).filter(({ path }) => !path.startsWith('docs/internals/'));

  it(`has at most ${MAX_PAGES} pages`, () => {
    expect(pages.map(({ path }) => path)).toContain('docs/start/tour.md');
    expect(pages.length).toBeLessThanOrEqual(MAX_PAGES);
  });

  it(`has at most ${MAX_BYTES} bytes`, () => {
    expect(Buffer.byteLength(pages.map(({ text }) => text).join(''))).toBeLessThanOrEqual(MAX_BYTES);
  });
});

describe('the protocol', () => {
  it.each(PROTOCOL_PAGES)('has at most 25 KB in $path', ({ text }) => {
    expect(Buffer.byteLength(text)).toBeLessThanOrEqual(25_000);
  });

  it('has less than 145 KB in all', () => {
    expect(Buffer.byteLength(PROTOCOL)).toBeLessThan(145_000);
  });
});
