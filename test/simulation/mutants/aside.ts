import type { Mutant } from './index.js';

/** Mutants of protection, standby and detaching. */
export const ASIDE_MUTANTS: readonly Mutant[] = [
  {
    name: 'terminate protected members when a group shrinks',
    file: 'lib/core/plan/remove/surplus.ts',
    find: 'const removable = tagged.filter((entry) => entry.protection === undefined);',
    replace: 'const removable = tagged;',
    also: [
      {
        file: 'lib/core/plan/remove/causes.ts',
        find: "'the member gets no successor': [",
        replace: "'the member gets no successor': ['protection',",
      },
    ],
    rule: 'protected',
    story: 'commits-and-an-unwatch',
  },
  {
    name: 'roll protected members',
    file: 'lib/core/plan/remove/causes.ts',
    find: "'it is the rollout': ['rollout'],",
    replace: "'it is the rollout': ['rollout', 'protection'],",
    rule: 'protected',
    story: 'commits-and-an-unwatch',
  },
  {
    name: 'terminate members in standby',
    file: 'lib/core/member/standing.ts',
    find: "bucket === 'absent';",
    replace: "bucket === 'absent' || bucket === 'standby';",
    also: [
      {
        file: 'lib/core/plan/remove/causes.ts',
        find: '(entry.standby ? {',
        replace: '(entry.standby && !entry.standby.since ? {',
      },
    ],
    rule: 'standby',
    story: 'commits-and-an-unwatch',
  },
  {
    name: 'set members aside for ever',
    file: 'lib/core/member/set-aside.ts',
    find: 'it.as === as && !hasReached(now, it.until)',
    replace: 'it.as === as',
    also: [
      {
        file: 'lib/app/pass/aside/end-aside.ts',
        find: "(as === 'detached' || now < until)",
        replace: "(as === 'detached' || now !== until)",
      },
    ],
    rule: 'forgotten',
    story: 'commits-and-an-unwatch',
  },
  {
    name: 'believe an old read that an instance has its tag',
    file: 'lib/aws/ec2/adopt.ts',
    find: 'tag(client, ours, [owner])',
    replace: 'tag(client, [], [owner])',
    rule: 'stranger',
    story: 'failed-rollout-and-stale-reads-of-tags',
  },
];
