import { type BoundedCache, boundedCache } from '../core/base/bounded-cache.js';
import { NotFoundError } from '../core/base/errors.js';
import type { GroupRecord } from '../core/group/group-record.js';
import type { Revision } from '../core/spec/group-spec.js';
import type { Runtime } from './runtime.js';

/**
 * The limits of the revision cache. Sizes are those of a revision's JSON, which its objects exceed several times. A function has
 * 512 MB. A usual revision has 1 to 2 KB, and the largest more than 400 KB. A sweep of 1,000 groups makes about 1,000 lookups.
 */
const REVISION_CACHE_LIMITS = { bytes: 32_000_000, idleLookups: 20_000 };
const revisionCaches = new WeakMap<object, BoundedCache<Revision>>();

/** Loads a group's revision. Revisions are immutable, so a warm Lambda caches them. */
export const loadRevision = async (
  runtime: Pick<Runtime, 'store' | 'parser'>,
  group: Pick<GroupRecord, 'id' | 'specHash' | 'revision'>,
): Promise<Revision> => {
  const known = revisionCaches.get(runtime.store) ?? boundedCache<Revision>(REVISION_CACHE_LIMITS);
  revisionCaches.set(runtime.store, known);
  const key = [group.id, group.specHash, group.revision].join('#');
  const warm = known.get(key);
  if (warm) return warm;
  const stored = await runtime.store.spec(group.id, group.specHash);
  if (stored === undefined) {
    throw new NotFoundError(`spec "${group.specHash}" of group "${group.id}" is not in the table`);
  }
  const revision = runtime.parser.revision(stored, group.specHash, group.revision);
  known.offer(key, revision, JSON.stringify(revision).length);
  return revision;
};
