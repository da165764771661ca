import type { EmittedEvent } from '../events/event.js';
import type { LocalAlarm } from './alarm.js';

const iso = (alarm: LocalAlarm): string => new Date(alarm.since).toISOString().replace('Z', '+0000');

/** The notifications for a state change: an event, and a message for the actions of the new state. */
export function alarmChangeNotifications(
  arn: string,
  before: LocalAlarm,
  after: LocalAlarm,
): { readonly event: EmittedEvent; readonly message: string; readonly actions: readonly string[] } {
  const { definition } = after;
  const state = (alarm: LocalAlarm) => ({ value: alarm.state, reason: alarm.reason, timestamp: iso(alarm) });
  const actions = {
    ALARM: definition.AlarmActions,
    OK: definition.OKActions,
    INSUFFICIENT_DATA: definition.InsufficientDataActions,
  }[after.state];
  return {
    event: {
      source: 'aws.cloudwatch',
      'detail-type': 'CloudWatch Alarm State Change',
      resources: [arn],
      detail: {
        alarmName: definition.AlarmName,
        state: state(after),
        previousState: state(before),
        configuration: {
          ...(definition.AlarmDescription !== undefined && { description: definition.AlarmDescription }),
          ...(definition.AlarmRule === undefined
            ? { metrics: metricsOf(after) }
            : { alarmRule: definition.AlarmRule }),
        },
      },
    },
    message: JSON.stringify({
      AlarmName: definition.AlarmName,
      AlarmDescription: definition.AlarmDescription,
      NewStateValue: after.state,
      NewStateReason: after.reason,
      StateChangeTime: iso(after),
      OldStateValue: before.state,
      AlarmArn: arn,
    }),
    actions: definition.ActionsEnabled === false ? [] : (actions ?? []),
  };
}

function metricsOf({ definition }: LocalAlarm): readonly object[] {
  if (definition.Metrics)
    return definition.Metrics.map(({ Id, Expression, ReturnData }) => ({
      id: Id,
      expression: Expression,
      returnData: ReturnData,
    }));
  return [
    {
      id: 'm1',
      metricStat: {
        metric: {
          namespace: definition.Namespace,
          name: definition.MetricName,
          dimensions: Object.fromEntries(
            (definition.Dimensions ?? []).map(({ Name, Value }) => [Name, Value]),
          ),
        },
        period: definition.Period,
        stat: definition.ExtendedStatistic ?? definition.Statistic,
      },
      returnData: true,
    },
  ];
}
