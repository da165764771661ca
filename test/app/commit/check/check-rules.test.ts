import { describe, expect, it } from 'vitest';
import { checkScalingRules } from '../../../../lib/app/commit/check/check-rules.js';
import { ThrottledError } from '../../../../lib/core/base/errors.js';
import type { AlarmState } from '../../../../lib/core/scaling/follow-rules.js';
import type { ScalingRule } from '../../../../lib/core/spec/group-spec.js';
import { recordingLog } from '../../../aws/recording-log.js';
import { count, revisionOf } from '../../../support/planner/planner-samples.js';

const revision = revisionOf();
const ruled = (...changes: readonly (readonly [alarm: string, adds: boolean])[]) => {
  const rules = changes.map(
    ([alarm, adds]): ScalingRule => ({ alarm, adds, by: count(1), cooldownSeconds: 300 }),
  );
  const scaling = {
    min: 1,
    max: 9,
    schedules: [],
    track: [],
    rules,
    scaleIn: { enabled: true, afterSeconds: 900 },
  };
  return { ...revision, spec: { ...revision.spec, scaling } };
};

const check = async (
  states: Readonly<Record<string, AlarmState>> | Error,
  ...given: readonly [after: ReturnType<typeof ruled>, before?: ReturnType<typeof ruled>]
) => {
  const [after, before] = given;
  const alarmReader = {
    states: async () => {
      if (states instanceof Error) throw states;
      return new Map(Object.entries(states));
    },
  };
  return checkScalingRules({ alarmReader, log: recordingLog().log }, before, after);
};

describe('a commit with scaling rules on alarms', () => {
  it('says which rules apply at once, and which alarms do not exist', async () => {
    expect(await check({ slow: 'ALARM' }, ruled(['slow', true], ['idle', false]))).toEqual({
      warnings: ['alarm "idle" does not exist: its rule does nothing until it does'],
      says: ['Alarm "slow" is in ALARM: its rule applies at once'],
    });
  });

  it('warns of a group that can only grow, even when its rules are unchanged', async () => {
    const only =
      'no rule makes the group smaller, so it only grows: add one with a Change such as "-1", or a Track';
    const slow = ruled(['slow', true]);
    expect(await check({ slow: 'OK' }, slow)).toEqual({ warnings: [only], says: [] });
    expect(await check(new Error('not asked'), slow, slow)).toEqual({ warnings: [only], says: [] });
  });

  it('proceeds when the alarms cannot be read', async () => {
    const { warnings } = await check(new ThrottledError('busy'), ruled(['idle', false]));
    expect(warnings).toEqual([
      'the alarms of Scaling.Rules cannot be read: their rules do nothing until they can',
    ]);
  });

  it('reports nothing without rules', async () => {
    expect(await check(new Error('not asked'), revision as ReturnType<typeof ruled>)).toEqual({
      warnings: [],
      says: [],
    });
  });
});
