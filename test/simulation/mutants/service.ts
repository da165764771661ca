import type { Mutant } from './index.js';

export const SERVICE_MUTANTS: readonly Mutant[] = [
  {
    name: 'launch no stand-in during the grace',
    file: 'lib/core/plan/stand-ins/needs.ts',
    find: 'if (!coversFailed ||',
    replace: 'if (!pastGrace || !coversFailed ||',
    rule: 'service',
    series: 'healing',
    story: 'software-dies-during-the-grace',
  },
  {
    name: 'try no new instance under an open breaker',
    file: 'lib/core/plan/stand-ins/needs.ts',
    find: 'if (!coversFailed ||',
    replace: 'if (breaker.holding || !coversFailed ||',
    rule: 'service',
    series: 'healing',
    story: 'impaired-members-open-the-breaker',
  },
  {
    name: 'launch nothing after a healthy probe',
    file: 'lib/core/plan/launch/launch-limit.ts',
    find: '  if (!isProbing(situation, revision)) {',
    replace:
      '  if (!isProbing(situation, revision)) {\n    if (breaker.holding) return { most: 0, blocker: breakerPace(situation) };',
    rule: 'service',
    series: 'healing',
    story: 'impaired-members-open-the-breaker',
  },
  {
    name: 'launch no stand-in for an outdated member',
    file: 'lib/core/plan/stand-ins/needs.ts',
    find: 'if (!coversFailed ||',
    replace: 'if (entry.outdated || !coversFailed ||',
    rule: 'service',
    series: 'healing',
    story: 'outdated-members-fail',
  },
  {
    name: 'waive a check that an outdated member has passed',
    file: 'lib/flavors/vanilla/index.ts',
    find: 'return !member.passedOwnCheck ||',
    replace: 'return member.outdated ||',
    rule: 'service',
    series: 'healing',
    story: 'software-dies-on-outdated-members',
  },
];
