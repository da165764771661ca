import type { Instant } from '../../../core/base/ids.js';
import { freezeInForce } from '../../../core/group/freeze.js';
import { FAR_AWAY, type GroupRecord } from '../../../core/group/group-record.js';
import { isPresent, OLDEST_READ_MS } from '../../../core/member/instance.js';
import { TOKEN_KEPT_MS } from '../../../core/order.js';
import type { Problem } from '../../../core/problem/problem.js';
import { type TagChanges, tagChanges } from '../../../core/tags/tag-changes.js';
import { EC2_MAX_TAGS } from '../../../core/tags/tag-limits.js';
import {
  afterUpdate,
  NO_TAGS,
  type Tagging,
  taggingFor,
  tagRefusalOf,
  type Update,
} from '../../../core/tags/tagging.js';
import { firstOf } from '../../../core/text/first-of.js';
import { plural } from '../../../core/text/plural.js';
import { loadTags } from '../../tag-sets.js';
import { readCommands } from '../follow-commands.js';
import { type PassState, publishEvent } from '../pass-state.js';
import { saveTagging } from './launch-tags.js';
import { type Sent, sendBatches } from './send-batches.js';
import { taggedResources } from './tagged-resources.js';

/** The delay after a call that EC2 did not answer, or a read that missed a member. */
const AGAIN_MS = 30_000;

/**
 * Gives the members and their volumes the declared `Tags` (docs/internals/protocol/members.md#tags).
 * @throws {ConflictError} when a user's command came in between.
 */
export const updateTags = async (state: PassState): Promise<void> => {
  const { runtime, group, revision } = state;
  const now = runtime.clock.now();
  state.tagsDueAt = undefined;
  const tagging = isTaggingActive(state, now) ? taggingFor(group, revision, now) : undefined;
  if (tagging === undefined) return;
  await saveTagging(state, tagging, true);
  if (now < (tagging.refusal?.retryAt ?? 0)) return;
  const sets = tagging.sets.slice(1).filter(({ removed, source }) => !removed && source !== undefined);
  const earlier = await Promise.all(
    sets.map(async (set) => ({
      tags: await loadTags(runtime, group.id, set),
      wasAccepted: set.accepted !== undefined,
    })),
  );
  const { resources, missed } = await taggedResources(state, earlier.length > 0);
  const isNew = tagging.sentAt === undefined;
  const changes = tagChanges(resources, { declared: revision.spec.tags ?? {}, earlier, isNew });
  if (changes.batches.length > 0) await readCommands(state);
  const sent = await sendBatches(state, changes.batches);
  const isDone = !sent.isCutOff && !sent.isPartial && sent.refused.size + changes.full.length === 0;
  // Where a read decided which keys to remove, it must be newer than the change.
  const isCertain =
    tagging.sentAt === undefined
      ? earlier.every(({ wasAccepted }) => wasAccepted)
      : now >= tagging.sentAt + OLDEST_READ_MS;
  const update: Update = {
    isSent: !sent.isCutOff,
    isAccepted: sent.hasSet || (revision.spec.tags === undefined && isDone),
    isClean: isDone && isCertain && missed.length === 0 && !expectsEarlierTags(state.group, tagging, now),
    refusal: refusalOf(changes, sent),
  };
  if (sent.changed.size > 0 && (isNew || tagging.refusal !== undefined))
    await publishEvent(state, 'group.tagged', `updated the tags of ${resourcesText([...sent.changed])}`);
  await saveTagging(state, afterUpdate(tagging, update, now), false);
  const awaitsRead = state.records.some((it) => missed.includes(it.id) && !it.untagged && !it.unlisted);
  if (sent.isCutOff || sent.isPartial || awaitsRead) state.tagsDueAt = runtime.clock.now() + AGAIN_MS;
  else if (!update.isClean && (isNew || !isCertain) && (earlier.length > 0 || !isDone))
    state.tagsDueAt = (tagging.sentAt ?? now) + OLDEST_READ_MS;
};

/** A revision that the pass has not loaded yet is left to its next observation. */
const isTaggingActive = ({ group, revision }: PassState, now: Instant): boolean =>
  group.watch === 'watched' &&
  group.specHash === revision.specHash &&
  revision.pins.capabilities === undefined &&
  freezeInForce(group, now) === undefined;

/** An open order, an instance that appears late, or a detached one that is taken back can still bring the keys of an earlier set. */
const expectsEarlierTags = (group: GroupRecord, { sets: [declared] }: Tagging, now: Instant): boolean =>
  [...group.orders.filter((order) => order.kind === 'launch'), ...(group.volumeOrders ?? [])].some(
    ({ tags = NO_TAGS.id }) => tags !== declared?.id,
  ) ||
  group.adopting.length > 0 ||
  group.closedTokens.some(({ at }) => now - at < TOKEN_KEPT_MS) ||
  (group.aside ?? []).some(({ left }) => left);

/** A refusal is no problem for a resource that has the right tags anyway. */
const refusalOf = (
  { differing, full }: TagChanges,
  { refused, refusedAll, hasSet }: Sent,
): Update['refusal'] => {
  const failed = [...new Set([...refused.keys(), ...full])].filter((id) => differing.has(id));
  const [first] = failed;
  if (first === undefined) return undefined;
  const reason = refused.get(first) ?? `a resource can have at most ${EC2_MAX_TAGS} tags`;
  return {
    why: `EC2 refuses to change the tags of ${firstOf(failed, 3)}: ${reason}`,
    ...(refusedAll && !hasSet && { ofAll: true }),
  };
};

const resourcesText = (ids: readonly string[]): string => {
  const volumes = ids.filter((id) => id.startsWith('vol-')).length;
  return `${plural(ids.length - volumes, 'instance')}${volumes === 0 ? '' : ` and ${plural(volumes, 'volume')}`}`;
};

/** When a pass has to look at the tags again. */
export const tagsLookAt = (state: PassState, now: Instant): Instant => {
  const { refusal, launchRefusal } = (isTaggingActive(state, now) && state.group.tagging) || {};
  const due = Math.min(
    ...[state.tagsDueAt, refusal?.retryAt, launchRefusal?.until].map((at) => at ?? FAR_AWAY),
  );
  return due > now ? due : now + AGAIN_MS;
};

/** The update that a freeze holds back, as text. */
export const heldTags = ({ group, revision, records }: PassState, now: Instant): readonly string[] => {
  if (group.watch !== 'watched' || freezeInForce(group, now) === undefined) return [];
  const tagging = taggingFor(group, revision, now);
  const ids = [...records.filter(isPresent), ...(group.volumes ?? [])].map(({ id }) => id);
  return tagging === undefined || tagging.sentAt !== undefined || ids.length === 0
    ? []
    : [`update the tags of ${resourcesText(ids)}`];
};

export const tagsProblem = ({ group, revision }: PassState, now: Instant): Problem | undefined => {
  const tagging = taggingFor(group, revision, now);
  const refusal = tagging && tagRefusalOf(tagging);
  return (
    refusal && {
      name: 'tags refused',
      why: refusal.why,
      cause: { kind: 'tags-refused', calls: 'ec2:CreateTags ec2:DeleteTags', retryAt: refusal.retryAt },
    }
  );
};
