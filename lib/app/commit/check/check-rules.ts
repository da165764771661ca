import type { Revision } from '../../../core/spec/group-spec.js';
import { readRuleAlarms } from '../../load/read-load.js';
import type { Runtime } from '../../runtime.js';
import type { CommitFindings } from '../findings.js';

/** Reports the immediate effect of new or changed scaling rules, and which of them would have none. */
export const checkScalingRules = async (
  runtime: Pick<Runtime, 'alarmReader' | 'log'>,
  before: Revision | undefined,
  { spec }: Revision,
): Promise<CommitFindings> => {
  const { rules = [], track = [] } = spec.scaling ?? {};
  const isKnown = JSON.stringify(before?.spec.scaling?.rules ?? []) === JSON.stringify(rules);
  const never =
    rules.length > 0 && track.length === 0 && rules.every(({ adds }) => adds)
      ? ['no rule makes the group smaller, so it only grows: add one with a Change such as "-1", or a Track']
      : [];
  if (isKnown) return { warnings: never, says: [] };
  const states = await readRuleAlarms(runtime, rules);
  if (states === 'unreadable')
    return {
      warnings: [
        ...never,
        'the alarms of Scaling.Rules cannot be read: their rules do nothing until they can',
      ],
      says: [],
    };
  const named = rules.map(({ alarm }) => ({ alarm, state: states.get(alarm) }));
  return {
    warnings: [
      ...never,
      ...named.flatMap(({ alarm, state }) =>
        state === undefined ? [`alarm "${alarm}" does not exist: its rule does nothing until it does`] : [],
      ),
    ],
    says: named.flatMap(({ alarm, state }) =>
      state === 'ALARM' ? [`Alarm "${alarm}" is in ALARM: its rule applies at once`] : [],
    ),
  };
};
