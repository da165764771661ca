import { readFileSync } from 'node:fs';
import { buildScript, loadScriptsWithDependencies } from './build-script.js';

/**
 * Returns a function that builds a document's script from a file beside a module and from the files that it needs. The build
 * replaces the call, so a bundle needs no file and builds nothing (`bin/build/inline-shell.ts`).
 */
export function documentScript(module: string, path: string): () => string {
  let script: string | undefined;
  return () => {
    script ??= buildScript(
      loadScriptsWithDependencies(new URL(path, module), (url) => readFileSync(url, 'utf8')),
    );
    return script;
  };
}
