import { isObserveOnly } from '../../group/freeze.js';
import { wasEverHealthy } from '../../member/instance.js';
import type { VolumeAction } from '../../plan.js';
import type { PlanSituation } from '../facts/situation.js';

/**
 * How long after a pet's launch its volumes are still attached during a freeze. Later they are not, because a user may have
 * detached the volume of a pet that does not boot, to repair it elsewhere.
 */
const LAUNCH_MS = 3 * 60_000;

/**
 * Returns the attachments that a freeze does not block: those of a pet that was launched just before it, and cannot boot without
 * them.
 */
export const attachmentsDespiteFreeze = (
  { group, members, now }: PlanSituation,
  volumes: readonly VolumeAction[],
): readonly VolumeAction[] =>
  isObserveOnly(group) || group.adopting.length > 0
    ? []
    : volumes.filter(
        (action) =>
          action.kind === 'attach' &&
          members.some(
            ({ member }) =>
              member.id === action.instance &&
              !wasEverHealthy(member) &&
              !now.reached(member.launchedAt + LAUNCH_MS),
          ),
      );
