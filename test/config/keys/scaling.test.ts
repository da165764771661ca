import { describe, expect, it } from 'vitest';
import { parseGroup } from '../../../lib/config/parse-group.js';
import type { Json, JsonObject } from '../../../lib/core/base/json.js';
import { scaleInLimit } from '../../../lib/core/scaling/scale-in-step.js';
import { flavorRegistry } from '../../../lib/flavors/index.js';
import { goodProperties, mistakesIn } from '../group-text.js';

const withScaling = (scaling: Json, more: JsonObject = {}): Json => ({
  ...goodProperties(),
  ...more,
  Scaling: scaling,
});

const scheduled = (schedule: JsonObject): Json =>
  withScaling({ Min: 2, Max: 9, Schedules: [{ Cron: '0 7 * * *', Duration: '1h', ...schedule }] });

describe('Scaling', () => {
  it('accepts limits and schedules', () => {
    expect(mistakesIn(withScaling({ Min: 0, Max: 0 }))).toEqual([]);
    expect(mistakesIn(scheduled({ Min: 4, TimeZone: 'Europe/Berlin' }))).toEqual([]);
    expect(mistakesIn(scheduled({ Min: 12, Max: 30 }))).toEqual([]);
  });

  it.each<readonly [string, Json, string]>([
    [
      'a Min above the Max',
      withScaling({ Min: 5, Max: 4 }),
      'Scaling.Min: must be at most the Max of 4, not 5',
    ],
    [
      'a schedule that changes nothing',
      scheduled({}),
      'Scaling.Schedules[0]: must have a Min or a Max: it changes nothing',
    ],
    [
      'a schedule with more than the group may have',
      scheduled({ Min: 12 }),
      'Scaling.Schedules[0].Min: must be at most the Max of 9, not 12; a schedule may have a Max of its own',
    ],
    [
      'pets',
      withScaling({ Min: 1, Max: 2 }, { Allocation: { LogicalIDs: ['a', 'b'] } }),
      'Scaling: must not be set for a group with LogicalIDs: they say which instances there are',
    ],
    [
      'members of a quorum',
      withScaling(
        { Min: 1, Max: 5 },
        { Allocation: { Size: 3 }, Flavor: { Plugin: 'swarm/manager', Properties: { Cluster: 'blue' } } },
      ),
      'Scaling: must not be set where members form a quorum: each change of its size is one of its member list',
    ],
  ])('refuses %s', (_, properties, message) => {
    expect(mistakesIn(properties)).toEqual([message]);
  });

  it('accepts queues to track', () => {
    const Queue = 'https://sqs.eu-west-1.amazonaws.com/123456789012/jobs';
    const track = { Queue, PerInstance: 100 };
    expect(mistakesIn(withScaling({ Min: 0, Max: 9, Track: [track], ScaleIn: { After: '5m' } }))).toEqual([]);
    expect(mistakesIn(withScaling({ Min: 0, Max: 9, Track: [track, track] }))).toEqual([
      `Scaling.Track[1].Queue: queue "${Queue}" specified more than once`,
    ]);
    expect(mistakesIn(withScaling({ Min: 0, Max: 9, Track: [{ ...track, Queue: 'jobs' }] }))).toEqual([
      'Scaling.Track[0].Queue: must be the URL of an SQS queue, such as "https://sqs.eu-west-1.amazonaws.com/123456789012/jobs", not "jobs"',
    ]);
    expect(mistakesIn(withScaling({ Min: 0, Max: 9, ScaleIn: { After: '5m' } }))).toEqual([
      'Scaling.ScaleIn: needs a Track: no load says that fewer will do',
    ]);
  });

  it('accepts target groups and metrics, each with a capacity per instance', () => {
    const TargetGroup =
      'arn:aws:elasticloadbalancing:eu-west-1:123456789012:targetgroup/web/73e2d6bc24d8a067';
    const Metric = { Namespace: 'App', Name: 'Sessions', Dimensions: { Site: 'eu' }, Stat: 'Sum' };
    const tracking = (Min: number, ...Track: readonly JsonObject[]) =>
      mistakesIn(withScaling({ Min, Max: 9, Track: [...Track] }));
    const web = { TargetGroup, RequestsPerMinute: 3000 };
    const sessions = { Metric, PerInstance: 500 };
    expect(tracking(1, web, sessions)).toEqual([]);
    expect(tracking(0, web, sessions)).toEqual([]);
    expect(tracking(0, web)).toEqual([
      'Scaling.Min: must be at least 1: without an instance in service there are no requests and no CPU, so nothing would start the group again',
    ]);
    expect(tracking(1, { PerInstance: 5 })).toEqual([
      'Scaling.Track[0]: must have a Queue, a TargetGroup, a Metric or a CPU',
    ]);
    expect(tracking(1, { ...web, Metric })).toEqual([
      'Scaling.Track[0].Metric: cannot be set together with TargetGroup; write an item for each',
    ]);
    expect(tracking(1, { TargetGroup, PerInstance: 5 })).toEqual([
      'Scaling.Track[0].RequestsPerMinute: is required: how much each instance takes of the TargetGroup',
      'Scaling.Track[0].PerInstance: does not belong to a TargetGroup; write RequestsPerMinute',
    ]);
    expect(tracking(1, sessions, sessions).join()).toContain('specified more than once');
    expect(tracking(1, { ...sessions, Metric: { ...Metric, Stat: 'Total' } })).toEqual([
      'Scaling.Track[0].Metric.Stat: must be Sum, Average, Minimum, Maximum, SampleCount or a percentile such as p99, not "Total"',
    ]);
  });

  it('accepts CPU tracking with Fallback, Every and ScaleIn', () => {
    const cpu = (more: JsonObject = {}, track: JsonObject = { CPU: 60 }) =>
      mistakesIn(withScaling({ Min: 2, Max: 9, Track: [track], ...more }));
    expect(cpu({ Fallback: 6, Every: '5m', ScaleIn: { Most: '10%' } })).toEqual([]);
    expect(cpu({}, { CPU: 60, PerInstance: 5 })).toEqual([
      'Scaling.Track[0].PerInstance: does not belong to a CPU; leave it out',
    ]);
    expect(cpu({ Fallback: 10 })).toEqual(['Scaling.Fallback: must be at most the Max of 9, not 10']);
    expect(cpu({ Every: '90s' })).toEqual(['Scaling.Every: must be whole minutes up to 60, not "90s"']);
    expect(cpu({ ScaleIn: { Most: 0 } })).toEqual([
      'Scaling.ScaleIn.Most: must not be 0: write "Enabled": false',
    ]);
    expect(mistakesIn(withScaling({ Min: 1, Max: 2, Fallback: 2, Every: '5m' }))).toEqual([
      'Scaling.Fallback: needs a Track: there is no load that could be unknown',
      'Scaling.Every: needs a Track: there is no load to read',
    ]);
  });

  it('accepts alarm rules', () => {
    const rules = (Change: string) =>
      mistakesIn(withScaling({ Min: 1, Max: 9, Rules: [{ Alarm: 'slow', Change }] }));
    expect(['+2', '-1', '+10%'].flatMap(rules)).toEqual([]);
    expect(rules('2')).toEqual([
      'Scaling.Rules[0].Change: must be a change such as "+2", "-1" or "+10%", not "2"',
    ]);
    const ruled = (Rules: readonly JsonObject[], more: JsonObject = {}) =>
      mistakesIn(withScaling({ Min: 0, Max: 9, Rules, ...more }));
    const slow = { Alarm: 'slow', Change: '+1', Cooldown: '10m' };
    expect(ruled([slow, { ...slow, Change: '-1' }])).toEqual([
      'Scaling.Rules[1].Alarm: alarm "slow" specified more than once',
    ]);
    expect(ruled([slow], { Track: [{ CPU: 60 }], ScaleIn: { After: '5m' } })).toEqual([]);
    expect(ruled([{ Alarm: 'idle', Change: '-1' }], { Track: [{ CPU: 60 }] })).toEqual([
      expect.stringContaining('Scaling.Min: must be at least 1'),
    ]);
  });

  it('reports an unknown key', () => {
    expect(mistakesIn(withScaling({ Min: 1, Max: 2, Ruless: [] })).join()).toContain('unknown key');
  });
});

