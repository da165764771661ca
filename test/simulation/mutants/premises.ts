import type { Mutant } from './index.js';

/** Mutants that terminate instances on a wrong premise. */
export const PREMISE_MUTANTS: readonly Mutant[] = [
  {
    name: "commit the template's old properties in a stack rollback",
    file: 'lib/app/api/stack-commit.ts',
    find: 'if (RollsBack) return',
    replace:
      'if (RollsBack) return commitSingleSpec(runtime, { ...params, Confirm: true }); if (RollsBack) return',
    rule: 'undo',
    series: 'account',
    story: 'stack-updates-are-rolled-back',
  },
  {
    name: 'undo an earlier update in a stack rollback',
    file: 'lib/core/revision/stack-updates.ts',
    find: 'return updates.slice(0, target);',
    replace: 'return updates.slice(0, target + 1);',
    rule: 'undo',
    series: 'account',
    story: 'stack-updates-are-rolled-back',
  },
  {
    name: 'take a refused deregistration for a finished drain',
    file: 'lib/app/pass/drain/deregister.ts',
    find: 'else if (keepable.has(order.instance)) {',
    replace: 'else if (now < 0) {',
    rule: 'traffic',
    series: 'account',
    story: 'refused-deregistration',
  },
];
