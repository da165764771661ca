/**
 * Lists EC2's resources within a function's deadline. EC2 cuts a page before it filters, so a listing by tags can take as long as
 * the whole account (docs/internals/protocol/snapshots.md#large-accounts).
 */

import { contentHash } from '../../core/base/content-hash.js';
import type { Instant } from '../../core/base/ids.js';
import { splitIntoChunks } from '../../core/base/in-flight.js';
import { MAX_READ_LAG_MS } from '../../core/member/instance.js';
import type { Clock } from '../../ports/clock.js';
import { ListingCutError, type ListingProgress, type ListingStore } from '../../ports/listings.js';
import { attributeErrorToCall, invocationDeadline } from '../calls/sdk-failure-watch.js';
import { translateEc2Error } from './ec2-errors.js';

interface Identified {
  readonly id: string;
}

/** One Describe call with its filters. Both methods throw the SDK's errors. */
export interface Ec2Listing<Item extends Identified> {
  readonly action: string;
  /** The filters, which identify the listing's stored progress. */
  readonly subject: string;
  page(
    token: string | undefined,
  ): Promise<{ readonly items: readonly Item[]; readonly next?: string | undefined }>;
  /** Returns those of the resources that match. One unknown ID fails the call. */
  named(ids: readonly string[]): Promise<readonly Item[]>;
  /** The most IDs that `named` accepts. */
  readonly maxIds?: number;
}

export interface ListingOptions {
  /** A listing that began longer ago than this starts again. By default it is no older than any read may be. */
  readonly maxAgeMs?: number;
  /** Only callers with the same occasion continue each other's listing, so none uses pages from before its occasion. */
  readonly occasion?: string | undefined;
  /** A slow listing that has just completed on this occasion is not repeated, and only its resources are read again. */
  readonly isReusable?: boolean;
  /** Resources that may be newer than the stored progress, and are therefore read by ID. */
  readonly including?: readonly string[] | undefined;
  /** The longest time that this invocation spends on the listing. */
  readonly forMs?: number | undefined;
}

export interface Ec2Lister {
  /**
   * Returns all matches.
   * @throws {ListingCutError} at the deadline. The next call continues where this one has stopped.
   */
  all<Item extends Identified>(listing: Ec2Listing<Item>, options?: ListingOptions): Promise<readonly Item[]>;
  /** Returns all matches if EC2 lists them quickly, and otherwise the matches among the known IDs. */
  allOrKnown<Item extends Identified>(
    listing: Ec2Listing<Item>,
    known: () => Promise<readonly string[]>,
  ): Promise<readonly Item[]>;
  /** Whether a recent listing of this action was slow. */
  isSlow(action: string): boolean;
}

/** A listing is slow once it has taken this long, and several of its pages had few matches. */
const SLOW_MS = 2_000;
const SPARSE_PAGES = 2;
const FEW_MATCHES = 250;
/** How long this process remembers that an action is slow. */
const SLOW_FOR_MS = 10 * 60_000;
/** The time before the deadline at which no page begins. It covers one attempt at a page, and the write of the progress. */
const RESERVE_MS = 15_000;
/** The most IDs that fit into one item of the table. */
const MAX_STORED_IDS = 14_000;
/** EC2 Developer Guide, "Pagination in the Amazon EC2 API". */
const MAX_IDS = 1_000;

/** A listing under way. */
interface Walk<Item> {
  since: Instant;
  next: string | undefined;
  isComplete: boolean;
  sparsePages: number;
  /** The resources that this invocation has read. */
  items: Item[];
  /** The IDs that earlier invocations have found. */
  earlier: readonly string[];
}

const UNSTORED: ListingStore = { listing: async () => undefined, putListing: async () => {} };

