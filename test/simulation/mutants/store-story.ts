import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { SIMULATION } from '../command/bundled.js';
import { ALL_MUTANTS, type ListedMutant, simulationOf } from '../simulations.js';

/** Makes the story of a seed the mutant's own. A file that other mutants share stays as it is. @returns what was stored. */
export const storeStory = ({ name, mode, story }: ListedMutant, seed: number): string => {
  const { json } = simulationOf(mode);
  if (json === undefined || story === undefined) return setField(name, 'seed', String(seed));
  const isShared = ALL_MUTANTS.some((other) => other.name !== name && other.story === story);
  const file = isShared ? `${story}-${mode}-${seed}` : story;
  json.stored.write(file, `The mutant '${name}'.`, json.storyOf(seed));
  return isShared ? setField(name, 'story', `'${file}'`) : `${file}.json`;
};

/** Edits the declaration of a mutant. */
const setField = (name: string, field: string, value: string): string => {
  const line = new RegExp(`^ {4}${field}: .*,$`, 'm');
  for (const path of readdirSync(SIMULATION, { recursive: true, encoding: 'utf8' })) {
    if (!/mutants.*\.ts$/.test(path)) continue;
    const file = new URL(path, SIMULATION);
    const source = readFileSync(file, 'utf8');
    const at = Math.max(source.indexOf(`name: '${name}',`), source.indexOf(`name: "${name}",`));
    if (at < 0) continue;
    writeFileSync(file, source.slice(0, at) + source.slice(at).replace(line, `    ${field}: ${value},`));
    return `${field} ${value} in ${path}`;
  }
  throw new Error(`no file declares the mutant "${name}": set its ${field} to ${value} by hand`);
};
