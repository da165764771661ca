/** `main.ts --seed S` where the code is broken as `HOLDFAST_MUTANT` names it: to see the story that notices it. */
import { pathToFileURL } from 'node:url';
import { withBundled } from './bundled.js';
import { MUTANTS } from './mutants.js';

const mutant = MUTANTS.find(({ name }) => name === process.env.HOLDFAST_MUTANT);
if (mutant === undefined) throw new Error(`no mutant "${process.env.HOLDFAST_MUTANT}": give its whole name`);
await withBundled('./main.ts', mutant, (file) => import(pathToFileURL(file).href));
