import { type InstanceRecord, isLiveMember } from '../../../core/member/instance.js';
import { applyMemberEvents, type PassState } from '../pass-state.js';

const isRead = (member: InstanceRecord): boolean => isLiveMember(member) && member.warm === undefined;

/**
 * Stores EC2's scheduled events in the members' records. A failed read is only reported, because the periodic sweep checks again in
 * an hour.
 */
export const recordScheduledEvents = async (state: PassState): Promise<void> => {
  const { runtime, records, group } = state;
  const found = await runtime.instances
    .scheduledEvents(records.filter(isRead).map(({ id }) => id))
    .catch(
      (error: unknown) =>
        void runtime.failures.report(error, { step: 'read scheduled events', group: group.id }),
    );
  if (found !== undefined)
    await applyMemberEvents(
      state,
      (member) => isRead(member) && { kind: 'scheduled', events: found.get(member.id) },
    );
};
