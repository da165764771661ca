import { describe, expect } from 'vitest';
import { holdfast } from '../advice/operator.js';
import { start } from '../advice/story.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ALONE = { alone: true };
const Updating = { HealthTimeout: '3m', OnFailure: 'rollback' };
const NEW = { ImageId: 'ami-0def' };

const problems = async (world: World) => (await world.view('web')).State?.Problems.map(({ Name }) => Name);
const newMember = async (world: World) =>
  (await world.view('web')).Instances.find(({ UpToDate }) => UpToDate);

describe('a new member of a rollout without a verdict', () => {
  scenario(
    'is booting until HealthTimeout, then unknown with its reason, and healthy once it is checked',
    async (world) => {
      const arn = world.cloud.elb.createTargetGroup({
        name: 'web',
        zones: ['eu-west-1a'],
        deregistrationDelaySeconds: 0,
      });
      const web = (subnet: string) =>
        cattle('web', 2, {
          run: { SubnetId: subnet },
          instance: { TargetGroupARNs: [arn] },
          properties: { Updating },
        });
      await start(world, web('subnet-1'));
      await world.commit(web('subnet-3'));
      await world.advance(150);
      expect(await newMember(world)).toMatchObject({ Status: 'booting' });
      expect(await problems(world)).toEqual([]);

      await world.advance(150);
      const member = await newMember(world);
      expect(member).toMatchObject({ Status: 'unknown', Bucket: 'booting' });
      const { out, exitCode } = await holdfast(world, 'status');
      expect(exitCode).toBe(6);
      expect(out.replace(/\s+/g, ' ')).toMatch(
        new RegExp(`health unknown .* ${member?.ID} has no verdict after HealthTimeout.*Target.NotInUse`),
      );
      expect((await holdfast(world, 'group describe web')).out).not.toContain('booting');
      expect((await world.api('Group.List', {})).Groups[0]?.Counts).toMatchObject({ Booting: 0, Unknown: 1 });

      world.cloud.elb.createTargetGroup({ name: 'web' });
      await world.settle('web');
      expect((await world.view('web')).Rollout).toMatchObject({ Status: 'succeeded', Failures: 0 });
    },
    ALONE,
  );

  scenario(
    'is not reported while it waits for its hook, even if that began after HealthTimeout',
    async (world) => {
      const properties = { Updating, Hooks: { BeforeService: { Timeout: '10m', OnTimeout: 'continue' } } };
      await start(world, cattle('web', 2, { properties }));
      await world.commit(cattle('web', 2, { run: NEW, properties }));
      await world.advance(30);
      // No check is answered until HealthTimeout has passed.
      world.faults.add({
        kind: 'throttle',
        service: 'EC2',
        operation: 'DescribeInstanceStatus',
        forMs: 300_000,
      });
      await world.advance(420);
      for (let step = 0; step < 24; step += 1) {
        expect(await newMember(world)).toMatchObject({ Status: 'waiting' });
        expect(await problems(world)).toEqual([]);
        await world.advance(5);
      }
      await world.settle('web', 3_600);
    },
    ALONE,
  );
});
