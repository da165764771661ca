import { expect, it } from 'vitest';
import { planGroup } from '../../../lib/core/plan/plan-group.js';
import { situatedOf } from '../../support/planner/arbitrary-features.js';
import { withSparesOf } from '../../support/planner/arbitrary-spares.js';
import { crowdedOf } from '../../support/planner/arbitrary-stand-ins.js';
import { NOON } from '../../support/planner/planner-samples.js';

/** The planner reads these fields, and no generated group has them. Each needs a reason. */
const LEFT_OUT: readonly string[] = [];

/** The laws and `bench:plans` cannot see a change in the use of a field that no generated member has. */
it("generates each field of a member's record that the planner reads", () => {
  const [read, generated] = [new Set<string | symbol>(), new Set<string | symbol>()];
  const noteReads: ProxyHandler<never> = {
    get: (member, field) => {
      read.add(field);
      return member[field];
    },
  };
  for (const groupOf of [situatedOf, crowdedOf, withSparesOf])
    for (let seed = 1; seed <= 1_000; seed += 1) {
      const { group, revision, observedAt } = groupOf(seed);
      const observed = observedAt(NOON);
      for (const [field, value] of observed.members.flatMap(Object.entries))
        if (value !== undefined) generated.add(field);
      if (seed > 150) continue;
      const members = observed.members.map((member) => new Proxy(member, noteReads));
      planGroup(group, revision, { ...observed, members }, NOON);
    }
  expect([...read]).toEqual(expect.arrayContaining(['checks', 'disks', 'leader']));
  expect([...read].filter((field) => !generated.has(field))).toEqual(LEFT_OUT);
});
