import { createHash } from 'node:crypto';
import {
  type CloudWatchClient,
  DeleteAlarmsCommand,
  PutMetricAlarmCommand,
} from '@aws-sdk/client-cloudwatch';
import type { GroupId } from '../../core/base/ids.js';
import { groupAlarmPrefix, METRIC_NAMESPACE, runbookSentence } from '../../core/deployment.js';
import type { GroupAlarms } from '../../ports/outbox.js';

/** A CloudWatch alarm's longest name. */
const MAX_ALARM_NAME_LENGTH = 255;
/** For how many consecutive minutes a group must differ from its spec before its alarm fires. A normal repair takes less. */
const DEFAULT_MINUTES = 10;

/**
 * The deterministic name of a group's alarm. IAM allows only alarms with this prefix. A name that is too long is cut,
 * and ends in a hash.
 */
export function groupAlarmName(stack: string, group: GroupId): string {
  const name = `${groupAlarmPrefix(stack)}${group}`;
  if (name.length <= MAX_ALARM_NAME_LENGTH) return name;
  const hash = createHash('sha256').update(name).digest('hex').slice(0, 16);
  return `${name.slice(0, MAX_ALARM_NAME_LENGTH - hash.length - 1)}-${hash}`;
}

/**
 * Creates and deletes the groups' alarms. Each watches its group's `Divergence` metric, which is published only while it is not 0,
 * so missing data is not a breach.
 */
export function cloudWatchGroupAlarms(options: {
  readonly client: CloudWatchClient;
  readonly stack: string;
  readonly topicArn: string;
  /** The start of a command that reaches this control plane. Without it, the reader must fill in the options. */
  readonly cliCommand?: string | undefined;
  readonly minutes?: number;
}): GroupAlarms {
  const {
    client,
    stack,
    topicArn,
    cliCommand = 'holdfast --stack STACK --region REGION',
    minutes = DEFAULT_MINUTES,
  } = options;
  return {
    put: async (group) => {
      await client.send(
        new PutMetricAlarmCommand({
          AlarmName: groupAlarmName(stack, group),
          AlarmDescription: `Holdfast ${stack}: group ${group} has not been converged for ${minutes} minutes; run ${cliCommand} group describe ${group}. ${runbookSentence('GroupsDivergent')}`,
          Namespace: METRIC_NAMESPACE,
          MetricName: 'Divergence',
          Dimensions: [
            { Name: 'Stack', Value: stack },
            { Name: 'Group', Value: group },
          ],
          Statistic: 'Maximum',
          Period: 60,
          EvaluationPeriods: minutes,
          DatapointsToAlarm: minutes,
          Threshold: 0,
          ComparisonOperator: 'GreaterThanThreshold',
          TreatMissingData: 'notBreaching',
          AlarmActions: [topicArn],
          OKActions: [topicArn],
        }),
      );
    },
    remove: async (group) => {
      // An alarm that does not exist needs no deletion.
      try {
        await client.send(new DeleteAlarmsCommand({ AlarmNames: [groupAlarmName(stack, group)] }));
      } catch (error) {
        if (!(error instanceof Error) || !/^ResourceNotFound/.test(error.name)) throw error;
      }
    },
  };
}
