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

/**
 * Adds two facts to the cause of a lost quorum: which members do not answer, and whether the members with dead servers can be
 * terminated without losing a write.
 */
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
 * Whether replacements for these members, whose servers are dead, would continue with their data. Returns false under a freeze,
 * which launches no replacement, and during a rollout, which chooses the replacement's revision and needs other advice.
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
