import type { Mutant } from './index.js';

export const LAW_MUTANTS: readonly Mutant[] = [
  {
    name: 'decide a scale-in by the stored breaker and rollout',
    file: 'lib/core/plan/plan-group.ts',
    find: 'const held = scaleInHeld(first.situation.group);',
    replace: 'const held = first.plan.scaleInHeld;',
    rule: 'fixpoint',
    series: 'mixed',
    seed: 2,
  },
  {
    name: 'compare a Lifetime with the present without a timer',
    file: 'lib/core/plan/remove/lifetime.ts',
    find: '!now.reached(expiresAt(member, lifetimeSeconds))',
    replace: 'now.instant < expiresAt(member, lifetimeSeconds)',
    rule: 'timer',
    series: 'mixed',
    seed: 1,
  },
  {
    name: 'drop the wait of a member behind a gate',
    file: 'lib/core/plan/remove/plan-removals.ts',
    find: 'if (isFirst) held',
    replace: 'if (closed[at] === undefined && isFirst) held',
    rule: 'accounted',
    series: 'mixed',
    seed: 1,
  },
  {
    name: 'sleep until the absence of a young member could count',
    file: 'lib/core/plan/polls.ts',
    find: 'if (provedAt - absentSince <= SLOW_LOOK_MS) return undefined;',
    replace: 'if (provedAt > 0) return undefined;',
    rule: 'poke',
    series: 'poked',
    seed: 5,
  },
];
