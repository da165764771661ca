import type { Mutant } from './index.js';

export const WARM_MUTANTS: readonly Mutant[] = [
  {
    name: 'start warm members of any config',
    file: 'lib/core/plan/warm/launched-from.ts',
    find: '? member.configHash',
    replace: '|| member.id ? true || member.configHash',
    rule: 'warm',
    story: 'config-changes-with-warm-members',
  },
  {
    name: 'count a warm member that has waited long as failed',
    file: 'lib/core/plan/warm/plan-warm.ts',
    find: "if (warm !== 'preparing') return undefined;",
    replace: "if (warm !== 'preparing' && now.instant - member.launchedAt < 600_000) return undefined;",
    rule: 'cause',
    story: 'resized-group-and-waiting-warm-members',
  },
];
