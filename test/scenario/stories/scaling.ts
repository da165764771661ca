import { describe, expect } from 'vitest';
import type { Json } from '../../../lib/core/base/json.js';
import { balancerDimensions } from '../../../lib/local/elb/local-elb.js';
import { fillQueue } from '../../../lib/local/sqs/fill-queue.js';
import { queueUrl } from '../../../lib/local/sqs/local-sqs.js';
import { scenario } from '../../support/scenario/scenario.js';
import { cattle } from '../../support/scenario/scenario-specs.js';
import { once } from './at-a-call.js';

const MINUTE_MS = 60_000;

/** A schedule that opens at this minute of this day. */
const opening = (at: number, minutes: number) => {
  const date = new Date(at);
  return { Cron: `${date.getUTCMinutes()} ${date.getUTCHours()} * * *`, Duration: `${minutes}m` };
};

export const scaling = () =>
  describe('scaling by a schedule', () => {
    scenario(
      'it has other limits while a schedule is open, and scales in one instance at a time',
      async (world) => {
        const opens = Math.ceil(world.now() / MINUTE_MS) * MINUTE_MS + 10 * MINUTE_MS;
        const limits = { Min: 1, Max: 2, Schedules: [{ ...opening(opens, 10), Max: 5 }] };
        const { Plan } = await world.commit(cattle('web', 5, { properties: { Scaling: limits } }));
        expect(Plan).toContain('Managing 2 instances');
        expect(Plan).toContain(
          `Scaling allows 1 to 2 instances until ${new Date(opens).toISOString()}: 2, not the declared 5`,
        );
        await world.settle('web');
        expect(world.members('web')).toHaveLength(2);
        expect(await world.view('web')).toMatchObject({ Declared: 2, Scaling: { Min: 1, Max: 2 } });
        expect(await world.api('Group.Size', { ID: 'web' })).toEqual({ ID: 'web', Size: 2 });
        expect((await world.api('Group.List', {})).Groups).toMatchObject([{ Declared: 2, Converged: true }]);

        await world.until('it opens', () => world.members('web').length === 5, 1200);
        expect(world.now() - opens).toBeLessThan(MINUTE_MS);

        await world.until('it closes', () => world.members('web').length < 5, 1200);
        expect(world.now() - opens).toBeLessThan(11 * MINUTE_MS);
        expect(world.members('web')).toHaveLength(4);
        await world.settle('web');
        expect(world.members('web')).toHaveLength(2);
        const ends = world.books.all().flatMap(({ endedAt }) => endedAt ?? []);
        expect(new Set(ends).size, 'ends at different times').toBe(3);
        expect((await world.record('web')).revision).toBe(1);
      },
    );
  });

const QUEUE = queueUrl('jobs');

