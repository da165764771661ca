import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { REMOVAL_CAUSES } from '../../../../lib/core/plan/remove/causes.js';
import { REMOVAL_GUARD_NAMES } from '../../../../lib/core/plan/remove/guards.js';
import { WAIT_REASONS } from '../../../../lib/core/wait.js';

const page = (path: string) => readFileSync(new URL(`../../../../docs/${path}`, import.meta.url), 'utf8');

describe('the table of causes', () => {
  it('is the one in protocol/replacement.md', () => {
    const protocol = page('internals/protocol/replacement.md');
    const table = protocol.slice(protocol.indexOf('| Cause | When |')).split('\n\n')[0] ?? '';
    const [head = [], , ...rows] = table
      .split('\n')
      .map((line) => line.split('|').map((cell) => cell.trim()));
    const documented = rows.map((row) => [row[1], head.filter((_, column) => row[column] === 'x')]);
    const applying = Object.entries(REMOVAL_CAUSES).map(([cause, { exempt }]) => [
      cause,
      REMOVAL_GUARD_NAMES.filter((guard) => !Object.values(exempt).flat().includes(guard)),
    ]);
    expect(documented).toEqual(applying);
  });

  it('gives a minimum available to exactly the causes that the budget guards', () => {
    for (const [cause, { exempt, floor }] of Object.entries(REMOVAL_CAUSES))
      expect([cause, floor === undefined]).toEqual([cause, Object.values(exempt).flat().includes('budget')]);
  });
});

it('explains every reason to wait in the manual', () => {
  const waits = page('reference/status.md').split('## Waits')[1] ?? '';
  expect(Object.keys(WAIT_REASONS).filter((reason) => !waits.includes(`\`${reason}\``))).toEqual([]);
});
