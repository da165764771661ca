import { HoldfastError, InvalidInputError } from '../../core/base/errors.js';
import type { GroupId, SpecHash } from '../../core/base/ids.js';
import { chunks, mapInFlight } from '../../core/base/in-flight.js';
import type { GroupEvent } from '../../core/group/group-event.js';
import type { StoredSpec } from '../../core/spec/group-spec.js';
import { firstOf } from '../../core/text/first-of.js';
import type { OpenCommit } from '../../ports/group-store.js';
import type { Wake } from '../../ports/outbox.js';
import type { Committed } from '../api-types.js';
import { publishEvents } from '../publish-events.js';
import type { Runtime } from '../runtime.js';
import { WRITES_AT_ONCE } from './open-commit.js';
import type { Proposal } from './propose-commit.js';

/** The number of groups whose events are published in one batch. */
const EVENT_BATCH_SIZE = 100;

type Outcome = Committed | { readonly id: GroupId; readonly error: HoldfastError };

/**
 * Writes every group of a commit concurrently. If one is refused because it changed meanwhile, the others are still written, and
 * the error says how many. `open` is the commit's record: it is kept when `finishCommit` must retry some groups.
 */
export const writeAll = async (
  runtime: Runtime,
  proposals: readonly Proposal[],
  write: (runtime: Runtime, proposal: Proposal) => Promise<Committed>,
  open?: OpenCommit,
): Promise<readonly Committed[]> => {
  const [only] = proposals;
  if (only !== undefined && proposals.length === 1) return [await write(runtime, only)];
  const outcomes: Outcome[] = [];
  const outbox = batchingOutbox(runtime, open);
  for (const some of chunks(proposals, EVENT_BATCH_SIZE)) {
    outcomes.push(
      ...(await mapInFlight(WRITES_AT_ONCE, some, async (proposal): Promise<Outcome> => {
        try {
          return await write(outbox.runtime, proposal);
        } catch (error) {
          if (!(error instanceof HoldfastError)) throw error;
          return { id: proposal.parsed.spec.id, error };
        }
      })),
    );
    await outbox.flushEvents();
  }
  await outbox.wake();
  const done = outcomes.flatMap((outcome) => ('error' in outcome ? [] : [outcome]));
  const failure = done.length < outcomes.length ? partlyDone(done.length, outcomes, open) : undefined;
  if (open !== undefined && !(failure && isUnfinished(failure))) {
    await runtime.store.putOpenCommit(open.id, undefined);
  }
  if (failure) throw failure;
  return done;
};

/** Whether a write failed for a transient reason, rather than being refused. */
export const isUnfinished = ({ name }: HoldfastError): boolean =>
  name === 'Throttled' || name === 'Unanswered';

/**
 * Buffers events and wakes to send them in batches. Wakes go last, so that no pass slows the commit. Each group's write has
 * already marked it as due, so the sweep finds it if a crash loses the wake.
 */
const batchingOutbox = (runtime: Runtime, open: OpenCommit | undefined) => {
  const stored = new Set<string>(open?.groups.map(({ specHash }) => specHash));
  let events: readonly GroupEvent[] = [];
  const wakes: Wake[] = [];
  let fleet: ReturnType<Runtime['store']['fleet']> | undefined;
  return {
    runtime: {
      ...runtime,
      store: {
        ...runtime.store,
        // A group is read again after a conflict, which a freeze of the fleet may have caused.
        read: (id: GroupId) => {
          fleet = undefined;
          return runtime.store.read(id);
        },
        fleet: () => {
          fleet ??= runtime.store.fleet();
          return fleet;
        },
        putSpec: async (hash: SpecHash, spec: StoredSpec) => {
          if (!stored.has(hash)) await runtime.store.putSpec(hash, spec);
        },
        putEvents: async (some: readonly GroupEvent[]) => {
          events = [...events, ...some];
        },
      },
      bus: { publish: async () => [] },
      wakes: { ...runtime.wakes, send: async (wake: Wake) => void wakes.push(wake) },
    },
    flushEvents: async () => {
      const batch = events;
      events = [];
      await publishEvents(runtime, batch);
    },
    wake: () => runtime.wakes.sendAll(wakes),
  };
};

const partlyDone = (
  done: number,
  outcomes: readonly Outcome[],
  open: OpenCommit | undefined,
): HoldfastError => {
  const failed = outcomes.flatMap((outcome) => ('error' in outcome ? [outcome] : []));
  const progress = `${done} of ${outcomes.length} groups are committed`;
  const refused = failed.some(({ error }) => error instanceof InvalidInputError);
  const later = failed.find(({ error }) => isUnfinished(error));
  if (refused && later === undefined) {
    const issues = failed.flatMap(({ id, error }) =>
      error instanceof InvalidInputError ? error.issues : [{ path: `groups.${id}`, message: error.message }],
    );
    return new InvalidInputError([{ path: '', message: progress }, ...issues]);
  }
  const names = failed.map(({ id, error }) => `"${id}" (${error.message})`);
  const follows = later && open ? '; those that were only delayed will be committed automatically' : '';
  const { name } = (later ?? failed[0])?.error ?? { name: 'Conflict' };
  return new HoldfastError(name, `${progress}; not ${firstOf(names, MAX_LISTED)}${follows}`);
};

const MAX_LISTED = 10;
