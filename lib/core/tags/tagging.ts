import { contentHash } from '../base/content-hash.js';
import type { Instant, SpecHash } from '../base/ids.js';
import type { Revision } from '../spec/group-spec.js';
import type { ResourceTags } from './tag-limits.js';

/**
 * A reference to one value of a group's `Tags`. The tags can take 17 KB, so the group's item stores only their hash and the spec
 * that holds them.
 */
export interface TagSet {
  /** The hash of the set's tags; see `tagSetId`. */
  readonly id: string;
  /** The revision whose spec holds the tags; absent for the empty set. */
  readonly source?: { readonly revision: number; readonly specHash: SpecHash };
  /** How EC2 has accepted these tags: on existing resources (`in-place`), or also in a launch. */
  readonly accepted?: 'in-place' | 'launch';
  /** No resource still has a key that only this set declares. */
  readonly removed?: true;
}

/** The state of a group's `Tags` (docs/internals/protocol/members.md#tags). */
export interface TaggingState {
  /** The currently declared tags, followed by earlier versions that resources may still carry or launches may need, newest first. */
  readonly sets: readonly TagSet[];
  /** When the declared set was sent to all resources. */
  readonly sentAt?: Instant;
  /**
   * Set while EC2 refuses to change the tags of existing resources. `ofAll` means that it refused for every resource that was
   * tried.
   */
  readonly refusal?: {
    readonly why: string;
    readonly since: Instant;
    readonly retryAt: Instant;
    readonly ofAll?: true;
  };
  /**
   * The tag sets with which EC2 refused a launch. `confirmed` means that a launch with other tags then succeeded, so the tags were
   * the reason.
   */
  readonly launchRefusal?: {
    readonly sets: readonly string[];
    readonly why: string;
    readonly until: Instant;
    readonly confirmed?: true;
  };
}

export const tagSetId = (tags: ResourceTags = {}): string => contentHash(tags).slice(0, 12);

export const EMPTY_TAG_SET: TagSet = { id: tagSetId() };

export const tagSetOf = ({ spec: { tags }, number, specHash }: Revision): TagSet =>
  tags === undefined ? EMPTY_TAG_SET : { id: tagSetId(tags), source: { revision: number, specHash } };

export const MAX_TAG_SETS = 10;

/** How long launches avoid a set of tags after EC2 refused a launch with it. */
const LAUNCH_REFUSAL_MS = 15 * 60_000;

interface Tagged {
  readonly tagging?: TaggingState;
  readonly createdAgain?: { readonly revision: number };
}

/** Whether the set comes from a destroyed group with the same ID. It may remain on volumes, but is never launched. */
const isInheritedTag = ({ createdAgain }: Tagged, { source }: TagSet): boolean =>
  source !== undefined && source.revision < (createdAgain?.revision ?? 0);

/** The group's tagging under a declared revision. It is the stored object if nothing changes, and absent if the group never had `Tags`. */
export const taggingStateFor = (
  group: Tagged,
  declared: Revision,
  now: Instant,
): TaggingState | undefined => {
  const { tagging } = group;
  if (tagging === undefined && declared.spec.tags === undefined) return undefined;
  const set = tagSetOf(declared);
  const [first = EMPTY_TAG_SET] = tagging?.sets ?? [];
  if (tagging !== undefined && first.id === set.id && !isInheritedTag(group, first)) {
    const { launchRefusal, ...rest } = tagging;
    return launchRefusal === undefined || now < launchRefusal.until ? tagging : rest;
  }
  // Keep an earlier acceptance of these tags only if no other set was accepted since, because that change may have been made for a
  // new tag policy.
  const lastAccepted = tagging?.sets.find(({ accepted }) => accepted !== undefined);
  const accepted = lastAccepted?.id === set.id ? lastAccepted.accepted : undefined;
  const earlier = (tagging?.sets ?? []).filter(({ id }) => id !== set.id);
  return { sets: bounded([{ ...set, ...(accepted && { accepted }) }, ...earlier]) };
};

/**
 * Returns the tag sets that a launch may use, in order: the declared one, the last that EC2 accepted, and the last that worked in a
 * launch. The list ends at the first set that has worked in a launch.
 */
const launchable = ([declared = EMPTY_TAG_SET, ...earlier]: readonly TagSet[]): readonly TagSet[] => {
  if (declared.accepted === 'launch') return [declared];
  const proved = earlier.find(({ accepted }) => accepted === 'launch') ?? EMPTY_TAG_SET;
  const sets = [declared, earlier.find(({ accepted }) => accepted !== undefined) ?? proved, proved];
  return sets.filter(({ id }, index) => sets.findIndex((other) => other.id === id) === index);
};

/**
 * Drops the tag sets that no resource carries and no launch needs. Beyond `MAX_TAG_SETS`, it also drops the oldest that launches do
 * not need.
 */
const bounded = (sets: readonly TagSet[]): readonly TagSet[] => {
  const needed = launchable(sets);
  const others = sets.filter((set) => !needed.includes(set) && !set.removed && set.source !== undefined);
  const remaining = new Set([...needed, ...others.slice(0, MAX_TAG_SETS - needed.length)]);
  return sets.filter((set) => remaining.has(set));
};

