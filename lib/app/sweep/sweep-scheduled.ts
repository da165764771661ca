import { scheduledDigest } from '../../core/member/scheduled-event.js';
import type { GroupSummary } from '../../ports/group-store.js';
import type { Wake } from '../../ports/outbox.js';
import { isWarm, type ProviderSources } from './sweep-provider.js';
import { isDueEvery, type SweepRun } from './sweep-run.js';

const EVERY_SECONDS = 3_600;

/** Reads the account's scheduled events once an hour. @returns wakes for the groups whose events differ from their records. */
export const scheduledWakes = async (
  { runtime, now }: SweepRun,
  groups: readonly GroupSummary[],
  ec2: ProviderSources,
): Promise<readonly Wake[]> => {
  if (!isDueEvery(EVERY_SECONDS, now)) return [];
  const watched = groups.filter(
    ({ watch, status }) => watch === 'watched' && status.instancePlugin === undefined,
  );
  if (watched.length === 0) return [];
  const events = await runtime.instances.scheduledEvents();
  const wakes: Wake[] = [];
  for (const group of watched) {
    const members = (await ec2.instances(group)).value
      ?.filter((it) => events.has(it.id) && !isWarm(it) && !group.foreign.includes(it.id))
      .map(({ id }) => ({ id, scheduled: events.get(id) }));
    if (members !== undefined && scheduledDigest(members) !== group.status.scheduled)
      wakes.push({ group: group.id, readsScheduled: true });
  }
  return wakes;
};
