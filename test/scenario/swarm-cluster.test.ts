import { App, Stack } from 'aws-cdk-lib';
import { Template } from 'aws-cdk-lib/assertions';
import { describe, expect } from 'vitest';
import { SwarmCluster } from '../../lib/index.js';
import { addAccountResource } from '../../lib/local/account/account.js';
import { groupsOfTemplate } from '../../lib/local/account/template-groups.js';
import { scenario } from '../support/scenario/scenario.js';
import { fakeBundles } from '../support/synthesized.js';

const ENV = { account: '123456789012', region: 'eu-west-1' };

const cluster = () => {
  const zones = ['eu-west-1a', 'eu-west-1b', 'eu-west-1c'];
  const app = new App({ context: { 'availability-zones:account=123456789012:region=eu-west-1': zones } });
  const stack = new Stack(app, 'Swarm', { env: ENV });
  new SwarmCluster(stack, 'demo', {
    controlPlane: { bundles: fakeBundles() },
    workers: { web: { size: 2 } },
    publish: [80],
  });
  return groupsOfTemplate(Template.fromStack(stack).toJSON() as Parameters<typeof groupsOfTemplate>[0], ENV);
};

describe('the swarm of the construct', () => {
  scenario.slow(
    'converges behind its load balancer and stays, though no service answers yet',
    async (world) => {
      const { facts, groups } = cluster();
      for (const { Kind, ID, Fields } of facts)
        expect(await addAccountResource(world.cloud, Kind, ID, Fields)).toEqual([]);
      for (const { id, properties } of groups) {
        // Roles of this world are those of its own template.
        const own = JSON.stringify(properties, (key, value) =>
          key === 'IamInstanceProfile' ? undefined : value,
        );
        await world.commit({ ID: id, Properties: JSON.parse(own) });
        await world.settle(id, 1800);
      }
      const before = groups.flatMap(({ id }) => world.members(id).map((member) => member.id));
      expect(before).toHaveLength(5);
      await world.advance(3600);
      expect(groups.flatMap(({ id }) => world.members(id).map((member) => member.id))).toEqual(before);
      const [targets] = world.cloud.elb.targetGroups();
      expect(targets?.arn).toBe(facts.find(({ Kind }) => Kind === 'target-groups')?.ID);
    },
    { alone: true, models: true },
  );
});
