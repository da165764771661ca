import { CloudWatchClient, DeleteAlarmsCommand, PutMetricAlarmCommand } from '@aws-sdk/client-cloudwatch';
import { mockClient } from 'aws-sdk-client-mock';
import { beforeEach, expect, test } from 'vitest';
import {
  cloudWatchGroupAlarms,
  groupAlarmName,
} from '../../../lib/aws/cloudwatch/cloudwatch-group-alarms.js';
import { groupId } from '../../../lib/core/base/ids.js';

const client = new CloudWatchClient({ region: 'eu-west-1' });
const cloudwatch = mockClient(client);
beforeEach(() => cloudwatch.reset());

const TOPIC = 'arn:aws:sns:eu-west-1:123456789012:alarms';
const alarms = cloudWatchGroupAlarms({
  client,
  stack: 'prod/Holdfast',
  topicArn: TOPIC,
  cliCommand: 'holdfast --stack prod/Holdfast --region eu-west-1',
});

test("it alarms on the group's own divergence each minute, and notifies the topic", async () => {
  cloudwatch.on(PutMetricAlarmCommand).resolves({});
  await alarms.put(groupId('web'));
  expect(cloudwatch.commandCalls(PutMetricAlarmCommand)[0]?.args[0].input).toMatchObject({
    AlarmName: 'holdfast:prod/Holdfast:web',
    AlarmDescription: expect.stringContaining(
      'run holdfast --stack prod/Holdfast --region eu-west-1 group describe web.',
    ),
    Namespace: 'Holdfast',
    MetricName: 'Divergence',
    Dimensions: [
      { Name: 'Stack', Value: 'prod/Holdfast' },
      { Name: 'Group', Value: 'web' },
    ],
    Statistic: 'Maximum',
    Period: 60,
    EvaluationPeriods: 10,
    Threshold: 0,
    ComparisonOperator: 'GreaterThanThreshold',
    TreatMissingData: 'notBreaching',
    AlarmActions: [TOPIC],
    OKActions: [TOPIC],
  });
});

test('it deletes the alarm, and ignores one that does not exist', async () => {
  cloudwatch.on(DeleteAlarmsCommand).resolves({});
  await alarms.remove(groupId('web'));
  expect(cloudwatch.commandCalls(DeleteAlarmsCommand)[0]?.args[0].input).toEqual({
    AlarmNames: ['holdfast:prod/Holdfast:web'],
  });
  const failing = (name: string) =>
    cloudwatch.on(DeleteAlarmsCommand).rejects(Object.assign(new Error('no'), { name }));
  failing('ResourceNotFound');
  await alarms.remove(groupId('web'));
  failing('AccessDenied');
  await expect(alarms.remove(groupId('web'))).rejects.toThrow('no');
});

test('alarm names have a bounded length and stay unique', () => {
  const stack = 's'.repeat(200);
  const [one, other] = ['a', 'b'].map((last) => groupAlarmName(stack, groupId('g'.repeat(127) + last)));
  expect(one).toHaveLength(255);
  expect(one).not.toBe(other);
  expect(one?.startsWith(`holdfast:${stack}:`)).toBe(true);
});
