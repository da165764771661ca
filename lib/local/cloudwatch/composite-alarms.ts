import { CloudWatchServiceException, type PutCompositeAlarmCommandInput } from '@aws-sdk/client-cloudwatch';
import type { AlarmState, LocalAlarm } from './alarm.js';
import { parseAlarmRule } from './alarm-rule.js';

export interface CompositeAlarms {
  /** @throws when the rule is invalid or references a missing alarm. */
  readonly check: (definition: PutCompositeAlarmCommandInput) => void;
  /** @throws when a remaining rule references one of these alarms, or more than one of them is composite. */
  readonly checkDelete: (names: readonly string[]) => void;
  /** Evaluates one composite alarm. */
  readonly judge: (name: string) => void;
  /** Evaluates the composite alarms that reference a changed alarm. */
  readonly follow: (changed: string) => void;
}

/**
 * Composite alarms are evaluated when a referenced alarm changes, and never return to insufficient data (CloudWatch API
 * Reference, PutCompositeAlarm). In a cycle, an alarm is not evaluated again for its own change.
 */
export const compositeAlarms = (
  alarms: ReadonlyMap<string, LocalAlarm>,
  move: (name: string, state: AlarmState, reason: string) => void,
): CompositeAlarms => {
  const moving = new Set<string>();
  const namedBy = (name: string): readonly string[] => {
    const rule = alarms.get(name)?.definition.AlarmRule;
    return rule === undefined ? [] : parseAlarmRule(rule).names;
  };
  const judge = (name: string): void => {
    const alarm = alarms.get(name);
    const rule = alarm?.definition.AlarmRule;
    if (alarm === undefined || rule === undefined || moving.has(name)) return;
    const state = parseAlarmRule(rule).holds((other) => alarms.get(other)?.state) ? 'ALARM' : 'OK';
    if (state === alarm.state) return;
    moving.add(name);
    move(name, state, `${rule} is ${state === 'ALARM' ? 'true' : 'false'}`);
    moving.delete(name);
  };
  return {
    judge,
    follow: (changed) => {
      for (const name of [...alarms.keys()]) if (namedBy(name).includes(changed)) judge(name);
    },
    check: ({ AlarmName = '', AlarmRule = '' }) => {
      const unknown = readRule(AlarmRule).filter((name) => !alarms.has(name) && name !== AlarmName);
      if (unknown.length > 0)
        throw invalid(
          `Could not save the composite alarm as alarms [${unknown.join(', ')}] in the alarm rule do not exist`,
        );
    },
    checkDelete: (names) => {
      const composite = names.filter((name) => alarms.get(name)?.definition.AlarmRule !== undefined);
      if (composite.length > 1) throw invalid('at most one composite alarm can be deleted at once');
      const needed = [...alarms.keys()]
        .filter((name) => !names.includes(name))
        .find((name) => namedBy(name).some((other) => names.includes(other)));
      if (needed !== undefined) throw invalid(`composite alarm ${needed} depends on one of these`);
    },
  };
};

const readRule = (rule: string): readonly string[] => {
  try {
    return parseAlarmRule(rule).names;
  } catch (error) {
    throw invalid(error instanceof Error ? error.message : String(error));
  }
};

const invalid = (message: string) =>
  new CloudWatchServiceException({
    name: 'ValidationError',
    $fault: 'client',
    message,
    $metadata: { httpStatusCode: 400 },
  });
