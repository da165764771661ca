import type { Instant } from '../../../core/base/ids.js';
import { freezeInForce } from '../../../core/group/freeze.js';
import { FAR_FUTURE, type GroupRecord } from '../../../core/group/group-record.js';
import { isLiveMember, MAX_READ_LAG_MS } from '../../../core/member/instance.js';
import { PARTIAL_LAUNCH_TOKEN_TTL_MS } from '../../../core/order.js';
import type { Problem } from '../../../core/problem/problem.js';
import { type PlannedTagChanges, planTagChanges } from '../../../core/tags/tag-changes.js';
import { EC2_MAX_TAGS } from '../../../core/tags/tag-limits.js';
import {
  EMPTY_TAG_SET,
  recordTagUpdateResult,
  type TaggingState,
  type TagUpdateResult,
  taggingStateFor,
  tagRefusalOf,
} from '../../../core/tags/tagging.js';
import { truncatedListText } from '../../../core/text/first-of.js';
import { plural } from '../../../core/text/plural.js';
import { loadTagsOfTagSet } from '../../tag-sets.js';
import { requireNoNewUserCommand } from '../follow-commands.js';
import { type PassState, publishPassEvent } from '../pass-state.js';
import { saveTaggingState } from './launch-tags.js';
import { sendTagBatches, type TagBatchResult } from './send-batches.js';
import { collectResourcesToTag } from './tagged-resources.js';

/** The delay before tags are checked again after EC2 did not answer a call, or omitted a member from a listing. */
const TAG_RETRY_MS = 30_000;

/**
 * Gives the members and their volumes the declared `Tags` (docs/internals/protocol/members.md#tags).
 * @throws {ConflictError} when a user's command came in between.
 */
export const updateMemberTags = async (state: PassState): Promise<void> => {
  const { runtime, group, revision } = state;
  const now = runtime.clock.now();
  state.tagsDueAt = undefined;
  const tagging = isTaggingActive(state, now) ? taggingStateFor(group, revision, now) : undefined;
  if (tagging === undefined) return;
  await saveTaggingState(state, tagging, true);
  if (now < (tagging.refusal?.retryAt ?? 0)) return;
  const sets = tagging.sets.slice(1).filter(({ removed, source }) => !removed && source !== undefined);
  const earlier = await Promise.all(
    sets.map(async (set) => ({
      tags: await loadTagsOfTagSet(runtime, group.id, set),
      wasAccepted: set.accepted !== undefined,
    })),
  );
  const { resources, missed } = await collectResourcesToTag(state, earlier.length > 0);
  const isNew = tagging.sentAt === undefined;
  const changes = planTagChanges(resources, { declared: revision.spec.tags ?? {}, earlier, isNew });
  if (changes.batches.length > 0) await requireNoNewUserCommand(state);
  const sent = await sendTagBatches(state, changes.batches);
  const isDone = !sent.isCutOff && !sent.isPartial && sent.refused.size + changes.full.length === 0;
  // If the keys to remove were chosen from EC2's listing, the update counts as complete only once that listing must reflect the
  // change.
  const isCertain =
    tagging.sentAt === undefined
      ? earlier.every(({ wasAccepted }) => wasAccepted)
      : now >= tagging.sentAt + MAX_READ_LAG_MS;
  const update: TagUpdateResult = {
    isSent: !sent.isCutOff,
    isAccepted: sent.hasSet || (revision.spec.tags === undefined && isDone),
    isClean: isDone && isCertain && missed.length === 0 && !expectsEarlierTags(state.group, tagging, now),
    refusal: refusalOf(changes, sent),
  };
  if (sent.changed.size > 0 && (isNew || tagging.refusal !== undefined))
    await publishPassEvent(state, 'group.tagged', `updated the tags of ${resourcesText([...sent.changed])}`);
  await saveTaggingState(state, recordTagUpdateResult(tagging, update, now), false);
  const awaitsRead = state.records.some((it) => missed.includes(it.id) && !it.untagged && !it.unlisted);
  if (sent.isCutOff || sent.isPartial || awaitsRead) state.tagsDueAt = runtime.clock.now() + TAG_RETRY_MS;
  else if (!update.isClean && (isNew || !isCertain) && (earlier.length > 0 || !isDone))
    state.tagsDueAt = (tagging.sentAt ?? now) + MAX_READ_LAG_MS;
};

