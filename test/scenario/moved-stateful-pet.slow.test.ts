import { expect } from 'vitest';
import { seededRandom } from '../../lib/local/seeded-random.js';
import { Account } from '../simulation/deployments/account.js';
import { Stack, type Trouble } from '../simulation/deployments/stack.js';
import { dice } from '../simulation/generators/dice.js';
import { ID } from '../support/scenario/pet-data.js';
import { petStory } from '../support/scenario/scenario-snapshots.js';
import { pet, statefulApp } from '../support/stateful-app.js';

const templateOf = (members: Record<string, string>) => {
  const { app, group } = statefulApp({ name: 'holdfast-a' });
  group(ID, { ...pet(members), ...('next' in members && { properties: { Abandon: ['pet main'] } }) });
  return app.synth().getStackByName('Prod').template;
};

petStory(
  "status leads from the rolled-back move of a StatefulGroup's pet to a deployment that keeps its data",
  async (pets) => {
    const { world, holdfast } = pets;
    const stack = new Stack('Prod', {
      world,
      account: new Account(world),
      luck: dice(seededRandom(3)),
      stacks: new Map(),
      say: () => {},
      during: async () => {},
    });
    const deploy = async (members: Record<string, string>, trouble?: Trouble) => {
      await stack.deploy(templateOf(members), trouble);
      return stack.reason;
    };
    await deploy({ main: '10.0.96.10' });
    await pets.minutes(5);
    await holdfast(`volume restore ${ID} ${pets.snapshots()[0]?.id} --zone eu-west-1b --pet next --yes`);
    await deploy({ next: '10.0.128.10' }, { failsAfter: 'all' });
    pets.write('later');
    expect(await deploy({ next: '10.0.128.10' })).toBe('10.0.128.10 is in use');
    expect((await holdfast('status')).text.replace(/\s+/g, ' ')).toContain(
      'another free address of the same subnet',
    );
    expect(await deploy({ next: '10.0.128.11' })).toBeUndefined();
    expect([pets.served(), pets.running()[0]?.privateIp]).toEqual([['later'], '10.0.128.11']);
    expect((await holdfast('status')).text).toContain('All is well');
  },
  { allows: () => true, cloud: { pages: 'real' } },
);