/** The sets that a launch may use, best first. A declared set that EC2 has refused in place is the last choice. */
export const tagSetsForLaunch = (group: Tagged, { sets, refusal }: TaggingState): readonly TagSet[] => {
  const [declared = EMPTY_TAG_SET, ...others] = launchable(sets.filter((set) => !isInheritedTag(group, set)));
  return refusal?.ofAll && declared.accepted === undefined ? [...others, declared] : [declared, ...others];
};

export const isTagSetRefusedAtLaunch = ({ launchRefusal }: TaggingState, { id }: TagSet): boolean =>
  launchRefusal?.sets.includes(id) === true;

const withSets = (tagging: TaggingState, change: (set: TagSet, index: number) => TagSet): TaggingState => ({
  ...tagging,
  sets: bounded(tagging.sets.map(change)),
});

/**
 * Records that a launch is about to use this tag set. Unless it is the declared set, its keys must later be removed from the new
 * resources.
 */
export const recordTagSetInUse = (tagging: TaggingState, set: TagSet): TaggingState => {
  if (set.source === undefined) return tagging;
  const known = tagging.sets.find(({ id }) => id === set.id);
  if (known !== undefined && !known.removed) return tagging;
  if (known === undefined)
    return { ...tagging, sets: bounded([...tagging.sets.slice(0, 1), set, ...tagging.sets.slice(1)]) };
  const { removed: _, ...present } = known;
  return withSets(tagging, (other) => (other === known ? present : other));
};

/** Records that EC2 has created an instance, or only a volume, with this tag set. */
export const recordTagSetAccepted = (
  tagging: TaggingState,
  id: string,
  created: 'instance' | 'volume',
): TaggingState => {
  const { launchRefusal } = tagging;
  const proved = withSets(tagging, (set) =>
    set.id === id && created === 'instance' ? { ...set, accepted: 'launch' } : set,
  );
  return launchRefusal === undefined || launchRefusal.sets.includes(id)
    ? proved
    : { ...proved, launchRefusal: { ...launchRefusal, confirmed: true } };
};

/**
 * Records that EC2 refused a launch with the tag set `id`, for a reason that may be the tags. The result's `blamed` is true while
 * another of the `usable` sets can be tried. Once all are refused, the tags are not the cause.
 */
export const recordTagSetRefused = (
  tagging: TaggingState,
  usable: readonly TagSet[],
  { id, why, now }: { readonly id: string; readonly why: string; readonly now: Instant },
): { readonly tagging: TaggingState; readonly blamed: boolean } => {
  if (!usable.some((set) => set.id === id)) return { tagging, blamed: true };
  const { launchRefusal: before, ...rest } = tagging;
  const sets = [...new Set([...(before?.sets ?? []), id])].slice(-MAX_TAG_SETS);
  if (usable.every((set) => sets.includes(set.id))) return { tagging: rest, blamed: false };
  return {
    tagging: { ...rest, launchRefusal: { why, ...before, sets, until: now + LAUNCH_REFUSAL_MS } },
    blamed: true,
  };
};

/** The result of changing tags in place. */
export interface TagUpdateResult {
  /** The change was attempted on every resource that EC2 listed. */
  readonly isSent: boolean;
  /** EC2 has put the declared set on a resource. */
  readonly isAccepted: boolean;
  /** No resource has, or can still get, a key of an earlier set. */
  readonly isClean: boolean;
  readonly refusal?: { readonly why: string; readonly ofAll?: true };
}

const FIRST_RETRY_MS = 60_000;
const MAX_TAG_RETRY_MS = 600_000;

/** Returns the group's tagging state after the tags of existing resources were updated; `undefined` if nothing is left to store. */
export const recordTagUpdateResult = (
  before: TaggingState,
  update: TagUpdateResult,
  now: Instant,
): TaggingState | undefined => {
  const { refusal: earlier, ...rest } = before;
  const since = earlier?.since ?? now;
  const retryAt = now + Math.min(MAX_TAG_RETRY_MS, Math.max(FIRST_RETRY_MS, now - since));
  const refusal = update.refusal
    ? { ...update.refusal, since, retryAt }
    : update.isSent
      ? undefined
      : earlier;
  const sentAt = before.sentAt ?? (update.isSent ? now : undefined);
  const after = withSets(
    { ...rest, ...(refusal && { refusal }), ...(sentAt === undefined ? {} : { sentAt }) },
    (set, index) => {
      if (index > 0) return update.isClean ? { ...set, removed: true } : set;
      return update.isAccepted ? { accepted: 'in-place', ...set } : set;
    },
  );
  return after.sets.some(({ source }) => source !== undefined) ? after : undefined;
};

/** EC2's refusal of the declared set, if one is on record. */
export const tagRefusalOf = ({
  sets,
  refusal,
  launchRefusal,
}: TaggingState): { readonly why: string; readonly retryAt: Instant } | undefined => {
  if (refusal !== undefined) return refusal;
  if (!launchRefusal?.confirmed || !launchRefusal.sets.includes(sets[0]?.id ?? '')) return undefined;
  const why = `new instances get the last accepted tags, because EC2 refuses to launch with the declared ones: ${launchRefusal.why}`;
  return { why, retryAt: launchRefusal.until };
};
