import { losesData, mayGoWithoutList, membersWithData } from '../../../core/cluster/without-list.js';
import { interruptionAt } from '../../../core/member/hooks.js';
import { isPresent, wasHealthy } from '../../../core/member/instance.js';
import type { DrainOrder } from '../../../core/order.js';
import type { PassState } from '../pass-state.js';

/**
 * A drain can wait an hour for connections or a hook, so the member list that permitted it may be out of date. The member stays if no
 * member with data runs any more, the last other one has ended meanwhile, or the cluster has lost its ID.
 */
export const mayBeLastCopy = (state: PassState, { instance, at }: DrainOrder): boolean => {
  const { group, revision, records, identity } = state;
  if (revision.quorum === undefined || group.watch !== 'watched') return false;
  const members = membersWithData(records);
  const member = members.find(({ id }) => id === instance);
  if (member === undefined || !losesData(state, member) || mayGoWithoutList(state, member)) return false;
  const hasLostPeer = records.some(
    (it) => wasHealthy(it) && !isPresent(it) && !it.destroyedByUs && (it.goneAt ?? at) >= at,
  );
  if (members.length === 1 && hasLostPeer && interruptionAt(member) === undefined) return true;
  return identity?.conflict !== undefined || !members.some((it) => it.state === 'running');
};
