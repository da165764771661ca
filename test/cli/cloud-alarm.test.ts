import { DescribeAlarmsCommand } from '@aws-sdk/client-cloudwatch';
import { describe, expect, it } from 'vitest';
import { cloudEndpoint } from '../../lib/local/cloud-endpoint.js';
import { createRuleBasedFaultInjector } from '../../lib/local/faults/faults.js';
import { seededRandom } from '../../lib/local/seeded-random.js';
import { aCloud } from '../local/a-cloud.js';
import { documentOf, run } from './world.js';

describe('holdfast cloud alarm, on the local cloud', () => {
  const local = async () => {
    const cloud = await aCloud();
    const endpoint = cloudEndpoint(
      cloud,
      createRuleBasedFaultInjector(cloud.clock, seededRandom(1)),
      'config',
    );
    const connect = async () => ({ name: 'local cloud', send: (request: unknown) => endpoint(request) });
    return { cloud, connect };
  };

  it('sets the alarm state that other clients read', async () => {
    const { cloud, connect } = await local();
    const ran = await run('cloud alarm web-errors ALARM --json', { connect });
    expect(documentOf(ran)).toEqual({ name: 'web-errors', state: 'ALARM' });
    const { MetricAlarms } = await cloud
      .clients('app')
      .cloudwatch.send(new DescribeAlarmsCommand({ AlarmNames: ['web-errors'] }));
    expect(MetricAlarms).toMatchObject([{ AlarmName: 'web-errors', StateValue: 'ALARM' }]);
    expect((await run('cloud alarm web-errors OK', { connect })).out).toBe('Alarm web-errors is OK\n');
    expect(cloud.cloudwatch.alarm('web-errors')?.state).toBe('OK');
  });

  it('creates a composite alarm', async () => {
    const { cloud, connect } = await local();
    await run('cloud alarm web-errors ALARM', { connect });
    const ran = await run(['cloud', 'alarm', 'web-down', '--rule', 'ALARM(web-errors)'], { connect });
    expect(ran.out).toBe('Alarm web-down is ALARM\n');
    await run('cloud alarm web-errors OK', { connect });
    expect(cloud.cloudwatch.alarm('web-down')?.state).toBe('OK');
    const unknown = await run(['cloud', 'alarm', 'web-down', '--rule', 'ALARM(gone)'], { connect });
    expect(unknown.err).toContain('alarms [gone] in the alarm rule do not exist');
    expect((await run('cloud alarm web-errors', { connect })).err).toContain('give a STATE, or a --rule');
  });

  it('lists the valid states when it is given an invalid one', async () => {
    const ran = await run('cloud alarm web-errors red', await local());
    expect(ran.exitCode).toBe(2);
    expect(ran.err).toContain('State is "red"; give OK, ALARM, INSUFFICIENT_DATA');
  });
});
