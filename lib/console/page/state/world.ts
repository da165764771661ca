import type {
  AbsentGroup,
  AttentionItem,
  ClockView,
  FaultsView,
  GroupDetail,
  GroupSummary,
  HelloMessage,
  InstanceCell,
  StreamMessage,
  TimelineEvent,
} from '../../protocol.js';

/** Everything that the server has sent. It is immutable; each message creates the next value. */
export interface ReceivedState {
  readonly hello?: HelloMessage;
  /** The control plane's clock, with the browser's time at which it was received. */
  readonly clock?: ClockView & { readonly toldAt: number };
  /** The groups by ID; `undefined` until the first list has arrived. */
  readonly groups?: ReadonlyMap<string, GroupSummary>;
  readonly attention?: readonly AttentionItem[];
  readonly detail?: GroupDetail;
  /** The group that was asked for and is not known, and why. */
  readonly unknown?: AbsentGroup;
  /** The events of the group `eventsOf`, oldest first. */
  readonly events: readonly TimelineEvent[];
  readonly eventsOf?: string;
  readonly faults?: FaultsView;
  /** The error, while the control plane does not respond. */
  readonly trouble?: string;
}

export const EMPTY_RECEIVED_STATE: ReceivedState = { events: [] };

/** The most events that the page holds, so that its memory does not grow while it stays open for days. */
const MAX_LOADED_EVENTS = 5_000;

/** Returns the state after one message, which arrived at `toldAt` on the browser's clock. It is pure. */
export const applyServerMessage = (
  world: ReceivedState,
  message: StreamMessage,
  toldAt: number,
): ReceivedState => {
  switch (message.kind) {
    case 'hello': {
      // The stored error is cleared, because a new stream reports it again if it still applies.
      const { trouble: _, ...rest } = world;
      return { ...rest, hello: message };
    }
    case 'clock':
      return { ...world, clock: { ...message.clock, toldAt } };
    case 'groups':
      return { ...world, groups: afterGroups(world, message) };
    case 'attention':
      return { ...world, attention: message.items };
    case 'group': {
      const { unknown: _, ...rest } = world;
      return { ...rest, detail: withKnownCells(message.group, world.detail) };
    }
    case 'no-group': {
      const { detail: _, ...rest } = world;
      return { ...rest, unknown: message };
    }
    case 'events':
      return { ...world, eventsOf: message.group, events: afterEvents(world, message) };
    case 'heartbeat':
      return world;
    case 'faults':
      return { ...world, faults: message.faults };
    case 'trouble': {
      const { trouble: _, ...rest } = world;
      return message.message === undefined ? rest : { ...rest, trouble: message.message };
    }
  }
};

const afterGroups = (
  world: ReceivedState,
  { changed, gone, all }: Extract<StreamMessage, { kind: 'groups' }>,
): ReadonlyMap<string, GroupSummary> => {
  const groups = new Map(all ? [] : world.groups);
  for (const id of gone) groups.delete(id);
  for (const group of changed) groups.set(group.id, group);
  return groups;
};

/**
 * Returns the open group's events after a message from the server. A message with `reset` replaces the events of the period that it
 * covers. Older events are kept, unless that would leave a gap.
 */
const afterEvents = (
  { events, eventsOf }: ReceivedState,
  { group, events: told, reset }: Extract<StreamMessage, { kind: 'events' }>,
): readonly TimelineEvent[] => {
  const known = eventsOf === group ? events : [];
  const from = told[0]?.key ?? '';
  const meets = known.some(({ key }) => key === from);
  const old = !reset ? known : meets ? known.filter(({ key }) => key < from) : [];
  return joined(old, told).slice(-MAX_LOADED_EVENTS);
};

/** Prepends older events of the open group. */
export const prependOlderEvents = (
  world: ReceivedState,
  group: string,
  older: readonly TimelineEvent[],
): ReceivedState => (world.eventsOf === group ? { ...world, events: joined(older, world.events) } : world);

/** Concatenates two lists, without duplicates. */
const joined = (old: readonly TimelineEvent[], young: readonly TimelineEvent[]): readonly TimelineEvent[] => {
  const known = new Set(old.map(({ key }) => key));
  return [...old, ...young.filter(({ key }) => !known.has(key))];
};

/** Reuses the objects of cells that did not change, so that only changed cells are drawn again. */
const withKnownCells = (group: GroupDetail, before: GroupDetail | undefined): GroupDetail => {
  if (before?.id !== group.id) return group;
  const known = new Map(before.cells.map((cell) => [cell.instance, cell]));
  return {
    ...group,
    cells: group.cells.map((cell) => {
      const old = cell.instance === undefined ? undefined : known.get(cell.instance);
      return old !== undefined && isSame(old, cell) ? old : cell;
    }),
  };
};

const isSame = (a: InstanceCell, b: InstanceCell): boolean => {
  const keys = Object.keys(a) as (keyof InstanceCell)[];
  return keys.length === Object.keys(b).length && keys.every((key) => a[key] === b[key]);
};

/** Drops the open group's data, when another group is opened. */
export const clearOpenGroupData = (world: ReceivedState): ReceivedState => {
  const { detail: _, unknown: __, eventsOf: ___, ...rest } = world;
  return { ...rest, events: [] };
};

/** The control plane's time, when the page's own is `pageNow`. */
export const controlPlaneTimeAt = ({ clock }: ReceivedState, pageNow: number): number =>
  clock === undefined ? pageNow : clock.now + clock.speed * (pageNow - clock.toldAt);
