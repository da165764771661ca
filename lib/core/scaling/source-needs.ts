import { lowerBoundOfLoad } from './follow-load.js';
import { loadSourceText, type RecentLoad, type TrackedLoad } from './load-source.js';
import { roundUpInstances } from './whole-instances.js';

/** The capacity that one source needs. */
export interface LoadSourceNeed {
  /** The name of the load, in words. */
  readonly source: string;
  /** How much of the load one instance takes. */
  readonly perInstance: number;
  /** The recent load, and the instances that it needs; absent when the source was unreadable. */
  readonly load?: number;
  readonly needs?: number;
}

/** The capacity that each source needs, ignoring the size limits. */
export const loadSourceNeeds = (
  track: readonly TrackedLoad[],
  totals: readonly RecentLoad[],
): readonly LoadSourceNeed[] =>
  track.map((source, index) => {
    const total = totals[index];
    const about = { source: loadSourceText(source), perInstance: source.perInstance };
    if (total === undefined || (typeof total === 'object' && total.isUnread)) return about;
    const load = lowerBoundOfLoad(total);
    return { ...about, load, needs: roundUpInstances(load / source.perInstance) };
  });
