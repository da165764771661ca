import type { GroupRecord } from '../core/group/group-record.js';
import type { Rollout } from '../core/rollout.js';
import type { Runtime } from './runtime.js';

/** The number of rollouts to read. It exceeds the number of stored revisions, since a revision may have several. */
const MAX_ROLLOUTS_READ = 30;

/** A group's rollouts, newest first. */
export const readRollouts = async (
  { store }: Pick<Runtime, 'store'>,
  { id, rollout }: Pick<GroupRecord, 'id' | 'rollout'>,
): Promise<readonly Rollout[]> => {
  const over = await store.rollouts(id, MAX_ROLLOUTS_READ);
  return rollout === undefined ? over : [rollout, ...over.filter(({ number }) => number !== rollout.number)];
};
