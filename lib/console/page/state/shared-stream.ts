import { CONSOLE_STREAM_PATH } from '../../protocol.js';

/**
 * The name of the lock and the channel of the shared event stream. A browser opens at most six connections to a server, so all tabs
 * share one stream. The tab that holds this lock reads it and passes it on. Each tab also holds a lock that names its group, and
 * the browser releases the locks of a tab that is closed.
 */
const STREAM = 'holdfast stream';
const GROUP = 'holdfast group ';

/** The delay before reconnecting after the server refused. The browser retries other failures by itself. */
const AGAIN_MS = 3_000;

/** How often the reading tab looks for groups that are no longer open. */
const TIDY_MS = 15_000;

/** An event of the stream that was opened at `openedAt`; without `data`, the stream has broken. */
interface Relayed {
  readonly openedAt: number;
  readonly data?: string;
}

const openGroups = async (): Promise<string> => {
  const { held = [] } = await navigator.locks.query();
  const groups = held.flatMap(({ name }) => (name?.startsWith(GROUP) ? name.slice(GROUP.length) : []));
  return String(new URLSearchParams([...new Set(groups)].sort().map((id) => ['group', id])));
};

const aborted = (signal: AbortSignal): Promise<unknown> =>
  signal.aborted ? Promise.resolve() : new Promise((resolve) => signal.addEventListener('abort', resolve));

/** Reads the stream for the groups of all tabs, until the signal. */
const read = async (signal: AbortSignal, relay: (event: Relayed) => void): Promise<void> => {
  let source: EventSource | undefined;
  let again: ReturnType<typeof setTimeout> | undefined;
  let query = await openGroups();
  const open = () => {
    source?.close();
    if (signal.aborted) return;
    const openedAt = Date.now();
    source = new EventSource(`${CONSOLE_STREAM_PATH}?${query}`);
    source.onmessage = ({ data }) => relay({ openedAt, data: String(data) });
    source.onerror = () => {
      relay({ openedAt });
      if (source?.readyState === EventSource.CLOSED) again = setTimeout(open, AGAIN_MS);
    };
  };
  const tidy = setInterval(async () => {
    const before = query;
    query = await openGroups();
    if (query !== before) open();
  }, TIDY_MS);
  open();
  await aborted(signal);
  clearInterval(tidy);
  clearTimeout(again);
  source?.close();
};

/**
 * Makes this tab take over the event stream that all tabs share, so that the stream restarts with the full state and includes this
 * tab's group. `hear` gets the data of each event, or `undefined` when the stream breaks.
 * @returns a function that leaves the stream.
 */
export const joinSharedStream = (group: string | undefined, hear: (data?: string) => void): (() => void) => {
  const left = new AbortController();
  const tabs = new BroadcastChannel(STREAM);
  let newest = Date.now();
  // Events of an older stream are ignored, because a suspended tab may still relay them after another tab has taken over.
  const receive = ({ openedAt, data }: Relayed) => {
    if (openedAt < newest) return;
    newest = openedAt;
    hear(data);
  };
  tabs.onmessage = ({ data }) => receive(data);
  const relay = (event: Relayed) => {
    tabs.postMessage(event);
    hear(event.data);
  };
  const takeTurns = async () => {
    for (let steal = true; !left.signal.aborted; steal = false) {
      const turn = new AbortController();
      const end = () => turn.abort();
      left.signal.addEventListener('abort', end, { signal: turn.signal });
      // The request is rejected when another tab steals the lock.
      await navigator.locks
        .request(STREAM, steal ? { steal } : { signal: left.signal }, () => read(turn.signal, relay))
        .catch(end);
    }
  };
  if (group === undefined) void takeTurns();
  else void navigator.locks.request(`${GROUP}${group}`, { mode: 'shared' }, takeTurns);
  return () => {
    left.abort();
    tabs.close();
  };
};
