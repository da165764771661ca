import { expect, it } from 'vitest';
import { PLUGIN_MUTANTS } from './mutants.js';
import { PLUGIN_RULES } from './witness.js';

it('has a mutant for each promise', () => {
  const rules = new Set<string>(PLUGIN_MUTANTS.map(({ rule }) => rule));
  expect(Object.keys(PLUGIN_RULES).filter((rule) => !rules.has(rule))).toEqual(['liveness', 'error']);
});
