import { effect } from '@preact/signals';
import { HEARTBEAT_MS, type StreamMessage } from '../../protocol.js';
import { parseJsonEscapingBidi } from '../format/parse-visible.js';
import { joinSharedStream } from './shared-stream.js';
import { pageTime, receivedState, selectedGroupId, streamConnection } from './store.js';
import { applyServerMessage, clearOpenGroupData } from './world.js';

/** The silence after which the connection counts as lost: two missed heartbeats, and a margin for a slow network. */
const SILENT_MS = 2 * HEARTBEAT_MS + 2_000;

/** Opens the event stream from the console's server, which keeps the fleet and the open group up to date. */
export const connectToServer = (): void => {
  setInterval(() => {
    pageTime.value = Date.now();
  }, 1_000);
  effect(() => {
    const group = selectedGroupId.value;
    receivedState.value = clearOpenGroupData(receivedState.peek());
    return listen(group);
  });
};

const listen = (group: string | undefined): (() => void) => {
  let heardAt = Date.now();
  let leave: (() => void) | undefined;
  const join = () => {
    leave?.();
    heardAt = Date.now();
    leave = joinSharedStream(group, (data) => {
      heardAt = Date.now();
      if (data === undefined) lose();
      else hear(parseJsonEscapingBidi(data) as StreamMessage, group);
    });
  };
  const guard = setInterval(() => {
    if (Date.now() - heardAt < SILENT_MS) return;
    lose();
    join();
  }, 1_000);
  // Runs when this tab becomes visible. A phone suspends background tabs, and a suspended one may hold the event stream that all
  // tabs share.
  const onShown = () => {
    if (!document.hidden) join();
  };
  document.addEventListener('visibilitychange', onShown);
  join();
  return () => {
    clearInterval(guard);
    document.removeEventListener('visibilitychange', onShown);
    leave?.();
  };
};

const lose = (): void => {
  if (streamConnection.peek().kind !== 'lost') streamConnection.value = { kind: 'lost', since: Date.now() };
};

const groupOf = (message: StreamMessage): string | undefined => {
  if (message.kind === 'group') return message.group.id;
  if (message.kind === 'no-group') return message.id;
  return message.kind === 'events' ? message.group : undefined;
};

const hear = (message: StreamMessage, group: string | undefined): void => {
  const { hello } = receivedState.peek();
  // The server has restarted, perhaps with another version of the page.
  if (message.kind === 'hello' && hello !== undefined && hello.token !== message.token) location.reload();
  if (streamConnection.peek().kind !== 'live') streamConnection.value = { kind: 'live' };
  if ((groupOf(message) ?? group) !== group) return;
  pageTime.value = Date.now();
  receivedState.value = applyServerMessage(receivedState.peek(), message, Date.now());
};