export const followingLoad = () =>
  describe('scaling by a queue', () => {
    scenario('it grows within 75 s of a backlog, and does not scale in early', async (world) => {
      world.cloud.createQueue('jobs');
      const Scaling = {
        Min: 1,
        Max: 6,
        Track: [{ Queue: QUEUE, PerInstance: 100 }],
        ScaleIn: { After: '5m' },
      };
      const { Plan } = await world.commit(cattle('web', 6, { properties: { Scaling } }));
      expect(Plan).toContain('Scaling allows 1 to 6 instances: 6, and then what its load asks for');
      await world.until('only one is left', () => world.members('web').length === 1, 1800);
      await world.settle('web');

      const filled = world.now();
      fillQueue(world.cloud.sqs, 'jobs', 410);
      await world.until('it grows', () => world.members('web').length === 5, 75);
      await world.settle('web');
      const scaled = (await world.events('web')).filter(({ event }) => event === 'group.scaled');
      expect(scaled.at(-1)?.reason).toBe('from 1 to 5: 410 messages in jobs, 100 an instance');
      expect(await world.view('web')).toMatchObject({
        Declared: 5,
        Scaling: { Because: '410 messages in jobs, 100 an instance' },
      });

      const emptied = world.now();
      fillQueue(world.cloud.sqs, 'jobs', 0);
      await world.until('it shrinks', () => world.members('web').length < 5, 900);
      expect(world.now() - emptied).toBeGreaterThanOrEqual(300_000);
      expect(world.members('web'), 'one at a time').toHaveLength(4);
      await world.until('only one is left again', () => world.members('web').length === 1, 900);
      expect(filled).toBeLessThan(emptied);
      expect((await world.record('web')).revision, 'no revision comes of it').toBe(1);
    });

    scenario('it is held at a size for a time, and then follows its load again', async (world) => {
      world.cloud.createQueue('jobs');
      const Scaling = {
        Min: 1,
        Max: 6,
        Track: [{ Queue: QUEUE, PerInstance: 100 }],
        ScaleIn: { After: '1m' },
      };
      await world.commit(cattle('web', 1, { properties: { Scaling } }));
      await world.settle('web');
      const { Plan } = await world.api('Group.SetSize', { ID: 'web', Size: 3, For: '20m' });
      expect(Plan).toMatch(/^Stays at 3 instances until .*, whatever its load$/);
      await expect(world.api('Group.SetSize', { ID: 'web', Size: 7 })).rejects.toThrow(
        '1 to 6 instances now',
      );
      await world.until('three', () => world.members('web').length === 3, 60);
      await world.advance(1080);
      expect(world.members('web')).toHaveLength(3);
      await world.until('one', () => world.members('web').length === 1, 600);
      expect((await world.record('web')).revision).toBe(1);
    });

    scenario(
      'it keeps its size while the queue cannot be read, and a commit does not reset it',
      async (world) => {
        world.cloud.createQueue('jobs');
        fillQueue(world.cloud.sqs, 'jobs', 350);
        const Scaling = {
          Min: 1,
          Max: 6,
          Track: [{ Queue: QUEUE, PerInstance: 100 }],
          ScaleIn: { After: '1m' },
        };
        const web = (ImageId: string) => {
          const { Properties } = cattle('web', 2, { run: { ImageId }, properties: { Scaling } });
          return JSON.stringify({ groups: { web: { Properties } } });
        };
        await world.upload('groups/web.json', web('ami-0abc'));
        await world.until('four', () => world.members('web').length === 4, 300);
        await world.settle('web');
        world.faults.add({
          kind: 'throttle',
          service: 'SQS',
          operation: 'GetQueueAttributes',
          forMs: 600_000,
        });
        fillQueue(world.cloud.sqs, 'jobs', 0);
        await world.advance(590);
        expect(world.members('web')).toHaveLength(4);
        fillQueue(world.cloud.sqs, 'jobs', 350);
        await world.upload('groups/web.json', web('ami-0def'));
        await world.advance(60);
        await world.settle('web');
        expect(world.members('web')).toHaveLength(4);
      },
    );

    scenario('it does not mistake its queue for a metric that is committed during a pass', async (world) => {
      world.cloud.createQueue('jobs');
      const following = (source: Readonly<Record<string, Json>>) =>
        cattle('web', 1, { properties: { Scaling: { Min: 1, Max: 20, Track: [source] } } });
      await world.commit(following({ Queue: QUEUE, PerInstance: 100 }));
      await world.settle('web');
      fillQueue(world.cloud.sqs, 'jobs', 150);
      const Metric = { Namespace: 'App', Name: 'Sessions', Stat: 'Sum' };
      const committed = once(
        world,
        (call) => call.function === 'reconcile' && call.operation === 'GetQueueAttributes',
        () => world.apiWithin('Group.CommitGroup', { Spec: following({ Metric, PerInstance: 1 }) }),
      );
      await world.advance(180);
      expect(committed()).toBe(true);
      expect(world.members('web')).toHaveLength(1);
    });
  });

