import type { StoredInstance } from './instance-item.js';

/** Instances by key, in launch order. Insertion is fast, because new instances nearly always come last. */
export interface InstanceIndexSortedByLaunch {
  of(key: string): readonly StoredInstance[];
  /** Adds an instance under a key, unless it is already there. */
  put(key: string, item: StoredInstance): void;
  drop(key: string, item: StoredInstance): void;
}

export function createInstanceIndexByLaunch(): InstanceIndexSortedByLaunch {
  const lists = new Map<string, StoredInstance[]>();
  return {
    of: (key) => lists.get(key) ?? [],
    put: (key, item) => {
      const list = lists.get(key);
      if (list === undefined) {
        lists.set(key, [item]);
        return;
      }
      const place = indexOfFirstLaunchedAfter(list, item.facts.sequence);
      if (list[place - 1] !== item) list.splice(place, 0, item);
    },
    drop: (key, item) => {
      const list = lists.get(key);
      const place = list === undefined ? 0 : indexOfFirstLaunchedAfter(list, item.facts.sequence) - 1;
      if (list?.[place] === item) list.splice(place, 1);
      if (list?.length === 0) lists.delete(key);
    },
  };
}

/** The index of the first instance that was launched after `sequence`. */
export const indexOfFirstLaunchedAfter = (list: readonly StoredInstance[], sequence: number): number => {
  let [low, high] = [0, list.length];
  if ((list[high - 1]?.facts.sequence ?? -1) <= sequence) return high;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((list[middle]?.facts.sequence ?? 0) <= sequence) low = middle + 1;
    else high = middle;
  }
  return low;
};
