import type { InstanceId, Instant } from '../base/ids.js';
import type { EventName, GroupEvent } from './group-event.js';

/** The number of running instances from a time on. */
export interface RunningCountStep {
  readonly at: Instant;
  readonly count: number;
}

/** Whether an instance runs as a member after each of these events. */
const RUNS_AFTER: Readonly<Partial<Record<EventName, boolean>>> = {
  'instance.launched': true,
  'instance.started': true,
  'instance.adopted': true,
  'instance.prepared': false,
  'instance.destroyed': false,
  'instance.gone': false,
  'instance.finished': false,
  'instance.detached': false,
};

interface Change {
  readonly at: Instant;
  readonly runs: boolean;
}

/**
 * Reconstructs the number of running instances since `from`, from a group's events (oldest first). The last count is always that
 * of `running`: a change without an event, such as a stop by a user, is placed at the instance's last event.
 */
export const runningCountHistory = (
  events: readonly Pick<GroupEvent, 'event' | 'time' | 'instance'>[],
  running: ReadonlySet<InstanceId>,
  from: Instant,
): readonly RunningCountStep[] => {
  const changes = new Map<InstanceId, Change[]>([...running].map((id) => [id, []]));
  const lastEventAt = new Map<InstanceId, Instant>();
  for (const { event, time, instance } of events) {
    if (instance === undefined) continue;
    lastEventAt.set(instance, time);
    const runs = RUNS_AFTER[event];
    if (runs === undefined) continue;
    const own = changes.get(instance) ?? [];
    changes.set(instance, own);
    own.push({ at: time, runs });
  }
  const deltas = new Map<Instant, number>([[from, 0]]);
  for (const [id, own] of changes) {
    const runsNow = running.has(id);
    const ranBefore = own[0] === undefined ? runsNow : !own[0].runs;
    let ran = false;
    for (const { at, runs } of [
      { at: from, runs: ranBefore },
      ...own,
      { at: lastEventAt.get(id) ?? from, runs: runsNow },
    ]) {
      const time = Math.max(at, from);
      deltas.set(time, (deltas.get(time) ?? 0) + Number(runs) - Number(ran));
      ran = runs;
    }
  }
  let count = 0;
  return [...deltas]
    .filter(([at, delta]) => at === from || delta !== 0)
    .sort(([a], [b]) => a - b)
    .map(([at, delta]) => {
      count += delta;
      return { at, count };
    });
};
