import { HoldfastError, InvalidInputError } from '../../core/base/errors.js';
import type { GroupId, SpecHash } from '../../core/base/ids.js';
import { mapConcurrently, splitIntoChunks } from '../../core/base/in-flight.js';
import type { GroupEvent } from '../../core/group/group-event.js';
import type { StoredSpec } from '../../core/spec/group-spec.js';
import { truncatedListText } from '../../core/text/first-of.js';
import type { UnfinishedGroupsCommit } from '../../ports/group-store.js';
import type { WakeRequest } from '../../ports/outbox.js';
import type { GroupCommitResult } from '../api-types.js';
import { publishEvents } from '../publish-events.js';
import type { Runtime } from '../runtime.js';
import { COMMIT_WRITES_AT_ONCE } from './open-commit.js';
import type { CommitProposal } from './propose-commit.js';

/** The number of groups whose events are published in one batch. */
const EVENT_BATCH_SIZE = 100;

type GroupWriteOutcome = GroupCommitResult | { readonly id: GroupId; readonly error: HoldfastError };

/**
 * Writes all groups of a commit concurrently. If one is refused because it changed meanwhile, the others are still written, and the
 * error says how many. The stored record of the unfinished commit (`open`) is deleted afterwards, unless `finishInterruptedCommit`
 * must retry some groups.
 */
export const writeAllGroupsOfCommit = async (
  runtime: Runtime,
  proposals: readonly CommitProposal[],
  write: (runtime: Runtime, proposal: CommitProposal) => Promise<GroupCommitResult>,
  open?: UnfinishedGroupsCommit,
): Promise<readonly GroupCommitResult[]> => {
  const [only] = proposals;
  if (only !== undefined && proposals.length === 1) return [await write(runtime, only)];
  const outcomes: GroupWriteOutcome[] = [];
  const outbox = batchingOutbox(runtime, open);
  for (const some of splitIntoChunks(proposals, EVENT_BATCH_SIZE)) {
    outcomes.push(
      ...(await mapConcurrently(COMMIT_WRITES_AT_ONCE, some, async (proposal): Promise<GroupWriteOutcome> => {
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
  const failure = done.length < outcomes.length ? partialCommitError(done.length, outcomes, open) : undefined;
  if (open !== undefined && !(failure && isTransientWriteError(failure))) {
    await runtime.store.putOpenCommit(open.id, undefined);
  }
  if (failure) throw failure;
  return done;
};

/** Whether a write failed for a transient reason, rather than being refused. */
export const isTransientWriteError = ({ name }: HoldfastError): boolean =>
  name === 'Throttled' || name === 'Unanswered';

/**
 * Buffers a commit's events and reconcile requests, to send them in batches. The requests are sent last, so that no reconcile pass
 * slows the commit. If a crash loses them, the periodic sweep still finds each group, because its write has marked it as due.
 */
const batchingOutbox = (runtime: Runtime, open: UnfinishedGroupsCommit | undefined) => {
  const stored = new Set<string>(open?.groups.map(({ specHash }) => specHash));
  let events: readonly GroupEvent[] = [];
  const wakes: WakeRequest[] = [];
  let fleet: ReturnType<Runtime['store']['fleet']> | undefined;
  return {
    runtime: {
      ...runtime,
      store: {
        ...runtime.store,
        // Reading a group again, as happens after a write conflict, drops the cached fleet record, because a new fleet freeze may
        // have caused the conflict.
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
      wakes: { ...runtime.wakes, send: async (wake: WakeRequest) => void wakes.push(wake) },
    },
    flushEvents: async () => {
      const batch = events;
      events = [];
      await publishEvents(runtime, batch);
    },
    wake: () => runtime.wakes.sendAll(wakes),
  };
};

const partialCommitError = (
  done: number,
  outcomes: readonly GroupWriteOutcome[],
  open: UnfinishedGroupsCommit | undefined,
): HoldfastError => {
  const failed = outcomes.flatMap((outcome) => ('error' in outcome ? [outcome] : []));
  const progress = `${done} of ${outcomes.length} groups are committed`;
  const refused = failed.some(({ error }) => error instanceof InvalidInputError);
  const later = failed.find(({ error }) => isTransientWriteError(error));
  if (refused && later === undefined) {
    const issues = failed.flatMap(({ id, error }) =>
      error instanceof InvalidInputError ? error.issues : [{ path: `groups.${id}`, message: error.message }],
    );
    return new InvalidInputError([{ path: '', message: progress }, ...issues]);
  }
  const names = failed.map(({ id, error }) => `"${id}" (${error.message})`);
  const follows = later && open ? '; those that were only delayed will be committed automatically' : '';
  const { name } = (later ?? failed[0])?.error ?? { name: 'Conflict' };
  return new HoldfastError(name, `${progress}; not ${truncatedListText(names, MAX_LISTED)}${follows}`);
};

const MAX_LISTED = 10;
