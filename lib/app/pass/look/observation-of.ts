import { InvalidInputError, NotFoundError } from '../../../core/base/errors.js';
import { rolloutId } from '../../../core/base/ids.js';
import type { SteadyRevision } from '../../../core/group/group-record.js';
import type { Observation } from '../../../core/group/observation.js';
import { isLiveMember } from '../../../core/member/instance.js';
import { isOfDestroyedGroup } from '../../../core/revision/history.js';
import { revisionOfHealthyMembers } from '../../../core/revision/running-revision.js';
import { isRolloutRunning, isRolloutSuspended } from '../../../core/rollout.js';
import type { Revision } from '../../../core/spec/group-spec.js';
import { applyCurrentNetworkInterfaces } from '../../../core/spec/interface-places.js';
import { canCheckLaunches } from '../../launch-check/check-launch.js';
import { bootScriptRefusal } from '../../launch-check/script-refusal.js';
import { loadRevision } from '../../load-revision.js';
import { sizeLimitsInForce } from '../../window/limits-in-force.js';
import { maintenanceWindowState } from '../../window/maintenance.js';
import { readVotersOfOtherGroups } from '../cluster/partner-voters.js';
import { membersBlockedByDeregistration } from '../drain/refused-deregistration.js';
import { membersBlockedByRefusedDrain } from '../drain/refused-drain.js';
import { reservedLaunchesOfGroup } from '../orders/admit-launches.js';
import type { PassState } from '../pass-state.js';

/** The planner's input, from the current state of the pass. */
export const buildObservation = async (state: PassState): Promise<Observation> => {
  const { runtime, revision } = state;
  const now = runtime.clock.now();
  const window = maintenanceWindowState(revision.spec.updating.maintenanceWindows, now);
  const limits = sizeLimitsInForce(revision.spec.scaling, now);
  const steady = await loadLastConvergedRevision(state);
  const earlier = await loadOlderRevisionsOfMembers(state);
  const partners = await readVotersOfOtherGroups(state);
  const staying = new Map([
    ...membersBlockedByDeregistration(state),
    ...membersBlockedByRefusedDrain(state),
    ...(state.refusedMembers ?? []),
  ]);
  const { from: launchTurn } = reservedLaunchesOfGroup(state);
  return {
    members: state.records,
    foreign: state.foreign,
    ...(state.duplicates === undefined ? {} : { duplicates: state.duplicates }),
    ...(state.group.rolls ? { freshId: rolloutId(runtime.random.id()) } : {}),
    ...(steady === undefined ? {} : { steady }),
    ...(earlier.length === 0 ? {} : { earlier }),
    ...(window === undefined ? {} : { window }),
    ...(limits === undefined ? {} : { limits }),
    totals: state.load,
    ...longScript(state, steady),
    ...(state.probed?.undecided.size ? { undecided: state.probed.undecided } : {}),
    ...(canCheckLaunches(runtime, revision)
      ? { launchCheck: state.launchChecked ? 'done' : 'possible' }
      : {}),
    ...(state.ruleAlarms === undefined ? {} : { ruleAlarms: state.ruleAlarms }),
    ...(state.cluster === undefined ? {} : { cluster: state.cluster }),
    ...(partners && { partners }),
    ...(state.quorum === undefined ? {} : { quorum: state.quorum }),
    ...(revision.quorum && state.identity && { identity: state.identity }),
    ...(state.identityDoubt === undefined ? {} : { identityDoubt: state.identityDoubt }),
    // A reachable worker is not reported as a terminated member. Any worker can claim a terminated manager's instance ID, and that
    // must not delay the manager's replacement.
    terminatedMembers: state.terminatedMembers
      .filter(({ role, votes, reachable }) => role !== 'worker' || votes || !reachable)
      .map(({ name, instance, address }) => `${name} (${instance ?? address})`),
    ...(state.untidied === undefined ? {} : { untidied: state.untidied }),
    ...(state.unchecked === undefined ? {} : { unchecked: state.unchecked }),
    ...(state.probed && { belowThreshold: state.probed.belowThreshold }),
    ...(staying.size === 0 ? {} : { kept: staying }),
    ...(state.volumes === undefined ? {} : { volumes: state.volumes }),
    ...(state.shortages === undefined ? {} : { shortages: state.shortages }),
    ...(state.quotaRefusals && { quotaRefusals: state.quotaRefusals }),
    ...(launchTurn > runtime.clock.now() ? { launchTurn } : {}),
    ...(state.prices === undefined ? {} : { prices: state.prices }),
    ...(state.alarms === undefined ? {} : { alarms: state.alarms }),
  };
};

