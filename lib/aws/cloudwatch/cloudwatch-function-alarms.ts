import { type CloudWatchClient, paginateDescribeAlarms } from '@aws-sdk/client-cloudwatch';
import { FUNCTION_NAMES, functionAlarmText } from '../../core/deployment.js';
import type { FailingFunction, FunctionAlarms } from '../../ports/function-alarms.js';

/**
 * Reads the alarms on the control plane's Lambda functions. CloudFormation generates their names, so they are found by their topic
 * and their description.
 */
export const cloudWatchFunctionAlarms = (
  client: CloudWatchClient,
  stack: string,
  topicArn: string,
): FunctionAlarms => ({
  raised: async () => {
    const raised: FailingFunction[] = [];
    for await (const page of paginateDescribeAlarms(
      { client, pageSize: 100 },
      { StateValue: 'ALARM', ActionPrefix: topicArn },
    ))
      for (const { AlarmDescription = '', StateValue, StateUpdatedTimestamp } of page.MetricAlarms ?? []) {
        const name = FUNCTION_NAMES.find((it) => AlarmDescription.startsWith(functionAlarmText(stack, it)));
        // The state is checked again here, because the emulator moto ignores the filter `StateValue` in a request that also has a
        // prefix.
        if (name !== undefined && StateValue === 'ALARM')
          raised.push({ name, since: StateUpdatedTimestamp?.getTime() });
      }
    return raised;
  },
});
