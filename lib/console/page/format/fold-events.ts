import type { TimelineEvent } from '../../protocol.js';

/** One entry of the event list: a single event, or several that belong together. */
export interface FoldedEvents {
  /** The entry's key, which stays the same while newer events join it. */
  readonly key: string;
  /** The event that gives the entry its time. */
  readonly newest: TimelineEvent;
  /** The entry's events, newest first. */
  readonly events: readonly TimelineEvent[];
}

/** The fewest related events that are collapsed into one row of the timeline. */
const FEWEST = 4;
/** The longest gap within a run of events. */
const GAP_MS = 5 * 60_000;
/** The longest gap after a failed launch, which is retried after up to 15 minutes. */
const RETRY_GAP_MS = 20 * 60_000;

const LAUNCH: readonly string[] = ['launch.ordered', 'launch.waiting', 'launch.failed', 'instance.launched'];
/** The events that are collapsed into the row of their instance's launch, if the timeline has that launch. */
const BOOT: readonly string[] = ['instance.registered', 'instance.healthy'];
const TERMINATION: readonly string[] = ['instance.draining', 'instance.deregistered', 'instance.destroyed'];
/** The events that separate runs of related events, so that no collapsed row spans one of them. */
const BOUNDARIES: readonly string[] = ['group.committed', 'group.converged'];

/**
 * Collapses runs of related events into single rows: launches, terminations, and repeats of one event. Runs may interleave, and an
 * event that a user caused is never collapsed. Input and output are newest first.
 */
export const foldEvents = (events: readonly TimelineEvent[]): readonly FoldedEvents[] => {
  const open = new Map<string, TimelineEvent[]>();
  const booting = new Map<string, TimelineEvent[]>();
  const runs: TimelineEvent[][] = [];
  for (const event of [...events].reverse()) {
    const { event: name, instance = '' } = event;
    if (BOUNDARIES.includes(name)) closeBefore(open, event.time);
    const family = LAUNCH.includes(name) ? 'launch' : TERMINATION.includes(name) ? 'termination' : name;
    const joined = (BOOT.includes(name) && booting.get(instance)) || continued(open.get(family), event);
    const run = joined ?? [];
    if (joined === undefined) {
      runs.push(run);
      if (event.by === undefined) open.set(family, run);
    }
    run.push(event);
    if (name === 'instance.launched') booting.set(instance, run);
    if (name === 'instance.healthy') booting.delete(instance);
  }
  const position = new Map(events.map((event, index) => [event, index]));
  return runs
    .flatMap((run) => (run.length < FEWEST ? run.map((event) => [event]) : [run.reverse()]))
    .flatMap(foldOf)
    .sort((a, b) => (position.get(a.newest) ?? 0) - (position.get(b.newest) ?? 0));
};

/**
 * Closes the open runs at a boundary event. Events of the same millisecond are in no particular order, so a boundary does not
 * separate them.
 */
const closeBefore = (open: Map<string, TimelineEvent[]>, time: number): void => {
  for (const [family, run] of open) if (run.at(-1)?.time !== time) open.delete(family);
};

const continued = (run: TimelineEvent[] | undefined, event: TimelineEvent): TimelineEvent[] | undefined => {
  const last = run?.at(-1);
  if (last === undefined || event.by !== undefined) return undefined;
  return event.time - last.time <= (last.event === 'launch.failed' ? RETRY_GAP_MS : GAP_MS) ? run : undefined;
};

const foldOf = (events: readonly TimelineEvent[]): readonly FoldedEvents[] => {
  const [newest, oldest] = [events[0], events.at(-1)];
  return newest === undefined || oldest === undefined ? [] : [{ key: oldest.key, newest, events }];
};