const longScript = (
  { runtime, revision, group }: PassState,
  steady: Revision | undefined,
): Pick<Observation, 'longScript'> => {
  const refusal = bootScriptRefusal(runtime, revision, group);
  if (refusal === undefined) return {};
  const steadyFits = steady !== undefined && bootScriptRefusal(runtime, steady, group) === undefined;
  return { longScript: { why: refusal.why, cause: refusal.cause, steadyFits } };
};

type LoadedGroupState = Pick<PassState, 'runtime' | 'group' | 'revision'>;

/**
 * Loads the last converged revision, from which repairs launch while a rollout is paused or stopped. Returns `undefined` if it is
 * the declared revision, or cannot be read any more.
 */
export const loadLastConvergedRevision = async (state: LoadedGroupState): Promise<Revision | undefined> => {
  const { steady, specHash } = state.group;
  return steady === undefined || steady.specHash === specHash ? undefined : loadFormerRevision(state, steady);
};

/**
 * Loads the older revisions that terminated pets and a cluster's healthy members were launched from, if the history still lists
 * them. The declared and the last converged revision are not included.
 */
export const loadOlderRevisionsOfMembers = async (state: PassState): Promise<readonly Revision[]> => {
  const { rollout, history, configHash, steady } = state.group;
  if (!isRolloutRunning(rollout) && !isRolloutSuspended(rollout)) return [];
  const ended = state.records.filter((record) => record.logicalId !== undefined && !isLiveMember(record));
  const hashes = new Set(ended.map((record) => record.configHash));
  const revisions: Revision[] = [];
  for (const entry of history) {
    if (isOfDestroyedGroup(state.group, entry.number)) break;
    if (entry.configHash === configHash || entry.configHash === steady?.configHash) continue;
    // A config that a rollback has withdrawn is skipped, because no pet may be relaunched from it.
    const revision =
      hashes.delete(entry.configHash) && !entry.left && (await loadFormerRevision(state, entry));
    if (revision) revisions.push(revision);
  }
  const running = await earlierRunning(state);
  return running === undefined || revisions.some(({ number }) => number === running.number)
    ? revisions
    : [...revisions, running];
};

const earlierRunning = async (state: PassState): Promise<Revision | undefined> => {
  const { group, revision, records } = state;
  const { entry, isDeclared } = revisionOfHealthyMembers(group, revision, records) ?? {};
  if (entry === undefined || isDeclared) return undefined;
  const isSteady = entry.configHash === group.steady?.configHash && entry.configHash !== group.configHash;
  return isSteady ? undefined : loadFormerRevision(state, entry);
};

export const loadFormerRevision = async (
  { runtime, group, revision }: LoadedGroupState,
  { number, specHash }: SteadyRevision,
): Promise<Revision | undefined> => {
  try {
    const former = await loadRevision(runtime, { id: group.id, specHash, revision: number });
    return applyCurrentNetworkInterfaces(former, revision);
  } catch (error) {
    if (!(error instanceof InvalidInputError || error instanceof NotFoundError)) throw error;
    runtime.log.warn('an earlier revision cannot be read', {
      group: group.id,
      revision: number,
      error: error.message,
    });
    return undefined;
  }
};