describe('Scaling.Short', () => {
  const Track = [{ CPU: 80 }];
  const short = (more: JsonObject): Json => withScaling({ Min: 1, Max: 20, Track, Short: '1%', ...more });

  it('accepts a share from 0.5% to 20%', () => {
    for (const Short of ['0.5%', '1%', '2.25%', '19.999%', '20%'])
      expect(mistakesIn(short({ Short }))).toEqual([]);
    for (const Short of ['0.49%', '0%', '20.1%', '100%', '1', 1, 0.01])
      expect(mistakesIn(short({ Short }))).toEqual([
        expect.stringContaining('Scaling.Short: must be a share of minutes from "0.5%" to "20%"'),
      ]);
  });

  it('needs a load that is not a queue, read at least every 15 minutes', () => {
    const queue = { Queue: 'https://sqs.eu-west-1.amazonaws.com/123456789012/jobs', PerInstance: 1 };
    const noLoad =
      'Scaling.Short: needs a TargetGroup, a Metric or a CPU under Track: a queue is not forecast';
    expect(mistakesIn(withScaling({ Min: 1, Max: 2, Short: '1%' }))).toEqual([noLoad]);
    expect(mistakesIn(short({ Track: [queue] }))).toEqual([noLoad]);
    expect(mistakesIn(short({ Track: [queue, ...Track] }))).toEqual([]);
    expect(mistakesIn(short({ Every: '20m' }))).toEqual([
      'Scaling.Every: must be at most 15m together with Short, not "20m"',
    ]);
  });

  it.each<[JsonObject, JsonObject, number, readonly string[]]>([
    [{}, {}, 1, ['Updating.MaxUnavailable']],
    [{ ScaleIn: { Most: 5 } }, {}, 1, ['Updating.MaxUnavailable']],
    [{ ScaleIn: { Most: 1 } }, {}, 1, ['Updating.MaxUnavailable', 'Scaling.ScaleIn.Most']],
    [{ ScaleIn: { Most: 1 } }, { MaxUnavailable: '25%' }, 1, ['Scaling.ScaleIn.Most']],
    [{}, { MaxUnavailable: '10%' }, 2, []],
    [{ ScaleIn: { Enabled: false } }, {}, 1, []],
    [{ ScaleIn: { Most: '50%' } }, { MaxUnavailable: 0, MaxSurge: 1 }, 10, []],
    [{ ScaleIn: { Most: 5 } }, { MaxUnavailable: '0%', MaxSurge: 1 }, 5, []],
    [{ Short: '1%', ScaleIn: { Most: 5 } }, { MaxUnavailable: 0, MaxSurge: 1 }, 5, []],
    [{ ScaleIn: { Most: 5 } }, { MaxUnavailable: '4%', MaxSurge: 1 }, 1, ['Updating.MaxUnavailable']],
    [{}, { MaxUnavailable: 0, MaxSurge: 1 }, 1, ['Scaling.ScaleIn.Most']],
    [{ Short: '1%' }, { MaxUnavailable: 0, MaxSurge: 1 }, 1, ['Scaling.ScaleIn.Most']],
    [{ Min: 19 }, {}, 1, []],
    [{ Short: '1%' }, {}, 5, []],
    [{ Short: '1%', ScaleIn: { Most: '50%' } }, {}, 10, []],
    [{ Short: '1%', ScaleIn: { Most: 1 } }, {}, 1, ['Scaling.ScaleIn.Most']],
    [{ Short: '1%', ScaleIn: { Most: 4 } }, { MaxUnavailable: 1 }, 1, []],
  ])('with %j and %j terminates %i of 20 at once, and warns of %j', (scaling, Updating, step, keys) => {
    const parsed = parseGroup(
      'web',
      withScaling({ Min: 1, Max: 20, Track, ...scaling }, { Updating }),
      flavorRegistry(),
    );
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.issues));
    expect(scaleInLimit(parsed.spec, 20)).toBe(step);
    expect(parsed.warnings.filter((warning) => warning.includes('scales in'))).toEqual(
      keys.map(
        (key) =>
          `${key}: the group scales in only one instance at a time; to follow a falling load sooner, write "25%"`,
      ),
    );
  });

  it.each<[JsonObject, JsonObject, boolean]>([
    [{ Short: '1%' }, {}, true],
    [{ Short: '1%' }, { MaxUnavailable: 1 }, true],
    [{ Short: '1%' }, { MaxUnavailable: '25%', MaxSurge: '25%' }, true],
    [{ Short: '1%' }, { MaxUnavailable: 0, MaxSurge: '50%' }, false],
    [{ Short: '1%' }, { MaxUnavailable: '0%', MaxSurge: 1 }, false],
    [{}, { MaxUnavailable: '25%' }, false],
  ])('with %j and %j warns that a rollout can drop requests: %s', (scaling, Updating, warns) => {
    const properties = withScaling({ Min: 1, Max: 20, Track, ...scaling }, { Updating });
    const parsed = parseGroup('web', properties, flavorRegistry());
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.issues));
    expect(/drop requests; write 0, with .*MaxSurge.*ScaleIn.Most/.test(parsed.warnings.join())).toBe(warns);
  });
});

it.each([
  [{ Stat: 'Average' }, true],
  [{ Stat: 'Maximum' }, true],
  [{ Stat: 'p99' }, true],
  [{ Stat: 'Sum' }, false],
  [{ Stat: 'SampleCount' }, false],
  [{ Stat: 'Maximum', Namespace: 'AWS/SQS', Name: 'ApproximateNumberOfMessagesVisible' }, false],
])('warns that %j does not grow with the load: %s', (metric, warns) => {
  const Track = [{ Metric: { Namespace: 'App', Name: 'Load', ...metric }, PerInstance: 10 }];
  const parsed = parseGroup('web', withScaling({ Min: 1, Max: 2, Track }), flavorRegistry());
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.issues));
  expect(parsed.warnings.join().includes(`Track[0].Metric.Stat: "${metric.Stat}" does not grow`)).toBe(warns);
});
