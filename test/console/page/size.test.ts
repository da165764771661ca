import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildPage } from '../../../bin/build/build-page.js';
import { NOTICES_FILE } from '../../../bin/build/write-notices.js';

describe('the built page', () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-page-'));
  beforeAll(async () => {
    await buildPage(directory);
  });
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  it('has less than 80 KB gzipped, in three files', () => {
    const files = readdirSync(directory)
      .filter((name) => name !== NOTICES_FILE)
      .sort();
    expect(files).toEqual(['index.html', 'main.css', 'main.js']);
    const bytes = files.reduce((sum, name) => sum + gzipSync(readFileSync(join(directory, name))).length, 0);
    expect(bytes).toBeGreaterThan(10_000);
    expect(bytes).toBeLessThan(80_000);
  });

  it('loads nothing from elsewhere', () => {
    const page = ['index.html', 'main.css'].map((name) => readFileSync(join(directory, name), 'utf8')).join();
    expect(
      page.match(/(?:src|href)="(?!data:|main\.)[^"]*"|url\(|@import|https?:\/\/(?!www\.w3\.org)/g),
    ).toBeNull();
  });
});
