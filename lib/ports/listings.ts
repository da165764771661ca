import { UnansweredError } from '../core/base/errors.js';
import type { Instant } from '../core/base/ids.js';

/** How far a listing of EC2's resources has come, so that a later invocation can continue it. */
export interface ListingProgress {
  /** When the first page was read. */
  readonly since: Instant;
  /** When the latest page was read. */
  readonly at: Instant;
  /** EC2's token for the next page; absent once the listing is complete. */
  readonly next?: string | undefined;
  /** The resources that were found so far. */
  readonly ids: readonly string[];
}

/** Stores the progress of slow listings for a few hours. Writes are unconditional, because any writer's progress is valid. */
export interface ListingStore {
  listing(key: string): Promise<ListingProgress | undefined>;
  putListing(key: string, progress: ListingProgress): Promise<void>;
}

/** The function's deadline has ended a listing. Nothing may be concluded from it, and the next attempt continues it. */
export class ListingCutError extends UnansweredError {
  constructor(action: string) {
    super(
      `${action} has not listed the whole account in time; the next attempt continues where it has stopped`,
    );
  }
}
