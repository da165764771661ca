import type { Mutant } from './index.js';

export const LAUNCH_MUTANTS: readonly Mutant[] = [
  {
    name: 'pace growth like a repair',
    file: 'lib/core/plan/launch/launch-causes.ts',
    find: "pace: 'at-once'",
    replace: "pace: 'usual'",
    rule: 'outage',
    series: 'long',
    seed: 30,
  },
  {
    name: 'launch no stand-in for a halted member',
    file: 'lib/core/plan/kept-members.ts',
    find: 'isDue: hasServed ||',
    replace: 'isDue: !hasServed &&',
    rule: 'outage',
    series: 'long',
    seed: 12,
  },
  {
    name: 'launch a stand-in for any unhealthy member',
    file: 'lib/core/plan/breaker.ts',
    find: "isOff(member.state) && stopCause(member) === 'self' &&",
    replace: '',
    rule: 'ceiling',
    series: 'long',
    seed: 24,
  },
];
