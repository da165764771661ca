import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { optionTables } from '../../bin/build/option-tables.js';
import { replaceReferenceTablesInPage } from '../../lib/config/reference/schema-tables.js';
import { ROOT } from '../architecture/source-files.js';

const page = readFileSync(join(ROOT, 'docs/reference/options.md'), 'utf8');

describe('docs/reference/options.md', () => {
  it('matches the types; npm run docs writes it', () => {
    expect(page).toBe(replaceReferenceTablesInPage(page, optionTables()));
  });

  it.each([
    '| `logRetention` | `RetentionDays` | one month |',
    '| `auditBucket` | `boolean \\| AuditOptions` | false |',
    '| `ports` | `number[]` | required |',
  ])('has the row %s', (row) => {
    expect(page).toContain(row);
  });
});