/** Creates the lister that one function's adapters share. Without a store, a listing that was cut starts again. */
export const ec2Lister = (clock: Pick<Clock, 'now'> = Date, store: ListingStore = UNSTORED): Ec2Lister => {
  const slowUntil = new Map<string, Instant>();
  const isSlow = (action: string) => clock.now() < (slowUntil.get(action) ?? 0);
  const newWalk = <Item>(): Walk<Item> => ({
    since: clock.now(),
    next: undefined,
    isComplete: false,
    sparsePages: 0,
    items: [],
    earlier: [],
  });
  const lastPageAt = () => invocationDeadline() - RESERVE_MS;

  const readPage = async <Item extends Identified>(listing: Ec2Listing<Item>, walk: Walk<Item>) => {
    const { items, next } = await listing.page(walk.next);
    walk.items.push(...items);
    walk.next = next || undefined;
    walk.isComplete = !next;
    if (items.length < FEW_MATCHES) walk.sparsePages += 1;
  };

  /** Reads pages until the listing is complete, proves slow, or runs out of time. */
  const walkWhileQuick = async <Item extends Identified>(listing: Ec2Listing<Item>, until: Instant) => {
    const walk = newWalk<Item>();
    while (!isSlow(listing.action)) {
      await readPage(listing, walk);
      if (walk.isComplete || clock.now() >= until) break;
      if (walk.sparsePages >= SPARSE_PAGES && clock.now() - walk.since >= SLOW_MS)
        slowUntil.set(listing.action, clock.now() + SLOW_FOR_MS);
    }
    return walk;
  };

  const isUsable = (
    { since, at, next }: ListingProgress,
    { maxAgeMs = MAX_READ_LAG_MS, isReusable }: ListingOptions,
  ) =>
    clock.now() - since < maxAgeMs &&
    (next !== undefined || (isReusable === true && clock.now() - at < MAX_READ_LAG_MS));

  const all: Ec2Lister['all'] = async (listing, options = {}) => {
    const until = Math.min(lastPageAt(), clock.now() + (options.forMs ?? Number.POSITIVE_INFINITY));
    let walk = await walkWhileQuick(listing, until);
    if (walk.isComplete) return walk.items;
    const key = contentHash([listing.action, listing.subject, options.occasion ?? '']);
    const stored = await store.listing(key);
    if (stored !== undefined && isUsable(stored, options)) {
      const { since, next, ids } = stored;
      walk = { ...walk, since, next, isComplete: next === undefined, items: [], earlier: ids };
    }
    const wasComplete = walk.isComplete;
    while (!walk.isComplete && clock.now() < until) {
      try {
        await readPage(listing, walk);
      } catch (error) {
        // EC2 does not say how long a token lasts.
        if (!isInvalidToken(error) || walk.next !== stored?.next) throw error;
        walk = newWalk();
      }
    }
    const { since, next, items, earlier, isComplete } = walk;
    const ids = [...new Set([...earlier, ...items.map(({ id }) => id)])];
    if (!wasComplete && (isComplete || next !== undefined) && ids.length <= MAX_STORED_IDS)
      await store.putListing(key, { since, at: clock.now(), next, ids });
    if (!isComplete) throw attributeErrorToCall(new ListingCutError(listing.action), listing.action);
    const fresh = new Set(items.map(({ id }) => id));
    const unread = [...earlier, ...(options.including ?? [])].filter((id) => !fresh.has(id));
    return [...(await describeKnownIds(listing, unread)), ...items];
  };

  return {
    isSlow,
    all: (listing, options) => all(listing, options).catch(rethrowTranslated),
    allOrKnown: async (listing, known) => {
      const { isComplete, items } = await walkWhileQuick(listing, lastPageAt()).catch(rethrowTranslated);
      return isComplete ? items : describeKnownIds(listing, await known());
    },
  };
};

const rethrowTranslated = (error: unknown): never => {
  throw translateEc2Error(error);
};

const isInvalidToken = (error: unknown): boolean =>
  error instanceof Error && /^Invalid(?:NextToken|PaginationToken|ParameterValue)$/.test(error.name);

/** Reads resources by their IDs, and omits the unknown ones. One of those fails a call, which is then repeated without it. */
export const describeKnownIds = async <Item>(
  {
    named,
    maxIds = MAX_IDS,
  }: { named(ids: readonly string[]): Promise<readonly Item[]>; readonly maxIds?: number },
  all: readonly string[],
): Promise<readonly Item[]> => {
  const known = async (ids: readonly string[]): Promise<readonly Item[]> => {
    if (ids.length === 0) return [];
    try {
      return await named(ids);
    } catch (error) {
      if (!(error instanceof Error) || !/\.(?:NotFound|Malformed)$/.test(error.name))
        throw translateEc2Error(error);
      const unknown = new Set(error.message.split(/[^\w-]+/));
      const others = ids.filter((id) => !unknown.has(id));
      if (others.length < ids.length) return known(others);
      // The message names no ID, so the unknown ones are found by bisection.
      if (ids.length === 1) return [];
      const half = Math.ceil(ids.length / 2);
      return [...(await known(ids.slice(0, half))), ...(await known(ids.slice(half)))];
    }
  };
  const found: Item[] = [];
  for (const some of splitIntoChunks([...new Set(all)], maxIds)) found.push(...(await known(some)));
  return found;
};
