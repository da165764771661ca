import { effect } from '@preact/signals';
import { HEARTBEAT_MS, type Message } from '../../protocol.js';
import { parseVisible } from '../format/parse-visible.js';
import { joinStream } from './shared-stream.js';
import { link, selected, tick, world } from './store.js';
import { afterMessage, withoutGroup } from './world.js';

/** Two heartbeats missed, and a little for a slow network. */
const SILENT_MS = 2 * HEARTBEAT_MS + 2_000;

/** Follows the fleet and the open group. */
export const connect = (): void => {
  setInterval(() => {
    tick.value = Date.now();
  }, 1_000);
  effect(() => {
    const group = selected.value;
    world.value = withoutGroup(world.peek());
    return listen(group);
  });
};

const listen = (group: string | undefined): (() => void) => {
  let heardAt = Date.now();
  let leave: (() => void) | undefined;
  const join = () => {
    leave?.();
    heardAt = Date.now();
    leave = joinStream(group, (data) => {
      heardAt = Date.now();
      if (data === undefined) lose();
      else hear(parseVisible(data) as Message, group);
    });
  };
  const guard = setInterval(() => {
    if (Date.now() - heardAt < SILENT_MS) return;
    lose();
    join();
  }, 1_000);
  // A phone suspends the tabs in the background, and one of them may have the stream.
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
  if (link.peek().kind !== 'lost') link.value = { kind: 'lost', since: Date.now() };
};

const groupOf = (message: Message): string | undefined => {
  if (message.kind === 'group') return message.group.id;
  if (message.kind === 'no-group') return message.id;
  return message.kind === 'events' ? message.group : undefined;
};

const hear = (message: Message, group: string | undefined): void => {
  const { hello } = world.peek();
  // The server has restarted, perhaps with another version of the page.
  if (message.kind === 'hello' && hello !== undefined && hello.token !== message.token) location.reload();
  if (link.peek().kind !== 'live') link.value = { kind: 'live' };
  if ((groupOf(message) ?? group) !== group) return;
  tick.value = Date.now();
  world.value = afterMessage(world.peek(), message, Date.now());
};
