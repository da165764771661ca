import { describe, expect, it } from 'vitest';
import { importCycles } from './cycles.js';
import { CODE, sourceFiles } from './source-files.js';

const cyclesOf = (files: Record<string, string>) =>
  importCycles(Object.entries(files).map(([path, text]) => ({ path, text })));

describe('imports', () => {
  it('form no cycle between the files of lib, lambdas and bin', () => {
    const files = sourceFiles(['lib', 'lambdas', 'bin'], CODE);
    expect(files.length).toBeGreaterThan(200);
    expect(importCycles(files)).toEqual([]);
  });

  it.each([
    ['a value', "import { a } from '../a.js';"],
    ['an inline type', "type B = import('../a.js').A;"],
    ['a re-export', "export { a } from '../a.js';"],
    ['a lazy import', "const { a } = await import('../a.js');"],
  ])('form a cycle when %s closes it', (_, text) => {
    expect(
      cyclesOf({ 'lib/a.ts': "import './b.js';", 'lib/b.ts': "import './x/c.js';", 'lib/x/c.tsx': text }),
    ).toEqual(['lib/a.ts -> lib/b.ts -> lib/x/c.tsx -> lib/a.ts']);
  });

  it('form no cycle through `import type`', () => {
    expect(cyclesOf({ 'a.ts': "import './b.js';", 'b.ts': "import type {\n  A,\n} from './a.js';" })).toEqual(
      [],
    );
  });

  it('form no cycle when two files share a third', () => {
    expect(
      cyclesOf({ 'a.ts': "import './b.js';\nimport './c.js';", 'b.ts': "import './c.js';", 'c.ts': '' }),
    ).toEqual([]);
  });
});
