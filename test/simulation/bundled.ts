import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import type { Mutant } from './mutants.js';

const sourceOf = (path: string, mutant: Mutant | undefined): string =>
  (mutant === undefined ? [] : [mutant, ...(mutant.also ?? [])])
    .filter(({ file }) => path.endsWith(`/${file}`))
    .reduce(
      (source, { file, find, replace }) => {
        const parts = source.split(find);
        if (parts.length !== 2) throw new Error(`"${find}" is ${parts.length - 1} times in ${file}`);
        return parts.join(replace);
      },
      readFileSync(path, 'utf8'),
    );

/**
 * Gives `use` a program of this folder as one file, broken as the mutant says: the work tree stays as it is. It starts and runs
 * quicker than under tsx, which names each function that is made.
 */
export const withBundled = async <T>(
  program: string,
  mutant: Mutant | undefined,
  use: (file: string) => Promise<T>,
): Promise<T> => {
  // Where packages are found.
  const folder = mkdtempSync(fileURLToPath(new URL('../../node_modules/.simulation-', import.meta.url)));
  const outfile = join(folder, 'index.mjs');
  try {
    await build({
      entryPoints: [fileURLToPath(new URL(program, import.meta.url))],
      outfile,
      bundle: true,
      platform: 'node',
      format: 'esm',
      packages: 'external',
      plugins: [
        {
          name: 'sources',
          setup: ({ onLoad }) =>
            onLoad({ filter: /\.ts$/ }, ({ path }) => ({
              loader: 'ts',
              contents: sourceOf(path, mutant).replace(/import\.meta\.url/g, () =>
                JSON.stringify(pathToFileURL(path)),
              ),
            })),
        },
      ],
    });
    return await use(outfile);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
};
