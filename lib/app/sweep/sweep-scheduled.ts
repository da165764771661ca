import { scheduledEventsDigest } from '../../core/member/scheduled-event.js';
import type { GroupSummary } from '../../ports/group-store.js';
import type { WakeRequest } from '../../ports/outbox.js';
import { isWarmInstance, type ProviderSweepReads } from './sweep-provider.js';
import { isIntervalDue, type SweepRun } from './sweep-run.js';

const EVERY_SECONDS = 3_600;

/**
 * Reads the account's EC2 scheduled events once an hour.
 * @returns a reconcile request for each group whose members' events differ from the recorded ones.
 */
export const wakesForScheduledEvents = async (
  { runtime, now }: SweepRun,
  groups: readonly GroupSummary[],
  ec2: ProviderSweepReads,
): Promise<readonly WakeRequest[]> => {
  if (!isIntervalDue(EVERY_SECONDS, now)) return [];
  const watched = groups.filter(
    ({ watch, status }) => watch === 'watched' && status.instancePlugin === undefined,
  );
  if (watched.length === 0) return [];
  const events = await runtime.instances.scheduledEvents(undefined, ec2.listedIds);
  const wakes: WakeRequest[] = [];
  for (const group of watched) {
    const members = (await ec2.instances(group)).value
      ?.filter((it) => events.has(it.id) && !isWarmInstance(it) && !group.foreign.includes(it.id))
      .map(({ id }) => ({ id, scheduled: events.get(id) }));
    if (members !== undefined && scheduledEventsDigest(members) !== group.status.scheduled)
      wakes.push({ group: group.id, readsScheduled: true });
  }
  return wakes;
};
