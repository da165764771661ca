import { splitIntoChunks } from '../../../core/base/in-flight.js';
import type { TagBatch, TagChange } from '../../../core/tags/tag-changes.js';
import type { TagOutcome } from '../../../ports/instance-provider.js';
import { hasTimeBeforeDeadline, type PassState } from '../pass-state.js';

/**
 * The number of resources in one call: half the limit. AWS recommends smaller batches than the limit (EC2 API Reference,
 * CreateTags).
 */
const TAGGED_RESOURCES_PER_CALL = 500;
const CALL_MS = 15_000;
/** The maximum number of calls that one reconcile pass spends on finding the resources that make a batch of tag changes fail. */
const SEARCH_CALLS = 30;
/** If EC2 refuses a tag change for this many single resources in a row, the change itself is taken to be refused. */
const MAX_SINGLE_TAG_PROBES = 2;

export interface TagBatchResult {
  /** The resources that EC2 has changed. */
  readonly changed: Set<string>;
  /** The resources that EC2 has refused to change, with its reason. */
  readonly refused: Map<string, string>;
  /** EC2 has accepted a change that sets tags. */
  hasSet: boolean;
  /** EC2 has refused a change for every resource that was tried. */
  refusedAll: boolean;
  /** Some resources were neither changed nor refused. */
  isPartial: boolean;
  /** EC2 throttles or does not answer, or the pass has no time left. */
  isCutOff: boolean;
}

/**
 * Sends tag changes to EC2 in batches. One bad resource fails its whole call, so a failed batch is split to find it, with a limited
 * number of calls.
 */
export const sendTagBatches = async (
  state: PassState,
  batches: readonly TagBatch[],
): Promise<TagBatchResult> => {
  const { instances, random } = state.runtime;
  const sent: TagBatchResult = {
    changed: new Set(),
    refused: new Map(),
    hasSet: false,
    refusedAll: false,
    isPartial: false,
    isCutOff: false,
  };
  let searches = SEARCH_CALLS;

  const call = async (ids: readonly string[], change: TagChange): Promise<TagOutcome> => {
    const canCall = !sent.isCutOff && hasTimeBeforeDeadline(state, CALL_MS);
    const outcome = canCall ? await instances.changeTags(ids, change) : NO_TIME;
    const [only = '', other] = ids;
    if (outcome.kind === 'done') {
      for (const id of ids) sent.changed.add(id);
      sent.hasSet ||= change.kind === 'set';
    } else if (outcome.kind === 'later') sent.isCutOff = true;
    else if (other === undefined && outcome.kind === 'refused') sent.refused.set(only, outcome.reason);
    else if (other === undefined) sent.isPartial = true;
    return outcome;
  };

  const bisect = async (ids: readonly string[], change: TagChange): Promise<void> => {
    if (ids.length === 0) return;
    searches -= 1;
    if (searches < 0) sent.isPartial = true;
    else if (hasFailed(await call(ids, change)) && ids.length > 1)
      for (const half of splitIntoChunks(ids, Math.ceil(ids.length / 2))) await bisect(half, change);
  };

  /**
   * Searches a failed batch for the resources that EC2 refuses.
   * @returns EC2's reason if it refuses the change itself.
   */
  const search = async (ids: readonly string[], change: TagChange): Promise<string | undefined> => {
    // The search starts at a random position, so that the same bad resources do not block the others in every reconcile pass.
    const start = Math.floor(random.fraction() * ids.length);
    const rest = [...ids.slice(start), ...ids.slice(0, start)];
    for (let refusals = 1; rest.length > 0; refusals += 1) {
      const outcome = await call(rest.splice(0, 1), change);
      if (outcome.kind !== 'refused') break;
      if (refusals === MAX_SINGLE_TAG_PROBES) return outcome.reason;
    }
    await bisect(rest, change);
    return undefined;
  };

  for (const { change, resources } of batches) {
    const parts = splitIntoChunks(resources, TAGGED_RESOURCES_PER_CALL);
    for (const [index, ids] of parts.entries()) {
      const outcome = await call(ids, change);
      if (!hasFailed(outcome)) continue;
      const ofOne = outcome.kind === 'refused' ? outcome.reason : undefined;
      const reason = ids.length > 1 ? await search(ids, change) : ofOne;
      if (reason === undefined) continue;
      sent.refusedAll = true;
      for (const id of index === 0 ? resources : ids) sent.refused.set(id, reason);
      if (index === 0) break;
    }
  }
  return sent;
};

const NO_TIME: TagOutcome = { kind: 'later', reason: 'the pass has no time left' };

const hasFailed = ({ kind }: TagOutcome): boolean => kind === 'refused' || kind === 'not-found';
