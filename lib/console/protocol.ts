import type {
  AttentionItem,
  FaultsView,
  GroupDetail,
  GroupSummary,
  TimelineEvent,
  VolumeRowView,
} from './protocol-views.js';

export * from './protocol-actions.js';
export * from './protocol-views.js';

/**
 * The JSON protocol between the console's server and its page. Times are Unix milliseconds on the control plane's clock, which the
 * local cloud can pause or speed up.
 *
 * The page receives one `StreamMessage` per server-sent event at `CONSOLE_STREAM_PATH`, with a `group=ID` for each open group. A
 * browser's tabs share one stream, and opening a group opens another. Every stream starts with the full state, so reconnecting is
 * enough to catch up.
 *
 * The page POSTs a `ConsoleAction` to `CONSOLE_ACTION_PATH`, as `application/json` with the header `TOKEN_HEADER`, and gets an
 * `ActionResponse`.
 */
export const CONSOLE_STREAM_PATH = '/console/stream';
export const CONSOLE_ACTION_PATH = '/console/act';
export const HEARTBEAT_MS = 15_000;
/** The request header that carries the `token` of the last `hello` message. */
export const TOKEN_HEADER = 'x-holdfast-token';

export type StreamMessage =
  | HelloMessage
  | { readonly kind: 'clock'; readonly clock: ClockView }
  /** Sent every `HEARTBEAT_MS`, so that a page notices a dead connection. */
  | { readonly kind: 'heartbeat' }
  /** The groups that are new or changed, and the ids of those that were removed. The first message lists all. */
  | {
      readonly kind: 'groups';
      readonly changed: readonly GroupSummary[];
      readonly gone: readonly string[];
      /** The list is complete, so the page drops every group that is not in `changed`. */
      readonly all: boolean;
    }
  /** The items that `holdfast status` shows, sent whenever they change. */
  | { readonly kind: 'attention'; readonly items: readonly AttentionItem[] }
  /** An open group, whenever it changes. */
  | { readonly kind: 'group'; readonly group: GroupDetail }
  /** The group that the page has opened does not exist. */
  | ({ readonly kind: 'no-group' } & AbsentGroup)
  /** New events of an open group, oldest first. With `reset`, they replace the events that were sent before. */
  | {
      readonly kind: 'events';
      readonly group: string;
      readonly events: readonly TimelineEvent[];
      readonly reset: boolean;
    }
  /** Local cloud only: the active faults, whenever they change. */
  | { readonly kind: 'faults'; readonly faults: FaultsView }
  /** The control plane did not respond, so the page's data may be stale. If `message` is absent, the control plane responds again. */
  | { readonly kind: 'trouble'; readonly message?: string };

/** A group that does not exist, with the volumes that its destroy has left. */
export interface AbsentGroup {
  readonly id: string;
  readonly message: string;
  readonly volumes?: readonly VolumeRowView[] | undefined;
}

/** The first message of every stream. */
export interface HelloMessage {
  readonly kind: 'hello';
  /** Identifies this process. A new token means that the server was restarted, so the page reloads. */
  readonly token: string;
  readonly version: string;
  /** Whether the control plane runs in the local cloud or on AWS. The fault panel is shown only for `local`. */
  readonly where: 'local' | 'aws';
  /** Name of the stack; `local` for the local cloud. */
  readonly stack: string;
  /** With several stacks, the prefixes of their groups' names: `prod-eu` for `prod-eu/web`. */
  readonly stacks?: readonly string[];
  /** For example `local cloud at http://127.0.0.1:4580`, `stack prod on AWS in eu-west-1`. */
  readonly target: string;
  /** Set for a read-only console, which refuses changes with this reason. */
  readonly readOnly?: string;
}

export interface ClockView {
  readonly now: number;
  /** The clock's speed: 1 is real time, and 0 is stopped. Until the next message, the time is `now + speed × real time since`. */
  readonly speed: number;
}
