import { isTransientError } from '../../../core/base/errors.js';
import type { InputIssue } from '../../../core/base/issue.js';
import type { AlarmState } from '../../../core/scaling/follow-rules.js';
import type { Runtime } from '../../runtime.js';
import type { CommitFindings } from '../findings.js';

/**
 * Checks the CloudWatch alarms that a rollout will watch. An alarm in ALARM refuses the commit, because the rollout would fail for
 * a fault that it did not cause; `rollback` is advice to append to that error. An alarm that is missing or has no data only delays
 * the rollout, so it gives a warning.
 */
export const checkRolloutAlarms = async (
  { alarmReader }: Pick<Runtime, 'alarmReader'>,
  names: readonly string[],
  rollback?: string,
): Promise<CommitFindings> => {
  if (names.length === 0) return { issues: [], warnings: [] };
  try {
    const states = await alarmReader.states(names);
    return {
      issues: alarmIssues(names, states, rollback),
      warnings: names.flatMap((name) => alarmWarnings(name, states)),
    };
  } catch (error) {
    if (!isTransientError(error)) throw error;
    return {
      issues: [],
      warnings: [`the alarms cannot be read, so the rollout would wait: ${error.message}`],
    };
  }
};

const alarmIssues = (
  names: readonly string[],
  states: ReadonlyMap<string, AlarmState>,
  rollback: string | undefined,
): readonly InputIssue[] =>
  names.flatMap((name, index) =>
    states.get(name) === 'ALARM'
      ? [
          {
            path: `Properties.Updating.Alarms[${index}]`,
            message: `alarm "${name}" is in ALARM: wait until it is OK, or remove it${rollback === undefined ? '' : `; ${rollback}`}`,
          },
        ]
      : [],
  );

const alarmWarnings = (name: string, states: ReadonlyMap<string, AlarmState>): readonly string[] => {
  const state = states.get(name);
  if (state === 'OK' || state === 'ALARM') return [];
  const what = state === undefined ? 'does not exist' : 'has no data';
  return [`alarm "${name}" ${what}: the rollout would wait until it is OK`];
};