/**
 * Whether this reconcile pass may update tags. It may not if the group has a newer revision than the pass has loaded; the next
 * observation handles that.
 */
const isTaggingActive = ({ group, revision }: PassState, now: Instant): boolean =>
  group.watch === 'watched' &&
  group.specHash === revision.specHash &&
  revision.pins.capabilities === undefined &&
  freezeInForce(group, now) === undefined;

/**
 * Whether a resource with an earlier version of `Tags` can still appear: from a pending launch or volume request, an instance that
 * EC2 lists late, or a detached one that returns.
 */
const expectsEarlierTags = (group: GroupRecord, { sets: [declared] }: TaggingState, now: Instant): boolean =>
  [...group.orders.filter((order) => order.kind === 'launch'), ...(group.volumeOrders ?? [])].some(
    ({ tags = EMPTY_TAG_SET.id }) => tags !== declared?.id,
  ) ||
  group.adopting.length > 0 ||
  group.closedTokens.some(({ at }) => now - at < PARTIAL_LAUNCH_TOKEN_TTL_MS) ||
  (group.aside ?? []).some(({ left }) => left);

/** Returns EC2's refusal to change tags. A refusal is no problem for a resource that has the right tags anyway. */
const refusalOf = (
  { differing, full }: PlannedTagChanges,
  { refused, refusedAll, hasSet }: TagBatchResult,
): TagUpdateResult['refusal'] => {
  const failed = [...new Set([...refused.keys(), ...full])].filter((id) => differing.has(id));
  const [first] = failed;
  if (first === undefined) return undefined;
  const reason = refused.get(first) ?? `a resource can have at most ${EC2_MAX_TAGS} tags`;
  return {
    why: `EC2 refuses to change the tags of ${truncatedListText(failed, 3)}: ${reason}`,
    ...(refusedAll && !hasSet && { ofAll: true }),
  };
};

const resourcesText = (ids: readonly string[]): string => {
  const volumes = ids.filter((id) => id.startsWith('vol-')).length;
  return `${plural(ids.length - volumes, 'instance')}${volumes === 0 ? '' : ` and ${plural(volumes, 'volume')}`}`;
};

/** Returns when a pass has to check the tags again. */
export const nextTagUpdateTime = (state: PassState, now: Instant): Instant => {
  const { refusal, launchRefusal } = (isTaggingActive(state, now) && state.group.tagging) || {};
  const due = Math.min(
    ...[state.tagsDueAt, refusal?.retryAt, launchRefusal?.until].map((at) => at ?? FAR_FUTURE),
  );
  return due > now ? due : now + TAG_RETRY_MS;
};

/** Describes the tag update that a freeze blocks, if there is one. */
export const tagUpdateBlockedByFreeze = (
  { group, revision, records }: PassState,
  now: Instant,
): readonly string[] => {
  if (group.watch !== 'watched' || freezeInForce(group, now) === undefined) return [];
  const tagging = taggingStateFor(group, revision, now);
  const ids = [...records.filter(isLiveMember), ...(group.volumes ?? [])].map(({ id }) => id);
  return tagging === undefined || tagging.sentAt !== undefined || ids.length === 0
    ? []
    : [`update the tags of ${resourcesText(ids)}`];
};

export const tagsRefusedProblem = ({ group, revision }: PassState, now: Instant): Problem | undefined => {
  const tagging = taggingStateFor(group, revision, now);
  const refusal = tagging && tagRefusalOf(tagging);
  return (
    refusal && {
      name: 'tags refused',
      why: refusal.why,
      cause: { kind: 'tags-refused', calls: 'ec2:CreateTags ec2:DeleteTags', retryAt: refusal.retryAt },
    }
  );
};
