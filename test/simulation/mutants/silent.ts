import type { Mutant } from './index.js';

export const SILENT_MUTANTS: readonly Mutant[] = [
  {
    name: 'terminate all named silent members at once',
    file: 'lib/core/plan/remove/silent-members.ts',
    find: '  const size = desiredSizeOf(situation);',
    replace: '  if (usual > 0) return { least: 0 };\n  const size = desiredSizeOf(situation);',
    rule: 'silent',
    story: 'user-names-several-silent-members',
  },
];
