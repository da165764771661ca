import { describe, expect, it } from 'vitest';
import { checkRolloutAlarms } from '../../../../lib/app/commit/check/check-alarms.js';
import { ThrottledError } from '../../../../lib/core/base/errors.js';
import type { AlarmState } from '../../../../lib/core/scaling/follow-rules.js';

const reading = (states: Readonly<Record<string, AlarmState>>) => ({
  alarmReader: { states: async () => new Map(Object.entries(states)) },
});

describe('checkRolloutAlarms', () => {
  it('reports nothing for alarms that are OK, and reads none when none is named', async () => {
    const quiet = { issues: [], warnings: [] };
    expect(await checkRolloutAlarms(reading({ errors: 'OK' }), ['errors'])).toEqual(quiet);
    const unasked = {
      alarmReader: {
        states: async () => {
          throw new Error('asked');
        },
      },
    };
    expect(await checkRolloutAlarms(unasked, [])).toEqual(quiet);
  });

  it('refuses while an alarm is in ALARM, and names its path in the document', async () => {
    const { issues } = await checkRolloutAlarms(
      reading({ errors: 'OK', latency: 'ALARM' }),
      ['errors', 'latency'],
      'to undo a release, run holdfast group rollback web',
    );
    expect(issues).toEqual([
      {
        path: 'Properties.Updating.Alarms[1]',
        message:
          'alarm "latency" is in ALARM: wait until it is OK, or remove it; to undo a release, run holdfast group rollback web',
      },
    ]);
  });

  it('warns of an alarm that would hold the rollout', async () => {
    const { issues, warnings } = await checkRolloutAlarms(reading({ latency: 'INSUFFICIENT_DATA' }), [
      'errors',
      'latency',
    ]);
    expect(issues).toEqual([]);
    expect(warnings).toEqual([
      'alarm "errors" does not exist: the rollout would wait until it is OK',
      'alarm "latency" has no data: the rollout would wait until it is OK',
    ]);
  });

  it('warns when the alarms cannot be read', async () => {
    const throttled = {
      alarmReader: {
        states: async () => {
          throw new ThrottledError('slow down');
        },
      },
    };
    expect(await checkRolloutAlarms(throttled, ['errors'])).toEqual({
      issues: [],
      warnings: ['the alarms cannot be read, so the rollout would wait: slow down'],
    });
  });
});
