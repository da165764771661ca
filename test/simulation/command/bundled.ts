import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';

/** The paths of programs are relative to this folder. */
export const SIMULATION = new URL('..', import.meta.url);

export const BUNDLING = { bundle: true, platform: 'node', packages: 'external' } as const;

/** Lets a bundled module find the files beside its source. */
export const withOwnUrl = (source: string, path: string): string =>
  source.replace(/import\.meta\.url/g, () => JSON.stringify(pathToFileURL(path)));

/** Gives `use` a program of the simulation as one file. It starts and runs faster than under tsx, which names each function that is created. */
export const withBundled = async <T>(program: string, use: (file: string) => Promise<T>): Promise<T> => {
  // Packages are found from here.
  const folder = mkdtempSync(fileURLToPath(new URL('../../../node_modules/.simulation-', import.meta.url)));
  const outfile = join(folder, 'index.mjs');
  try {
    await build({
      ...BUNDLING,
      entryPoints: [fileURLToPath(new URL(program, SIMULATION))],
      outfile,
      format: 'esm',
      plugins: [
        {
          name: 'sources',
          setup: ({ onLoad }) =>
            onLoad({ filter: /\.ts$/ }, ({ path }) => ({
              loader: 'ts',
              contents: withOwnUrl(readFileSync(path, 'utf8'), path),
            })),
        },
      ],
    });
    return await use(outfile);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
};
