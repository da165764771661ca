import { expect, it } from 'vitest';
import { awsRuntime } from '../../lambdas/runtime.js';
import { groupAlarmName } from '../../lib/aws/cloudwatch/cloudwatch-group-alarms.js';
import { groupId } from '../../lib/core/base/ids.js';
import { FUNCTION_NAMES } from '../../lib/core/deployment.js';
import { synthesized } from '../support/synthesized.js';

it.each(FUNCTION_NAMES)('gives %s every environment variable that its runtime reads', (name) => {
  const environment = { ...synthesized().environmentOf(name), AWS_REGION: 'eu-west-1' };
  expect(awsRuntime(environment).stack).toBe('Holdfast');
});

it("lets reconcile create a group's alarm under the name that the code uses", () => {
  const AlarmName = groupAlarmName('Holdfast', groupId('web'));
  const call = {
    principal: 'reconcile',
    service: 'CloudWatch',
    operation: 'PutMetricAlarm',
    input: { AlarmName },
  };
  expect(
    synthesized()
      .evaluator()
      .authorise(call, { tagsOf: () => undefined }),
  ).toBe('allow');
});
