import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { addCounts, countingChecks, noCounts, uncheckedRules } from './checks.js';
import { tooFewChecks } from './least-checks.js';
import { RULES } from './violation.js';

/** These name states and read stored values. A witness that shared a decision with the planner would share its mistakes. */
const MAY_IMPORT = [
  'STATE_MACHINES',
  'declaredSize',
  'terminatesInstance',
  'activeEvacuations',
  'isLiveState',
  'isRolloutRunning',
  'parseDuration',
];

/** These set up the world and judge nothing. */
const SETUP = ['fallible-store.ts', 'plane.ts', 'stack.ts', 'world.ts'].map((file) => `../runner/${file}`);

const IMPORT = /^import (type )?([^;]*?) from '(?:\.\.\/)+lib\/((?:core|app)\/[^']*)';/gm;

const imports = ['../witnesses/', '../generators/', '../runner/']
  .flatMap((folder) => readdirSync(new URL(folder, import.meta.url)).map((file) => folder + file))
  .filter((file) => file.endsWith('.ts'))
  .flatMap((file) =>
    [...readFileSync(new URL(file, import.meta.url), 'utf8').matchAll(IMPORT)].map(
      ([, type, names = '', from = '']) => ({
        from,
        values: type
          ? []
          : names
              .replace(/type \w+/g, '')
              .split(/[\s{},]+/)
              .filter(Boolean),
        file,
      }),
    ),
  );

describe('the witnesses', () => {
  it('reuse no decision logic of the control plane', () => {
    const judging = imports.filter(({ file }) => !SETUP.includes(file));
    expect(
      [...new Set(judging.flatMap(({ values }) => values))].filter((name) => !MAY_IMPORT.includes(name)),
    ).toEqual([]);
    expect(judging.flatMap(({ values }) => values)).toContain('terminatesInstance');
  });

  it("import nothing of a member's standing or of the planner, not even a type", () => {
    expect(imports.filter(({ from }) => /standing|classify|transition|core\/plan/.test(from))).toEqual([]);
  });
});

describe('the count of checks', () => {
  it('counts passed and failed checks, and reports a rule as unchecked if it was only skipped', () => {
    const [counts, sum, blamed] = [noCounts(), noCounts(), [] as string[]];
    const { check, skip } = countingChecks(counts, (rule, message) => blamed.push(`${rule}: ${message}`));
    check('budget', true, () => 'enough');
    check('budget', false, () => 'too few');
    skip('budget', 'quorum');
    addCounts(sum, counts);
    addCounts(sum, counts);
    expect(tooFewChecks(sum)).toContain('rule budget was checked 4 times, and needs 1000');
    expect(blamed).toEqual(['budget: too few']);
    expect(sum).toMatchObject({ budget: { made: 4, skipped: 2 }, quorum: { made: 0, skipped: 2 } });
    expect(uncheckedRules(sum)).toEqual(Object.keys(RULES).filter((rule) => rule !== 'budget'));
  });
});
