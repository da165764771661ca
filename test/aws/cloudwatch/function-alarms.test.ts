import { CloudWatchClient, DescribeAlarmsCommand } from '@aws-sdk/client-cloudwatch';
import { mockClient } from 'aws-sdk-client-mock';
import { expect, it } from 'vitest';
import { cloudWatchFunctionAlarms } from '../../../lib/aws/cloudwatch/cloudwatch-function-alarms.js';
import { functionAlarmText } from '../../../lib/core/deployment.js';

it('reports only raised alarms, even if the response has others', async () => {
  const client = new CloudWatchClient({ region: 'eu-west-1' });
  mockClient(client)
    .on(DescribeAlarmsCommand)
    .resolves({
      MetricAlarms: [
        { AlarmDescription: functionAlarmText('prod', 'sweep'), StateValue: 'OK' },
        { AlarmDescription: functionAlarmText('prod', 'reconcile'), StateValue: 'ALARM' },
      ],
    });
  expect(await cloudWatchFunctionAlarms(client, 'prod', 'topic').raised()).toEqual([{ name: 'reconcile' }]);
});
