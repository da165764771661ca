import { posix } from 'node:path';
import { importsOf } from './layers.js';
import type { SourceFile } from './source-files.js';

const TYPE_IMPORT = /^(?:import|export) type\b[^;=]*?\bfrom '[^']+';/gm;

/**
 * Finds cycles of imports, including re-exports and lazy imports. `import type` does not count, as in the order of the core.
 * Each is a line like `a.ts -> b.ts -> a.ts`. The result is empty only if there is no cycle; overlapping ones may be left out.
 */
export function importCycles(files: readonly SourceFile[]): readonly string[] {
  const byName = new Map(files.map((file) => [withoutExtension(file.path), file]));
  const visited = new Set<string>();
  const visit = ({ path, text }: SourceFile, trail: readonly string[]): readonly string[] => {
    if (trail.includes(path)) return [[...trail.slice(trail.indexOf(path)), path].join(' -> ')];
    if (visited.has(path)) return [];
    visited.add(path);
    return [...new Set(importsOf(text.replace(TYPE_IMPORT, '')))]
      .filter((name) => name.startsWith('.'))
      .flatMap((name) => byName.get(withoutExtension(posix.join(posix.dirname(path), name))) ?? [])
      .flatMap((file) => visit(file, [...trail, path]));
  };
  return files.flatMap((file) => visit(file, []));
}

const withoutExtension = (path: string): string => path.replace(/\.(?:tsx?|js)$/, '');
