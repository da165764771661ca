import { describe, expect, it } from 'vitest';
import { BELIEFS } from './beliefs.js';
import { type Belief, judge } from './judge.js';
import { MORE_BELIEFS } from './more-beliefs.js';
import { newTrail, type Trail } from './trail.js';

const belief = (expected: Belief['expected'], seen: string | number | undefined): Belief => ({
  name: 'it',
  says: '',
  source: '',
  observed: '',
  expected,
  seen: () => seen,
});

const ALL = [...BELIEFS, ...MORE_BELIEFS];
const verdicts = (trail: Trail) =>
  Object.fromEntries(judge(ALL, trail).map(({ name, seen, verdict }) => [name, [seen, verdict]]));

const instanceEvent = (time: string, detail: object) => ({
  at: Date.parse(time) + 1500,
  event: {
    ...{ version: '0', id: 'e1', account: '123456789012', region: 'us-east-1', resources: [], time },
    ...{ source: 'aws.ec2', 'detail-type': 'EC2 Instance State-change Notification', detail },
  },
});

describe('judge', () => {
  it('compares the observation with the expectation', () => {
    const some = [
      belief({ atMost: 5, unit: 's' }, 5),
      belief({ atMost: 5, unit: 's' }, 5.1),
      belief({ atLeast: 50, unit: '' }, 10),
      belief({ is: 'Online' }, 'Online'),
      belief({ is: 0 }, 1),
      belief('open question', 'taken'),
      belief({ is: 0 }, undefined),
    ];
    expect(judge(some, newTrail()).map(({ verdict }) => verdict)).toEqual([
      'as believed',
      'DIFFERS',
      'DIFFERS',
      'as believed',
      'DIFFERS',
      'answered',
      'not seen',
    ]);
  });
});

describe('the list of beliefs', () => {
  it('lists each belief once, with its source and how it is observed', () => {
    expect(new Set(ALL.map(({ name }) => name)).size).toBe(ALL.length);
    for (const { says, source, observed } of ALL) expect([says, source, observed]).not.toContain('');
  });

  it('reports "not seen" for the beliefs that a run did not reach', () => {
    expect(new Set(judge(ALL, newTrail()).map(({ verdict }) => verdict))).toEqual(new Set(['not seen']));
  });

  it('measures the notice of the interrupted Spot instance, not the termination of another', () => {
    const kind = 'EC2 Spot Instance Interruption Warning';
    const spot = { 'instance-id': 'i-0a1b2c3d' };
    const { at, event } = instanceEvent('2026-12-22T10:00:00Z', { ...spot, 'instance-action': 'terminate' });
    const warning = { at, event: { ...event, 'detail-type': kind } };
    const ends = (time: string, id: string) =>
      instanceEvent(time, { 'instance-id': id, state: 'shutting-down' });
    const delivered = [
      warning,
      ends('2026-12-22T10:00:30Z', 'i-0ffff'),
      ends('2026-12-22T10:02:03Z', 'i-0a1b2c3d'),
    ];
    const seen = verdicts({ ...newTrail(), delivered });
    expect(seen['notice of an interruption']).toEqual([123, 'as believed']);
    expect(seen['advice to rebalance']).toEqual(['warning', 'answered']);
  });

  it('detects events that our functions could not parse, and late events', () => {
    const good = instanceEvent('2026-12-22T10:00:00Z', { 'instance-id': 'i-0a1b2c3d', state: 'running' });
    const bad = instanceEvent('2026-12-22T10:00:01Z', { instanceId: 'i-0a1b2c3d', state: 'running' });
    const late = { ...good, at: good.at + 60_000 };
    const name = 'events of EC2 have this shape';
    expect(verdicts({ ...newTrail(), delivered: [good] })[name]).toEqual([0, 'as believed']);
    expect(verdicts({ ...newTrail(), delivered: [good, bad] })[name]).toEqual([1, 'DIFFERS']);
    expect(verdicts({ ...newTrail(), delivered: [good, late] })['events are quick']).toEqual([
      61.5,
      'DIFFERS',
    ]);
  });

  it('distinguishes alarms that fired from alarms that were only created', () => {
    const alarm = (alarmName: string, value: string) => ({
      at: 0,
      event: {
        time: '2026-12-22T10:00:00Z',
        'detail-type': 'CloudWatch Alarm State Change',
        detail: { alarmName, state: { value } },
      },
    });
    const made = [alarm('T-SweepMissing', 'ALARM'), alarm('T-SweepMissing', 'OK'), alarm('T-Errors', 'OK')];
    expect(verdicts({ ...newTrail(), delivered: made })).toMatchObject({
      SweepMissing: ['ALARM, OK', 'answered'],
      'other alarms': ['none', 'as believed'],
    });
    const off = [...made, alarm('T-Errors', 'ALARM')];
    expect(verdicts({ ...newTrail(), delivered: off })['other alarms']).toEqual(['T-Errors', 'DIFFERS']);
  });
});