export const followingMetrics = () =>
  describe('scaling by metrics', () => {
    scenario(
      "it follows its load balancer's requests, keeps its size while they cannot be read, and shrinks in a night without requests",
      async (world) => {
        const arn = world.cloud.elb.createTargetGroup({ name: 'web', healthyAfterMs: 20_000 });
        const requests = (value: number | undefined) =>
          world.cloud.cloudwatch.setMetric(
            {
              namespace: 'AWS/ApplicationELB',
              metric: 'RequestCount',
              dimensions: balancerDimensions(arn),
            },
            value,
          );
        const Scaling = {
          Min: 1,
          Max: 6,
          Track: [{ TargetGroup: arn, RequestsPerMinute: 3000 }],
          ScaleIn: { After: '5m' },
        };
        const web = cattle('web', 2, {
          instance: { TargetGroupARNs: [arn] },
          properties: { Scaling, Updating: { MaxUnavailable: 2 } },
        });
        const { Plan } = await world.commit(web);
        expect(Plan).toContain('Following its load costs about $0.44 a month');
        await world.settle('web');
        expect(world.members('web')).toHaveLength(2);

        requests(11_000);
        await world.until('it grows', () => world.members('web').length === 4, 240);
        await world.settle('web');
        expect(await world.view('web')).toMatchObject({
          Scaling: { Because: '11000 requests a minute to web, 3000 an instance' },
        });

        requests(undefined);
        world.faults.add({
          kind: 'throttle',
          service: 'CloudWatch',
          operation: 'GetMetricData',
          forMs: 1_200_000,
        });
        await world.advance(1190);
        expect(world.members('web')).toHaveLength(4);
        await world.until('it shrinks', () => world.members('web').length === 1, 1200);
      },
    );

    scenario(
      'it follows the CPU use of the members in service, step by step while they are saturated',
      async (world) => {
        const use = (value: number) =>
          world.cloud.cloudwatch.setMetric(
            { namespace: 'AWS/EC2', metric: 'CPUUtilization', dimensions: { Group: 'web' } },
            value,
          );
        const Scaling = { Min: 1, Max: 8, Track: [{ CPU: 60 }], ScaleIn: { After: '5m' } };
        const { Plan } = await world.commit(cattle('web', 2, { properties: { Scaling } }));
        expect(Plan).toContain('Following its load costs up to $3.50 a month');
        await world.settle('web');
        use(320);
        await world.until('it grows', () => world.members('web').length > 2, 900);
        expect(await world.view('web')).toMatchObject({
          Scaling: { Because: expect.stringContaining('% of CPU, 60 an instance') },
        });
        await world.until('it grows further', () => world.members('web').length === 6, 900);
        await world.advance(900);
        expect(world.members('web'), 'and that is enough').toHaveLength(6);
        use(90);
        await world.until('it shrinks', () => world.members('web').length === 2, 3600);
      },
      { alone: true },
    );

    scenario(
      'it follows a custom metric, and treats missing data as zero load only when configured to',
      async (world) => {
        const names = (metric: string) => ({ namespace: 'App', metric, dimensions: { Site: 'eu' } });
        const tracked = (Name: string, WhenMissing: string) => ({
          Metric: { Namespace: 'App', Name, Dimensions: { Site: 'eu' }, Stat: 'Sum', WhenMissing },
          PerInstance: 500,
        });
        const scaled = (id: string, track: ReturnType<typeof tracked>) =>
          cattle(id, 1, {
            properties: { Scaling: { Min: 0, Max: 6, Track: [track], ScaleIn: { After: '2m' } } },
          });
        for (const name of ['Jobs', 'Sessions']) world.cloud.cloudwatch.setMetric(names(name), 1400);
        await world.commit(scaled('jobs', tracked('Jobs', 'zero')));
        await world.commit(scaled('web', tracked('Sessions', 'unknown')));
        const sizes = () => ['jobs', 'web'].map((id) => world.members(id).length);
        await world.until('both grow', () => sizes().join() === '3,3', 300);
        for (const name of ['Jobs', 'Sessions']) world.cloud.cloudwatch.setMetric(names(name), undefined);
        await world.until('one is empty', () => sizes()[0] === 0, 1800);
        await world.advance(900);
        expect(sizes()).toEqual([0, 3]);
      },
    );
  });

