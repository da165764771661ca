import { isTransientError } from '../../../core/base/errors.js';
import { fillInCpuSamples } from '../../../core/scaling/cpu-load.js';
import { forecastGroupLoad } from '../../load/forecast-group.js';
import { readLoad, readRuleAlarms } from '../../load/read-load.js';
import type { PassState } from '../pass-state.js';

/** Reads the loads and alarms that the current revision scales on. */
export const readScalingInputs = async (state: PassState): Promise<void> => {
  const { runtime, group, revision, records } = state;
  const { scaling } = revision.spec;
  const { track = [], rules = [] } = scaling ?? {};
  const forecast =
    group.watch === 'watched'
      ? await forecastGroupLoad(runtime, scaling, group, records, { renews: true })
      : undefined;
  state.learned = forecast?.learned;
  state.load =
    forecast?.totals ?? (await readLoad(runtime, fillInCpuSamples(track, records, runtime.clock.now())));
  state.ruleAlarms = await readRuleAlarms(runtime, rules);
};

/** Reads the alarms that a rollout of this spec watches, if any. */
export const readRolloutAlarms = async ({ runtime, revision }: PassState): Promise<PassState['alarms']> => {
  const { alarms } = revision.spec.updating;
  if (alarms.length === 0) return undefined;
  try {
    return await runtime.alarmReader.states(alarms);
  } catch (error) {
    if (!isTransientError(error) && !runtime.failures.callOf(error)) throw error;
    return 'unreadable';
  }
};
