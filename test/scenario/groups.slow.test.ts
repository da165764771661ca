import { expect } from 'vitest';
import { reportPolicyUsage } from '../support/policy-usage.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { adoption } from './stories/adoption.js';
import { cutOffCommits } from './stories/cut-off-commits.js';
import { groups } from './stories/groups.js';
import { sentences } from './stories/sentences.js';
import { uploads } from './stories/uploads.js';

reportPolicyUsage('groups');
adoption();
groups();
cutOffCommits();
sentences();
uploads();

scenario("a health request returns EC2's current status checks", async (world) => {
  await world.commit(cattle('web', 1));
  await world.settle('web');
  const ID = world.members('web')[0]?.id ?? '';
  world.others.impair(ID);
  expect((await world.api('Flavor.Healthy', { ID: 'web' })).Instances).toMatchObject([
    { ID, Health: 'unhealthy' },
  ]);
  world.others.heal(ID);
});
