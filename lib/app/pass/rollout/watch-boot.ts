import { getAtPath } from '../../../core/base/json-path.js';
import { isOutdated } from '../../../core/member/outdated.js';
import type { Plan } from '../../../core/plan.js';
import {
  bootSucceededInTime,
  hasSilentSuccessor,
  nextRolloutAwaitsBootScripts,
} from '../../../core/rollout/boot-watch.js';
import { isRolloutRunning, type Rollout } from '../../../core/rollout.js';
import type { Revision } from '../../../core/spec/group-spec.js';
import { isMemberRunning } from '../../health/ask-health.js';
import { bootScriptResultCommand, readBootScriptResults } from '../../health/boot-scripts.js';
import { MAX_QUERIED_NODES } from '../../health/run-probe.js';
import type { PassState } from '../pass-state.js';

/**
 * Returns the plan with its rollout's `watchesBoot` set, which says whether new instances must also report a successful boot
 * script. That is decided when the rollout begins, before any member is terminated.
 */
export const decideRolloutBootScriptCheck = async (state: PassState, plan: Plan): Promise<Plan> => {
  const { rollout } = plan;
  if (!isRolloutRunning(rollout)) return plan;
  if (rollout.id !== state.group.rollout?.id) {
    const watches = nextRolloutAwaitsBootScripts(state.group) || (await hasWorkingScript(state, rollout));
    return watches ? { ...plan, rollout: { ...rollout, watchesBoot: true } } : plan;
  }
  const { watchesBoot, ...unwatched } = rollout;
  return watchesBoot && hasSilentSuccessor(rollout, state.records) ? { ...plan, rollout: unwatched } : plan;
};

/**
 * Whether the boot script has worked on the old members. A script that has always failed, or never ends, says nothing about a
 * release.
 */
const hasWorkingScript = async (state: PassState, rollout: Rollout): Promise<boolean> => {
  const { runtime, revision, records, group } = state;
  const command = bootScriptResultCommand(runtime, revision);
  if (command === undefined || rollout.isRollback || !mayHaveScript(revision)) return false;
  const old = records
    .filter((it) => isMemberRunning(it) && it.warm === undefined && !it.untagged && isOutdated(it, group))
    .sort((one, other) => other.launchedAt - one.launchedAt)
    .slice(0, MAX_QUERIED_NODES);
  const { boots, isThrottled } = await readBootScriptResults(runtime, command, old);
  // If the read is throttled, the boot script is assumed to have worked, and is checked on new instances. A needless stop costs one
  // member, while a missed failure could cost all.
  return isThrottled || [...boots.values()].some((boot) => bootSucceededInTime(boot, revision.spec.updating));
};

const mayHaveScript = ({ spec: { flavor, instance } }: Revision): boolean =>
  [
    getAtPath(flavor.properties, ['Init']),
    getAtPath(instance.properties, ['UserDataBase64']),
    ...['UserData', 'LaunchTemplate'].map((key) =>
      getAtPath(instance.properties, ['RunInstancesInput', key]),
    ),
  ].some((value) => value !== undefined && value !== null);
