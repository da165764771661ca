import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { withCounts, withQuotedRows } from '../../bench/published-counts.js';
import { MAX_LAMBDA_BYTES } from '../../bin/build/build.js';

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
const BENCH = read('bench/README.md');

const REPORT = {
  name: 'heal',
  title: 'To heal',
  notes: ['Costs $& nothing.'],
  figures: [
    { what: 'vanished', value: 4, unit: 'calls', limit: { atMost: 3 } },
    { what: 'a pass', value: 1.5, unit: 'ms CPU' },
    { what: 'a month', value: 5, unit: '$' },
  ],
};

describe('withCounts', () => {
  it('replaces only the table of its measurement, and leaves out what depends on the machine', () => {
    const other = '<!-- counts: rest -->\nkept\n<!-- /counts: rest -->';
    expect(withCounts(`${other}\n<!-- counts: heal -->\nold\n<!-- /counts: heal -->\nend`, REPORT)).toBe(
      [
        other,
        '<!-- counts: heal -->',
        '| what | measured | target | verdict | InfraKit | made of |',
        '|---|---:|---|---|---|---|',
        '| **To heal** |  |  |  |  |  |',
        '| vanished | 4 calls | ≤ 3 calls | MISSED |  |  |',
        '',
        '- Costs $& nothing.',
        '<!-- /counts: heal -->',
        'end',
      ].join('\n'),
    );
    expect(withCounts(other, REPORT)).toBe(other);
  });

  it('refuses a page without the closing marker', () => {
    expect(() => withCounts('<!-- counts: heal -->\nold', REPORT)).toThrow('<!-- /counts: heal -->');
  });
});

describe('withQuotedRows', () => {
  const page = 'It takes <!-- row: a -->1 s<!-- /row -->.';

  it('takes the value from the row with that label', () => {
    expect(withQuotedRows(page, '| ab | 3 s | |\n| a | $2 | |')).toBe(
      'It takes <!-- row: a -->$2<!-- /row -->.',
    );
  });

  it('refuses a label that is missing or ambiguous', () => {
    expect(() => withQuotedRows(page, '')).toThrow('0 rows have the label "a"');
    expect(() => withQuotedRows(page, '| a | 1 | |\n| a | 2 | |')).toThrow('2 rows have the label "a"');
  });
});

describe('the published figures', () => {
  it('are the same in the reference as in the benchmarks', () => {
    const figures = read('docs/reference/figures.md');
    expect(withQuotedRows(figures, BENCH)).toBe(figures);
  });

  it('have a checked table for each measurement that CI runs', () => {
    const names = /bench -- (.+)/.exec(read('.ci/run'))?.[1]?.split(' ') ?? [];
    expect(names).toContain('converge');
    expect(names.filter((name) => !BENCH.includes(`<!-- counts: ${name} -->\n`))).toEqual([]);
  });

  it('state the limit that the package test enforces for bundles', () => {
    expect(BENCH).toContain(`smaller than ${(MAX_LAMBDA_BYTES / 1e6).toFixed(2)} MB`);
  });
});
