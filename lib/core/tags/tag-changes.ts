import { EC2_MAX_TAGS, isAwsTagKey, type ResourceTags } from './tag-limits.js';

/** An instance or a volume. */
export interface TaggedResource {
  readonly id: string;
  /** The resource's tags in the last read, which may be stale. */
  readonly shown: ResourceTags;
  /** The current reconcile pass created the resource, so its tags in `shown` cannot be stale. */
  readonly isCreated?: boolean;
  /** The tags that the config's `Instance` and `Flavor` sections give the resource. */
  readonly base: ResourceTags;
}

export interface WantedTags {
  readonly declared: ResourceTags;
  /** Earlier values of the group's `Tags` that resources may still carry. */
  readonly earlier: readonly { readonly tags: ResourceTags; readonly wasAccepted: boolean }[];
  /**
   * The declared tags have just changed. EC2's reads may then be stale, so tags are written even where a read suggests that this is
   * not needed.
   */
  readonly isNew: boolean;
}

export type TagChange =
  | { readonly kind: 'set'; readonly tags: ResourceTags }
  | { readonly kind: 'remove'; readonly keys: readonly string[] };

/** One tag change, and the resources to apply it to. */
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
  /**
   * The resources that would exceed EC2's tag limit because of tags that others have set. They are left out of calls that set tags,
   * because EC2 would refuse the whole call.
   */
  readonly full: readonly string[];
}

/** Plans the calls that give resources the declared `Tags`, and that remove or restore the keys which are no longer declared. */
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
 * Returns the tag keys that are no longer declared. Except right after the change, a key counts only if it still has the value that
 * Holdfast wrote. With another value, someone else has set it since.
 */
const keysThatLeft = (shown: ResourceTags, { declared, earlier, isNew }: WantedTags): readonly string[] => {
  const keys = earlier.flatMap(({ tags, wasAccepted }) =>
    Object.keys(tags).filter((key) => (isNew && wasAccepted) || shown[key] === tags[key]),
  );
  return [...new Set(keys)].filter((key) => !Object.hasOwn(declared, key)).sort();
};