export const followingAlarms = () =>
  describe('scaling by alarms', () => {
    scenario(
      'it adds instances in each cool-down of an alarm, keeps them while alarms cannot be read, and removes them by another alarm',
      async (world) => {
        const Scaling = {
          Min: 1,
          Max: 5,
          Rules: [
            { Alarm: 'slow', Change: '+2', Cooldown: '5m' },
            { Alarm: 'idle', Change: '-1', Cooldown: '1m' },
          ],
          ScaleIn: { After: '5m' },
        };
        const { cloudwatch } = world.cloud;
        cloudwatch.setAlarm('slow', 'OK');
        const { Plan } = await world.commit(cattle('web', 1, { properties: { Scaling } }));
        expect(Plan).toContain('Scaling allows 1 to 5 instances: 1, and then what its alarms ask for');
        expect(Plan).toContain('alarm "idle" does not exist: its rule does nothing until it does');
        await world.settle('web');

        cloudwatch.setAlarm('slow', 'ALARM');
        await world.until('two more', () => world.members('web').length === 3, 75);
        expect(await world.view('web')).toMatchObject({ Scaling: { Because: 'alarm "slow": 2 more' } });
        await world.advance(230);
        expect(world.members('web')).toHaveLength(3);
        await world.until('two more again', () => world.members('web').length === 5, 90);
        await world.settle('web');

        cloudwatch.setAlarm('slow', 'OK');
        cloudwatch.setAlarm('idle', 'ALARM');
        await world.advance(280);
        expect(world.members('web'), 'five minutes beyond the end of the alarm').toHaveLength(5);
        world.faults.add({
          kind: 'throttle',
          service: 'CloudWatch',
          operation: 'DescribeAlarms',
          forMs: 600_000,
        });
        await world.advance(590);
        expect(world.members('web'), 'nobody can read them').toHaveLength(5);
        await world.until('one is left', () => world.members('web').length === 1, 900);
        expect((await world.record('web')).revision, 'no revision comes of it').toBe(1);
      },
    );

    scenario(
      'it is held at a size for a time, and then returns to the size that its alarms had set',
      async (world) => {
        const { cloudwatch } = world.cloud;
        for (const name of ['slow', 'busy']) cloudwatch.setAlarm(name, 'OK');
        cloudwatch.putComposite({ AlarmName: 'both', AlarmRule: 'ALARM(slow) AND ALARM(busy)' });
        const Scaling = {
          Min: 1,
          Max: 6,
          Rules: [{ Alarm: 'both', Change: '+1' }],
          ScaleIn: { After: '5m' },
        };
        await world.commit(cattle('web', 1, { properties: { Scaling } }));
        await world.settle('web');
        cloudwatch.setAlarm('slow', 'ALARM');
        await world.advance(120);
        expect(world.members('web'), 'one of the two says nothing').toHaveLength(1);
        cloudwatch.setAlarm('busy', 'ALARM');
        await world.until('one more', () => world.members('web').length === 2, 75);
        cloudwatch.setAlarm('slow', 'OK');

        await world.api('Group.SetSize', { ID: 'web', Size: 5, For: '20m' });
        await world.until('five', () => world.members('web').length === 5, 60);
        await world.advance(1080);
        expect(world.members('web')).toHaveLength(5);
        await world.until('two again', () => world.members('web').length === 2, 600);
        await world.advance(600);
        expect(world.members('web')).toHaveLength(2);
      },
    );
  });
