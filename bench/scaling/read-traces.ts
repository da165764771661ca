import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseLoadMetricsFile } from '../../lib/cli/replay/read-load-file.js';
import type { Load } from './loads.js';

/** Reads each CSV file of a folder as `holdfast group replay` does. */
export const readTraces = (folder: string): readonly Load[] => {
  const files = readdirSync(folder)
    .filter((name) => /\.csv$/i.test(name))
    .sort();
  if (files.length === 0) throw new Error(`--traces: "${folder}" has no .csv file`);
  return files.map((name) => {
    const path = join(folder, name);
    const [minutes = []] = parseLoadMetricsFile(path, readFileSync(path), { count: 1 }).loads;
    if (!minutes.some(Boolean)) throw new Error(`--traces: "${path}" has no load above 0`);
    return { name: name.slice(0, -'.csv'.length), minutes };
  });
};
