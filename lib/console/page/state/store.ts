import { computed, signal } from '@preact/signals';
import { groupStatusBadge, sortGroupsByAttention } from '../format/group-status.js';
import { fleetHeadlineOf } from '../format/headline.js';
import { matchingGroups } from '../format/matching-groups.js';
import { type PageRoute, routeFromHash } from './place.js';
import { controlPlaneTimeAt, EMPTY_RECEIVED_STATE, type ReceivedState } from './world.js';

/** The state of the event stream. `lost`: it broke at `since` (page time), and is reconnecting. */
export type StreamConnection =
  | { readonly kind: 'connecting' }
  | { readonly kind: 'live' }
  | { readonly kind: 'lost'; readonly since: number };

export const receivedState = signal<ReceivedState>(EMPTY_RECEIVED_STATE);
export const streamConnection = signal<StreamConnection>({ kind: 'connecting' });
export const currentRoute = signal<PageRoute>(routeFromHash(location.hash));

/** The browser's time, which is updated each second. */
export const pageTime = signal(Date.now());
/** The control plane's time. */
export const controlPlaneTime = computed(() => controlPlaneTimeAt(receivedState.value, pageTime.value));

export const serverHello = computed(() => receivedState.value.hello);
export const isLocalCloud = computed(() => serverHello.value?.where === 'local');
/** The reason why the console is read-only, if it is. */
export const readOnlyReason = computed(() => serverHello.value?.readOnly);
/** The stack of a group, if the console shows several. */
export const stackOfGroup = (group: string): string | undefined =>
  serverHello.value?.stacks?.find((label) => group.startsWith(`${label}/`));
export const groupSummaries = computed(() => receivedState.value.groups);
export const attentionItems = computed(() => receivedState.value.attention ?? []);
export const sortedGroups = computed(() =>
  sortGroupsByAttention([...(groupSummaries.value?.values() ?? [])]),
);
/** The most groups of a small fleet. A larger one is shown as rows and tiles, with a filter. */
export const MAX_SMALL_FLEET_GROUPS = 12;
/** The text of the group filter, which applies only to a large fleet. */
export const groupFilter = signal(new URLSearchParams(location.search).get('filter') ?? '');
export const shownGroups = computed(() =>
  sortedGroups.value.length > MAX_SMALL_FLEET_GROUPS
    ? matchingGroups(sortedGroups.value, groupFilter.value)
    : sortedGroups.value,
);
export const selectedGroupId = computed(() => currentRoute.value.group);
/** The open group, once it has been received. */
export const selectedGroupDetail = computed(() => {
  const { detail: told } = receivedState.value;
  return told?.id === selectedGroupId.value ? told : undefined;
});
/** The title of the browser's tab: the state of the open group, or of the fleet, unless that may be stale. */
export const pageTitle = computed(() => {
  if (isDataStale.value)
    return `${streamConnection.value.kind === 'lost' ? 'Not connected' : 'No response'} · Holdfast`;
  const of = selectedGroupId.value;
  const group = of === undefined ? undefined : (selectedGroupDetail.value ?? groupSummaries.value?.get(of));
  if (group !== undefined) return `${group.id}: ${groupStatusBadge(group).word} · Holdfast`;
  if (of !== undefined || groupSummaries.value === undefined) return 'Holdfast';
  return `${fleetHeadlineOf([...groupSummaries.value.values()]).title} · Holdfast`;
});
export const selectedGroupEvents = computed(() =>
  receivedState.value.eventsOf === selectedGroupId.value ? receivedState.value.events : [],
);
export const activeFaults = computed(() => receivedState.value.faults);
/** The reason why the data may be stale. */
export const staleReason = computed(() =>
  streamConnection.value.kind === 'lost'
    ? 'Not connected'
    : receivedState.value.trouble === undefined
      ? undefined
      : `${isPartial.value ? 'A' : 'The'} control plane is not responding (${receivedState.value.trouble})`,
);

/** Whether only some stacks do not respond. Their groups are marked, and the others are live. */
const isPartial = computed(() => {
  const told = [...(groupSummaries.value?.values() ?? [])].map(({ unobserved }) => unobserved === true);
  return serverHello.value?.stacks !== undefined && new Set(told).size === 2;
});
/** Whether all data may be stale. */
export const isDataStale = computed(
  () =>
    streamConnection.value.kind === 'lost' || (receivedState.value.trouble !== undefined && !isPartial.value),
);

/** The instance whose panel is open, by the cell's key. */
export const selectedCellKey = signal<string | undefined>(undefined);
/** The text of the event filter. Only events that contain it are shown. */
export const eventFilter = signal('');
/** The selected tab of the side panel. */
export const sideTab = signal<'events' | 'revisions' | 'spec'>('events');
export const isFaultPanelShown = signal(false);
