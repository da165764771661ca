import { readFileSync } from 'node:fs';
import { buildCompactScript } from './build-script.js';

/**
 * Returns a function that builds a minified script for user data, from the given files beside a module, in order, and the files
 * that they depend on. `npm run build` replaces the call with the built text.
 */
export function compactScript(module: string, ...paths: readonly string[]): () => string {
  let script: string | undefined;
  return () => {
    script ??= buildCompactScript(
      paths.map((path) => new URL(path, module)),
      (url) => readFileSync(url, 'utf8'),
    );
    return script;
  };
}
