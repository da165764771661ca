import { describe, expect } from 'vitest';
import { ENVIRONMENT_VARIABLES } from '../../lib/core/deployment.js';
import { fillQueue } from '../../lib/local/sqs/fill-queue.js';
import { queueUrl } from '../../lib/local/sqs/local-sqs.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { cattle, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const CHANGES = ['RunInstances', 'CreateTags', 'DeleteTags', 'TerminateInstances'];
const changes = (world: World) => world.seen.filter(({ operation }) => CHANGES.includes(operation));

/** Calls to instances, parameters and load balancers that are no reads, and commands that carry a document's text. */
const outsideEffects = ({ seen }: World): readonly string[] =>
  seen.flatMap(({ service, operation, input }) => {
    if (/Dynamo|SQS|Event|Lambda/i.test(service) || /^(Describe|Get|List)/.test(operation)) return [];
    if (operation !== 'SendCommand') return [operation];
    const [text] = Object(input).Parameters?.Text ?? [];
    return text === undefined ? [] : [`SendCommand ${Buffer.from(text, 'base64')}`];
  });

const observed = async (world: World, group: string) =>
  (await world.events(group)).flatMap(({ event, reason }) => (event === 'group.observed' ? [reason] : []));

describe('a control plane that only observes', () => {
  scenario(
    'it changes no instance, reports what it would do, and does it once observeOnly is off',
    async (world) => {
      world.plane.redeploy({ [ENVIRONMENT_VARIABLES.observeOnly]: 'true' });
      const old = [1, 2].map(() => world.others.launchForeign({ tags: { 'infrakit.group': 'old' } }));
      await world.advance(120);
      await world.commit(cattle('new', 3));
      await world.commit(cattle('old', 2));
      await world.advance(600);
      expect(await observed(world, 'new')).toEqual(['would launch 3 instances']);
      expect(await observed(world, 'old')).toEqual(['would tag it as a member', 'would tag it as a member']);
      expect((await world.view('new')).Reasons.join()).toContain(
        'launch 3 instances: frozen: this control plane only observes',
      );
      expect((await world.view('old')).Instances).toMatchObject(old.map(() => ({ Health: 'healthy' })));
      world.others.terminate(old[0] ?? '');
      await world.advance(120);
      expect(await observed(world, 'old')).toContain('would launch 1 instance');
      await expect(world.api('Group.Thaw', {})).rejects.toThrow('deploy it without observeOnly');
      expect(changes(world)).toEqual([]);

      world.plane.redeploy({ [ENVIRONMENT_VARIABLES.observeOnly]: '' });
      await world.settle('new');
      await world.settle('old');
      expect(idsOf(world, 'old')).toContain(old[1]);
      expect((await world.events('old')).filter(({ event }) => event === 'instance.untagged')).toEqual([]);
    },
    { alone: true },
  );

  scenario.slow(
    'it changes no tag until observeOnly is off',
    async (world) => {
      await world.commit(cattle('web', 1));
      await world.settle('web');
      world.plane.redeploy({ [ENVIRONMENT_VARIABLES.observeOnly]: 'true' });
      world.seen.length = 0;
      await world.commit(cattle('web', 1, { properties: { Tags: { team: 'a' } } }));
      await world.advance(300);
      expect(await observed(world, 'web')).toEqual(['would update the tags of 1 instance']);
      expect(changes(world)).toEqual([]);
      world.plane.redeploy({ [ENVIRONMENT_VARIABLES.observeOnly]: '' });
      await world.until('the tag', () => world.members('web')[0]?.tags.team === 'a', 300);
    },
    { alone: true },
  );

  scenario.slow(
    "it runs no document's command and deletes no parameter until observeOnly is off",
    async (world) => {
      await world.commit(cattle('web', 1));
      await world.commit(pets('kv', ['10.0.1.20'], { plugin: 'etcd' }));
      await world.settle('web');
      await world.settle('kv');
      world.plane.redeploy({ [ENVIRONMENT_VARIABLES.observeOnly]: 'true' });
      await world.advance(120);
      world.seen.length = 0;
      const flavor = { HealthCheck: { Command: 'true' }, StopCommand: { Command: 'true' } };
      expect((await world.commit(cattle('web', 1, { flavor }))).Warnings).toContain(
        'Flavor.Properties.HealthCheck.Command is not run: this control plane only observes',
      );
      await world.api('Flavor.Healthy', { ID: 'web' });
      world.others.terminate(idsOf(world, 'kv')[0] ?? '');
      await world.advance(120);
      await world.api('Group.Destroy', { ID: 'kv' });
      await world.advance(300);
      expect(outsideEffects(world)).toEqual([]);
      expect(world.logs.filter(({ message }) => message === 'pass ended early')).toEqual([]);
      expect((await world.view('web')).Instances).toMatchObject([{ Health: 'healthy' }]);
      expect((await world.record('kv')).watch).toBe('destroying');

      world.plane.redeploy({ [ENVIRONMENT_VARIABLES.observeOnly]: '' });
      await world.advance(180);
      expect((await world.record('kv')).watch).toBe('destroyed');
      expect(outsideEffects(world)).toEqual(expect.arrayContaining(['DeleteParameters', 'SendCommand true']));
    },
    { alone: true, models: true },
  );

  scenario.slow(
    'it keeps an evacuation that began before observeOnly was set',
    async (world) => {
      await world.commit(cattle('web', 1));
      await world.settle('web');
      await world.api('Group.Evacuate', { Zone: 'eu-west-1a' });
      await world.advance(120);
      world.plane.redeploy({ [ENVIRONMENT_VARIABLES.observeOnly]: 'true' });
      await world.advance(300);
      expect((await world.api('Group.Evacuations', {})).Evacuations).toHaveLength(1);
      expect((await world.record('web')).evacuations).toHaveLength(1);
      expect((await world.events('web')).map(({ event }) => event)).not.toContain('zone.reopened');
    },
    { alone: true },
  );

  scenario.slow(
    'it reports how it would scale for a load',
    async (world) => {
      world.plane.redeploy({ [ENVIRONMENT_VARIABLES.observeOnly]: 'true' });
      world.cloud.createQueue('jobs');
      const Track = [{ Queue: queueUrl('jobs'), PerInstance: 100 }];
      const Scaling = { Min: 1, Max: 6, Track, ScaleIn: { After: '5m' } };
      await world.commit(cattle('web', 2, { properties: { Scaling } }));
      await world.advance(120);
      fillQueue(world.cloud.sqs, 'jobs', 350);
      await world.advance(120);
      expect(await observed(world, 'web')).toEqual(['would launch 2 instances', 'would launch 4 instances']);
      expect(await world.view('web')).toMatchObject({ Declared: 4, Instances: [] });
      expect(changes(world)).toEqual([]);

      world.plane.redeploy({ [ENVIRONMENT_VARIABLES.observeOnly]: '' });
      await world.settle('web');
      expect(idsOf(world, 'web')).toHaveLength(4);
    },
    { alone: true },
  );
});
