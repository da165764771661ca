import { groupEvent } from '../../../core/group/group-event.js';
import { isLiveMember } from '../../../core/member/instance.js';
import { describeSetAsideKind } from '../../../core/member/set-aside.js';
import { publishEvents } from '../../publish-events.js';
import { type PassState, saveGroupRecord } from '../pass-state.js';

/**
 * Ends the protections and standbys that have expired, and publishes an event for each. It also drops those of members that are
 * gone.
 * @throws {ConflictError} when a user's command came in between.
 */
export const endExpiredProtectionAndStandby = async (state: PassState): Promise<void> => {
  const { id, aside = [], watch, adopting } = state.group;
  // An unmanaged (unwatched) group is skipped: it has no member records, and its list has only retained instances, which must stay
  // listed.
  if (aside.length === 0 || watch === 'free') return;
  const now = state.runtime.clock.now();
  const present = new Set([...state.records.filter(isLiveMember).map((record) => record.id), ...adopting]);
  const remaining = aside.filter(
    ({ instance, as, until, left }) => left || (present.has(instance) && (as === 'detached' || now < until)),
  );
  if (remaining.length === aside.length) return;
  const ended = aside.filter((it) => !remaining.includes(it) && present.has(it.instance));
  await publishEvents(
    state.runtime,
    ended.map(({ instance, as, until, reason }) =>
      groupEvent(
        until,
        'instance.taken-back',
        id,
        `no longer ${describeSetAsideKind(as)}: expired (${reason})`,
        {
          instance,
          what: `${as}-${instance}`,
        },
      ),
    ),
  );
  await saveGroupRecord(state, { aside: remaining.length === 0 ? undefined : remaining }, true);
};
