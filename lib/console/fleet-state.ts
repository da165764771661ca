import type { GroupView } from '../app/api-types.js';
import type {
  AbsentGroup,
  AttentionItem,
  ClockView,
  FaultsView,
  GroupDetail,
  GroupSummary,
  StreamMessage,
  TimelineEvent,
} from './protocol.js';

/** The data of a group whose page is open, or whose cluster is down. */
export interface OpenGroupState {
  readonly detail?: GroupDetail;
  /** The state and the counts from which `detail` was made. They replace the older ones of the group's line in the list. */
  readonly latest?: Pick<GroupView, 'State' | 'Counts'>;
  /** Set instead of `detail` if the group does not exist. */
  readonly absent?: AbsentGroup;
  /** The group's events, oldest first. */
  readonly events: readonly TimelineEvent[];
}

/** An immutable snapshot of the fleet. */
export interface FleetState {
  readonly clock: ClockView;
  /** The groups by ID; absent until the control plane has first answered. */
  readonly groups?: ReadonlyMap<string, GroupSummary>;
  readonly attention?: readonly AttentionItem[];
  readonly lookedAt: ReadonlyMap<string, OpenGroupState>;
  readonly faults?: FaultsView;
  readonly trouble?: string;
}

/** Tracks what one listener has received, so that it is sent only changes. */
export interface ChangeTracker {
  readonly messages: (state: FleetState) => readonly StreamMessage[];
}

/** Creates the tracker for one listener, which follows the fleet and the open groups. */
export const createChangeTracker = (...open: readonly string[]): ChangeTracker => {
  const texts = new Map<string, string>();
  let groups: ReadonlyMap<string, string> | undefined;
  const events = new Map<string, ReadonlySet<string>>();

  /** Returns the message in a list, or an empty list if it equals the last message that was sent under this name. */
  const once = (name: string, message: StreamMessage): readonly StreamMessage[] => {
    const text = JSON.stringify(message);
    if (texts.get(name) === text) return [];
    texts.set(name, text);
    return [message];
  };

  const clock = ({ clock: { now, speed } }: FleetState): readonly StreamMessage[] => {
    if (texts.get('speed') === String(speed)) return [];
    texts.set('speed', String(speed));
    return [{ kind: 'clock', clock: { now, speed } }];
  };

  const list = (state: FleetState): readonly StreamMessage[] => {
    if (state.groups === undefined) return [];
    const before = groups;
    const now = new Map([...state.groups].map(([id, summary]) => [id, JSON.stringify(summary)]));
    groups = now;
    const changed = [...state.groups.values()].filter(({ id }) => before?.get(id) !== now.get(id));
    const gone = before === undefined ? [] : [...before.keys()].filter((id) => !now.has(id));
    if (before !== undefined && changed.length === 0 && gone.length === 0) return [];
    return [{ kind: 'groups', changed, gone, all: before === undefined }];
  };

  const detail = (state: FleetState, group: string): readonly StreamMessage[] => {
    const seen = state.lookedAt.get(group);
    if (seen === undefined) return [];
    if (seen.absent !== undefined) return once(`group ${group}`, { kind: 'no-group', ...seen.absent });
    if (seen.detail === undefined) return [];
    return [
      ...once(`group ${group}`, { kind: 'group', group: seen.detail }),
      ...timeline(group, seen.events),
    ];
  };

  const timeline = (id: string, all: readonly TimelineEvent[]): readonly StreamMessage[] => {
    const before = events.get(id);
    events.set(id, new Set(all.map(({ key }) => key)));
    if (before === undefined) return [{ kind: 'events', group: id, events: all, reset: true }];
    const news = all.filter(({ key }) => !before.has(key));
    if (news.length === 0) return [];
    const lastTold = [...before].reduce((last, key) => (key > last ? key : last), '');
    const isLater = news.every(({ key }) => key > lastTold);
    return [{ kind: 'events', group: id, events: isLater ? news : all, reset: !isLater }];
  };

  return {
    messages: (state) => [
      ...clock(state),
      ...(state.attention === undefined
        ? []
        : once('attention', { kind: 'attention', items: state.attention })),
      ...list(state),
      ...open.flatMap((group) => detail(state, group)),
      ...(state.faults === undefined ? [] : once('faults', { kind: 'faults', faults: state.faults })),
      ...trouble(state),
    ],
  };

  function trouble(state: FleetState): readonly StreamMessage[] {
    if (state.trouble === undefined && !texts.has('trouble')) return [];
    return once('trouble', {
      kind: 'trouble',
      ...(state.trouble === undefined ? {} : { message: state.trouble }),
    });
  }
};
