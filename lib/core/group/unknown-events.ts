import type { GroupId, InstanceId, Instant } from '../base/ids.js';
import { type InstanceRecord, isLiveMember } from '../member/instance.js';
import { plural } from '../text/plural.js';
import { type GroupEvent, groupEvent } from './group-event.js';

/** The maximum number of members with unknown health that each get a separate event. Further members share one event. */
const MAX_UNKNOWN_EVENTS = 10;
/** The maximum number of member IDs that are stored with one shared event. */
const MAX_IDS_IN_EVENT = 500;

/**
 * The events for members that have become unknown in one health check. In a large outage, the further members share one event.
 * `leaving`: members whose drain explains it.
 */
export const unknownHealthEvents = (
  group: GroupId,
  before: readonly InstanceRecord[],
  changed: readonly InstanceRecord[],
  leaving: ReadonlySet<InstanceId>,
  now: Instant,
): readonly GroupEvent[] => {
  const counts = (it: InstanceRecord) =>
    it.health === 'unknown' && it.everHealthy && isLiveMember(it) && !it.standby && !leaving.has(it.id);
  const unknown = changed.filter(counts);
  if (unknown.length === 0) return [];
  const earlier = new Set(before.filter(counts).map(({ id }) => id));
  const fresh = unknown.filter(({ id }) => !earlier.has(id));
  const room = Math.max(0, MAX_UNKNOWN_EVENTS - earlier.size);
  const own = fresh
    .slice(0, room)
    .map(({ id, healthReason }) =>
      groupEvent(now, 'instance.unknown', group, healthReason, { instance: id }),
    );
  const rest = fresh.slice(room);
  const [first] = rest;
  if (first === undefined) return own;
  const reason = `${plural(rest.length, 'more instance')} cannot be checked, such as ${first.id}: ${first.healthReason}`;
  const facts = { instances: rest.slice(0, MAX_IDS_IN_EVENT).map(({ id }) => id) };
  return [...own, groupEvent(now, 'instance.unknown', group, reason, { facts })];
};
