export interface BoundedCache<Value> {
  get(key: string): Value | undefined;
  /** Caches the value only if it fits, or if evicting idle entries makes it fit. */
  offer(key: string, value: Value, bytes: number): void;
}

export interface CacheLimits {
  readonly bytes: number;
  /** An entry is idle after this many lookups of other keys. It must exceed the lookups of one cycle. */
  readonly idleLookups: number;
}

/**
 * A cache for a reader that visits its keys in a cycle. A full cache keeps the entries that are in use, and refuses new ones.
 * Evicting the least recently used entry would drop each entry just before its next turn, and never hit.
 */
export const boundedCache = <Value>(limits: CacheLimits): BoundedCache<Value> => {
  /** The least recently used entry comes first. */
  const entries = new Map<string, { readonly value: Value; readonly bytes: number; usedAt: number }>();
  let [usedBytes, lookups] = [0, 0];
  return {
    get: (key) => {
      lookups += 1;
      const entry = entries.get(key);
      if (entry === undefined) return undefined;
      entry.usedAt = lookups;
      entries.delete(key);
      entries.set(key, entry);
      return entry.value;
    },
    offer: (key, value, bytes) => {
      if (entries.has(key)) return;
      for (const [oldest, entry] of entries) {
        if (usedBytes + bytes <= limits.bytes || lookups - entry.usedAt < limits.idleLookups) break;
        entries.delete(oldest);
        usedBytes -= entry.bytes;
      }
      if (usedBytes + bytes > limits.bytes) return;
      entries.set(key, { value, bytes, usedAt: lookups });
      usedBytes += bytes;
    },
  };
};

/**
 * Calls `compute` once for each key, and keeps every result, so use it only within one invocation. A promise is shared while it is
 * pending. The key is the argument itself, unless `keyOf` derives one.
 */
export const memoizedByKey = <Argument, Value extends object>(
  compute: (argument: Argument) => Value,
  keyOf: (argument: Argument) => unknown = (argument) => argument,
): ((argument: Argument) => Value) => {
  const known = new Map<unknown, Value>();
  return (argument) => {
    const key = keyOf(argument);
    const value = known.get(key) ?? compute(argument);
    known.set(key, value);
    return value;
  };
};
