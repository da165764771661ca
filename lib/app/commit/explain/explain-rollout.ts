import type { GroupRecord } from '../../../core/group/group-record.js';
import { isRolloutRunning, isRolloutSuspended, type Rollout } from '../../../core/rollout.js';
import type { Revision } from '../../../core/spec/group-spec.js';

export interface CommitRolloutFacts {
  readonly record: GroupRecord | undefined;
  readonly revision: Revision;
  /** The commit needs a new rollout: it changes the config, or it is a restart. */
  readonly rollsAnew: boolean;
  readonly changed: boolean;
  /** Members that the revision makes outdated. */
  readonly outdated: number;
}

/** Plan lines for the commit's effect on an unfinished rollout and on the rollout that it requests. */
export const explainRollout = (change: CommitRolloutFacts): readonly string[] =>
  [fateOf(change), strategyOf(change)].filter((line) => line !== undefined);

/** Whether an unfinished rollout already targets this config. A commit of that config then starts no other. */
export const rolloutTargetsConfig = (rollout: Rollout | undefined, { spec }: Revision): boolean =>
  (isRolloutRunning(rollout) || isRolloutSuspended(rollout)) && rollout.configHash === spec.configHash;

const fateOf = ({ record, revision, rollsAnew, changed }: CommitRolloutFacts): string | undefined => {
  const rollout = record?.rollout;
  if (record?.watch !== 'watched' || !(isRolloutRunning(rollout) || isRolloutSuspended(rollout)))
    return undefined;
  const { from, to, replaced, total, status } = rollout;
  const which = `the rollout from revision ${from} to ${to}`;
  if (!changed)
    return `T${which.slice(1)} ${isRolloutSuspended(rollout) ? `is ${status}` : 'goes on'} (${replaced} of ${total} done)`;
  if (rollsAnew || rollout.configHash !== revision.spec.configHash)
    return `Supersedes ${which} (${replaced} of ${total} done)`;
  if (isRolloutSuspended(rollout)) return `T${which.slice(1)} stays ${status} under this revision`;
  return revision.spec.updating.strategy === 'opportunistic' && !record.rollout?.opportunistic
    ? `Stops ${which} (${replaced} of ${total} done)`
    : `T${which.slice(1)} continues under this revision`;
};

const strategyOf = ({ revision, outdated }: CommitRolloutFacts): string | undefined =>
  outdated > 0 && revision.spec.updating.strategy === 'opportunistic'
    ? `Strategy is opportunistic: ${outdated === 1 ? '1 instance stays as it is until it is' : `${outdated} instances stay as they are until they are`} replaced for another reason`
    : undefined;
