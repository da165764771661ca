import { freezeInForce } from '../../../core/group/freeze.js';
import { isLiveMember, wasEverHealthy } from '../../../core/member/instance.js';
import { differsFromDeclared } from '../../../core/member/outdated.js';
import { nodeGaveNoAnswer } from '../../../core/member/unreached.js';
import type { Cause } from '../../../core/problem/cause.js';
import { isRolloutRunning, isRolloutSuspended } from '../../../core/rollout.js';
import { truncatedListText } from '../../../core/text/first-of.js';
import { nameOfVolumeHoldingFolder } from '../../../core/volumes/newest-data.js';
import { petsReturningWithData } from '../../../core/volumes/returning.js';
import type { PassState } from '../pass-state.js';
import { mayServersRunDespiteFailedCheck } from './cluster-down.js';

/** Adds to a lost quorum's cause which members are silent, and whether the termination of the dead servers would lose no write. */
export const addFailedMembersToQuorumCause = (state: PassState, cause: Cause): Cause => {
  if (cause.kind !== 'quorum-lost' || state.revision.quorum?.leader) return cause;
  const silent = state.records.filter((it) => isLiveMember(it) && wasEverHealthy(it) && nodeGaveNoAnswer(it));
  return {
    ...cause,
    ...(silent.length > 0 && { unreached: truncatedListText(silent.map(({ id }) => id).sort(), 5) }),
    ...(cause.instances !== undefined && canResume(state, cause.instances.split(' ')) && { canResume: true }),
  };
};

/**
 * Whether the dead servers' successors would resume their data. A freeze launches no successor. A rollout decides which revision a
 * successor gets, so its outage has other steps.
 */
const canResume = (state: PassState, dead: readonly string[]): boolean => {
  const { runtime, group, revision, records, volumes } = state;
  const { plugin, properties } = revision.spec.flavor;
  const folder = runtime.flavors.find(plugin)?.dataFolder?.(properties);
  if (
    folder === undefined ||
    nameOfVolumeHoldingFolder(revision, folder) === undefined ||
    mayServersRunDespiteFailedCheck(state)
  )
    return false;
  if (freezeInForce(group, runtime.clock.now()) !== undefined) return false;
  if (isRolloutRunning(group.rollout) || isRolloutSuspended(group.rollout) || state.identity?.conflict)
    return false;
  const places = petsReturningWithData(group, revision, volumes);
  return records
    .filter(({ id }) => dead.includes(id))
    .every((it) => it.logicalId !== undefined && places.has(it.logicalId) && !differsFromDeclared(it, group));
};
