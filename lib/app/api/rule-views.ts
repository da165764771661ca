import { raceAgainstDeadline } from '../../core/base/before-deadline.js';
import type { Instant } from '../../core/base/ids.js';
import type { AlarmStates } from '../../core/scaling/follow-rules.js';
import { ruleAlarmState } from '../../core/scaling/rule-states.js';
import type { GroupSpec } from '../../core/spec/group-spec.js';
import { readRuleAlarms } from '../load/read-load.js';
import type { Runtime } from '../runtime.js';
import type { GroupView } from '../views/api-views.js';

/**
 * How long alarm states are cached. The console and `group wait` describe a group every few seconds, and CloudWatch bills each
 * read.
 */
const FRESH_MS = 30_000;
const READ_MS = 2_000;

type AlarmReadCache = Map<string, { readonly at: Instant; readonly states: AlarmStates }>;
const recentAlarmReads = new WeakMap<Runtime['alarmReader'], AlarmReadCache>();

/**
 * Reads the state of each scaling rule's CloudWatch alarm. The states are not stored with the group, because most state changes
 * trigger no reconcile pass that could update them.
 */
export const scalingRuleViews = async (
  runtime: Runtime,
  { scaling }: GroupSpec,
): Promise<Pick<GroupView, 'ScalingRules'>> => {
  const { rules = [] } = scaling ?? {};
  if (rules.length === 0) return {};
  const { clock, alarmReader } = runtime;
  const at = clock.now();
  const reads: AlarmReadCache = new Map(
    [...(recentAlarmReads.get(alarmReader) ?? [])].filter(([, it]) => at - it.at < FRESH_MS),
  );
  const key = JSON.stringify(rules.map(({ alarm }) => alarm));
  const read = reads.get(key) ?? {
    at,
    states: await raceAgainstDeadline(
      clock,
      at + READ_MS,
      readRuleAlarms(runtime, rules),
      'CloudWatch',
    ).catch(() => 'unreadable' as const),
  };
  recentAlarmReads.set(alarmReader, reads.set(key, read));
  return {
    ScalingRules: rules.map(({ alarm, adds }) => ({
      Alarm: alarm,
      Adds: adds,
      State: ruleAlarmState(alarm, read.states),
    })),
  };
};
