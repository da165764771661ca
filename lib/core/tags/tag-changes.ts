import { EC2_MAX_TAGS, isAwsTagKey, type ResourceTags } from './tag-limits.js';

/** An instance or a volume. */
export interface TaggedResource {
  readonly id: string;
  /** The resource's tags in the last read, which may be stale. */
  readonly shown: ResourceTags;
  /** This pass has created it, so `shown` is not stale. */
  readonly isCreated?: boolean;
  /** The tags that `Instance` and `Flavor` give it. */
  readonly base: ResourceTags;
}

export interface WantedTags {
  readonly declared: ResourceTags;
  /** The sets that resources may still have. */
  readonly earlier: readonly { readonly tags: ResourceTags; readonly wasAccepted: boolean }[];
  /** The declared set is new. Reads may predate the last change, so they justify no omission. */
  readonly isNew: boolean;
}

export type TagChange =
  | { readonly kind: 'set'; readonly tags: ResourceTags }
  | { readonly kind: 'remove'; readonly keys: readonly string[] };

/** One change of many resources. */
export interface TagBatch {
  readonly change: TagChange;
  readonly resources: readonly string[];
}

export interface PlannedTagChanges {
  /**
   * The calls to make. Removals come first: they free tags under EC2's limit, and a refused addition must not keep an access tag in
   * place.
   */
  readonly batches: readonly TagBatch[];
  /** The resources whose read shows other tags than they should have. */
  readonly differing: ReadonlySet<string>;
  /** The resources that have too many tags of others. They are in no batch that sets tags, because EC2 would refuse all of it. */
  readonly full: readonly string[];
}

/** The calls that give resources the declared `Tags`, and that undo the keys which have left it. */
export const planTagChanges = (
  resources: readonly TaggedResource[],
  wanted: WantedTags,
): PlannedTagChanges => {
  const batches = new Map<string, { change: TagChange; resources: string[] }>();
  const add = (id: string, change: TagChange) => {
    const key = JSON.stringify(change);
    const batch = batches.get(key) ?? { change, resources: [] };
    batch.resources.push(id);
    batches.set(key, batch);
  };
  const differing = new Set<string>();
  const full: string[] = [];
  for (const { id, shown, base, isCreated } of resources) {
    const isNew = wanted.isNew && !isCreated;
    const left = keysThatLeft(shown, { ...wanted, isNew });
    const keys = left.filter((key) => !Object.hasOwn(base, key));
    const restored = Object.entries(base).filter(([key]) => left.includes(key));
    const tags: ResourceTags = { ...Object.fromEntries(restored), ...wanted.declared };
    const lacksTag = Object.entries(tags).some(([key, value]) => shown[key] !== value);
    if (lacksTag || keys.some((key) => Object.hasOwn(shown, key))) differing.add(id);
    if (keys.length > 0) add(id, { kind: 'remove', keys });
    if (!lacksTag && !(isNew && Object.keys(tags).length > 0)) continue;
    const count = Object.keys({ ...shown, ...tags }).filter(
      (key) => !isAwsTagKey(key) && !keys.includes(key),
    );
    if (count.length > EC2_MAX_TAGS) full.push(id);
    else add(id, { kind: 'set', tags });
  }
  const ofKind = (kind: TagChange['kind']) => [...batches.values()].filter((it) => it.change.kind === kind);
  return { batches: [...ofKind('remove'), ...ofKind('set')], differing, full };
};

/**
 * Returns the keys that are no longer declared. Except at the change itself, a key counts only with the value that Holdfast wrote:
 * with another, it is somebody else's tag by now.
 */
const keysThatLeft = (shown: ResourceTags, { declared, earlier, isNew }: WantedTags): readonly string[] => {
  const keys = earlier.flatMap(({ tags, wasAccepted }) =>
    Object.keys(tags).filter((key) => (isNew && wasAccepted) || shown[key] === tags[key]),
  );
  return [...new Set(keys)].filter((key) => !Object.hasOwn(declared, key)).sort();
};
