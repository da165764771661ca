import { expect, it } from 'vitest';
import { sourceFiles } from '../../architecture/source-files.js';
import { PLUGIN_STORIES, STORIES } from '../runner/stored-stories.js';
import { ALL_MUTANTS, simulationOf } from '../simulations.js';
import { whyStale } from './mutated.js';

it.each(ALL_MUTANTS)('still applies: $name', async (mutant) => {
  expect(whyStale(mutant)).toBeUndefined();
  if (mutant.seed === undefined)
    expect(await simulationOf(mutant.mode).named?.names()).toContain(mutant.story);
});

it('gives each mutant a unique name', () => {
  const names = ALL_MUTANTS.map(({ name }) => name);
  expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
});

it('stores no story that neither a mutant nor a test names', () => {
  const sources = sourceFiles(['test/simulation'], /\.ts$/)
    .map(({ text }) => text)
    .join();
  const names = [...STORIES.names(), ...PLUGIN_STORIES.names()];
  expect(names.filter((name) => !sources.includes(`'${name}'`))).toEqual([]);
});
