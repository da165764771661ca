import { InvalidInputError, NotFoundError } from '../../../core/base/errors.js';
import { rolloutId } from '../../../core/base/ids.js';
import type { SteadyRevision } from '../../../core/group/group-record.js';
import type { Observation } from '../../../core/group/observation.js';
import { isPresent } from '../../../core/member/instance.js';
import { isOfPredecessor } from '../../../core/revision/history.js';
import { runningRevision } from '../../../core/revision/running-revision.js';
import { isHeld, isRolling } from '../../../core/rollout.js';
import type { Revision } from '../../../core/spec/group-spec.js';
import { onDeclaredInterfaces } from '../../../core/spec/interface-places.js';
import { checksLaunches } from '../../launch-check/check-launch.js';
import { scriptRefusal } from '../../launch-check/script-refusal.js';
import { loadRevision } from '../../load-revision.js';
import { limitsInForce } from '../../window/limits-in-force.js';
import { maintenanceState } from '../../window/maintenance.js';
import { partnerVoters } from '../cluster/partner-voters.js';
import { keptForTargetGroup } from '../drain/refused-deregistration.js';
import { keptForRefusedDrain } from '../drain/refused-drain.js';
import { creditOf } from '../orders/admit-launches.js';
import type { PassState } from '../pass-state.js';

/** The planner's input, from the current state of the pass. */
export const observationOf = async (state: PassState): Promise<Observation> => {
  const { runtime, revision } = state;
  const now = runtime.clock.now();
  const window = maintenanceState(revision.spec.updating.maintenanceWindows, now);
  const limits = limitsInForce(revision.spec.scaling, now);
  const steady = await steadyRevision(state);
  const earlier = await earlierRevisions(state);
  const partners = await partnerVoters(state);
  const kept = new Map([...keptForTargetGroup(state), ...keptForRefusedDrain(state), ...(state.kept ?? [])]);
  const { from: launchTurn } = creditOf(state);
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
    ...(checksLaunches(runtime, revision) ? { launchCheck: state.launchChecked ? 'done' : 'possible' } : {}),
    ...(state.ruleAlarms === undefined ? {} : { ruleAlarms: state.ruleAlarms }),
    ...(state.cluster === undefined ? {} : { cluster: state.cluster }),
    ...(partners && { partners }),
    ...(state.quorum === undefined ? {} : { quorum: state.quorum }),
    ...(revision.quorum && state.identity && { identity: state.identity }),
    ...(state.identityDoubt === undefined ? {} : { identityDoubt: state.identityDoubt }),
    // Any worker can name a terminated manager's instance, which must not hold back the successor.
    ghosts: state.ghosts
      .filter(({ role, votes, reachable }) => role !== 'worker' || votes || !reachable)
      .map(({ name, instance, address }) => `${name} (${instance ?? address})`),
    ...(state.untidied === undefined ? {} : { untidied: state.untidied }),
    ...(state.unchecked === undefined ? {} : { unchecked: state.unchecked }),
    ...(kept.size === 0 ? {} : { kept }),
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
  const refusal = scriptRefusal(runtime, revision, group);
  if (refusal === undefined) return {};
  const steadyFits = steady !== undefined && scriptRefusal(runtime, steady, group) === undefined;
  return { longScript: { why: refusal.why, cause: refusal.cause, steadyFits } };
};

type Loaded = Pick<PassState, 'runtime' | 'group' | 'revision'>;

/** The revision to heal from while a rollout is held; none when it is the declared one, or cannot be read any more. */
export const steadyRevision = async (state: Loaded): Promise<Revision | undefined> => {
  const { steady, specHash } = state.group;
  return steady === undefined || steady.specHash === specHash ? undefined : formerRevision(state, steady);
};

/** The revisions of terminated pets and of a cluster's healthy members, other than the declared and the steady one, as far as the history lists them. */
export const earlierRevisions = async (state: PassState): Promise<readonly Revision[]> => {
  const { rollout, history, configHash, steady } = state.group;
  if (!isRolling(rollout) && !isHeld(rollout)) return [];
  const ended = state.records.filter((record) => record.logicalId !== undefined && !isPresent(record));
  const hashes = new Set(ended.map((record) => record.configHash));
  const revisions: Revision[] = [];
  for (const entry of history) {
    if (isOfPredecessor(state.group, entry.number)) break;
    if (entry.configHash === configHash || entry.configHash === steady?.configHash) continue;
    // No pet returns with a config that a rollback has left.
    const revision = hashes.delete(entry.configHash) && !entry.left && (await formerRevision(state, entry));
    if (revision) revisions.push(revision);
  }
  const running = await earlierRunning(state);
  return running === undefined || revisions.some(({ number }) => number === running.number)
    ? revisions
    : [...revisions, running];
};

const earlierRunning = async (state: PassState): Promise<Revision | undefined> => {
  const { group, revision, records } = state;
  const { entry, isDeclared } = runningRevision(group, revision, records) ?? {};
  if (entry === undefined || isDeclared) return undefined;
  const isSteady = entry.configHash === group.steady?.configHash && entry.configHash !== group.configHash;
  return isSteady ? undefined : formerRevision(state, entry);
};

export const formerRevision = async (
  { runtime, group, revision }: Loaded,
  { number, specHash }: SteadyRevision,
): Promise<Revision | undefined> => {
  try {
    const former = await loadRevision(runtime, { id: group.id, specHash, revision: number });
    return onDeclaredInterfaces(former, revision);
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
