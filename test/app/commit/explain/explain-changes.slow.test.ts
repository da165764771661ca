import fc from 'fast-check';
import { expect } from 'vitest';
import type { Json } from '../../../../lib/core/base/json.js';
import { scenario } from '../../../support/scenario/scenario.js';
import { cattle } from '../../../support/scenario/scenario-specs.js';

const some = (values: Readonly<Record<string, readonly Json[]>>) =>
  fc.record(Object.fromEntries(Object.entries(values).map(([key, all]) => [key, fc.constantFrom(...all)])), {
    requiredKeys: [],
  }) as fc.Arbitrary<Record<string, Json>>;

const parts = fc.record(
  {
    run: some({ KeyName: [null], Placement: [null, {}, { GroupName: null }], InstanceType: ['t3.large'] }),
    instance: some({ Tags: [null, {}, { a: 'b' }], TargetGroupARNs: [null, []] }),
    flavor: some({ Init: [null, []], Tags: [null, {}], StopCommand: [null, { Command: 'true' }] }),
  },
  { requiredKeys: [] },
);

scenario('a plan that rolls names a key as its cause, for any pair of documents', async (world) => {
  const seen = new Set<boolean>();
  for (const [at, before] of fc.sample(parts, { numRuns: 4, seed: 8 }).entries()) {
    const id = `web${at}`;
    await world.commit(cattle(id, 1, before));
    await world.settle(id);
    for (const change of fc.sample(parts, { numRuns: 20, seed: at })) {
      const Spec = cattle(id, 1, { ...before, ...change });
      const { Plan } = await world.api('Group.CommitGroup', { Spec, Pretend: true });
      const rolls = Plan.includes('rolling update');
      expect(/^Rolls because of (Instance|Flavor)\./m.test(Plan), Plan).toBe(rolls);
      seen.add(rolls);
    }
  }
  expect(seen.size).toBe(2);
});

scenario('a plan that rolls instances which were outdated before says so', async (world) => {
  const web = (InstanceType: string, Strategy: string) =>
    cattle('web', 2, { run: { InstanceType }, properties: { Updating: { Strategy } } });
  await world.commit(web('t3.small', 'rolling'));
  await world.settle('web');
  await world.commit(web('t3.large', 'opportunistic'));
  const { Plan } = await world.api('Group.CommitGroup', { Spec: web('t3.large', 'rolling'), Pretend: true });
  expect(Plan.split('\n').slice(0, 2)).toEqual([
    'Performing a rolling update on 2 instances',
    'Rolls because of an earlier change or restart, which left 2 instances outdated',
  ]);
});
