import { getAt } from '../../../core/base/json-path.js';
import { isOutdated } from '../../../core/member/outdated.js';
import type { Plan } from '../../../core/plan.js';
import { endedInTime, hasSilentSuccessor, passesWatchOn } from '../../../core/rollout/boot-watch.js';
import { isRolling, type Rollout } from '../../../core/rollout.js';
import type { Revision } from '../../../core/spec/group-spec.js';
import { runs } from '../../health/ask-health.js';
import { askFirstBoots, firstBootCommand } from '../../health/boot-scripts.js';
import { MOST_QUERIED_NODES } from '../../health/run-probe.js';
import type { PassState } from '../pass-state.js';

/** Returns the plan with its rollout's `watchesBoot`, which is decided when the rollout begins, before it terminates a member. */
export const withBootWatch = async (state: PassState, plan: Plan): Promise<Plan> => {
  const { rollout } = plan;
  if (!isRolling(rollout)) return plan;
  if (rollout.id !== state.group.rollout?.id) {
    const watches = passesWatchOn(state.group) || (await hasWorkingScript(state, rollout));
    return watches ? { ...plan, rollout: { ...rollout, watchesBoot: true } } : plan;
  }
  const { watchesBoot, ...unwatched } = rollout;
  return watchesBoot && hasSilentSuccessor(rollout, state.records) ? { ...plan, rollout: unwatched } : plan;
};

/** A script that has always failed, or never ends, says nothing about a release. */
const hasWorkingScript = async (state: PassState, rollout: Rollout): Promise<boolean> => {
  const { runtime, revision, records, group } = state;
  const command = firstBootCommand(runtime, revision);
  if (command === undefined || rollout.isRollback || !mayHaveScript(revision)) return false;
  const old = records
    .filter((it) => runs(it) && it.warm === undefined && !it.untagged && isOutdated(it, group))
    .sort((one, other) => other.launchedAt - one.launchedAt)
    .slice(0, MOST_QUERIED_NODES);
  const { boots, isThrottled } = await askFirstBoots(runtime, command, old);
  // A needless stop costs one member, and a missing watch all of them.
  return isThrottled || [...boots.values()].some((boot) => endedInTime(boot, revision.spec.updating));
};

const mayHaveScript = ({ spec: { flavor, instance } }: Revision): boolean =>
  [
    getAt(flavor.properties, ['Init']),
    getAt(instance.properties, ['UserDataBase64']),
    ...['UserData', 'LaunchTemplate'].map((key) => getAt(instance.properties, ['RunInstancesInput', key])),
  ].some((value) => value !== undefined && value !== null);
