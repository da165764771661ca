import type { ClassifiedMember } from '../../member/classify.js';

/**
 * Sorts members in the order in which a scale-in removes them: by `SCALE_IN_RANKS`, then the fullest zone, then the newest, then by
 * ID. Within a rank, members in `first` come first, and members recently back from standby or a stop come last, because the
 * instance that covered for them is the surplus. Of the members in service, `early.replaced` come first and then `early.spares`
 * (extra instances that are no longer needed). With `keepsBooting`, spares also precede booting members, whose removal could cause
 * another launch.
 */
export const sortForScaleIn = (
  candidates: readonly ClassifiedMember[],
  first: ReadonlySet<ClassifiedMember> = new Set(),
  early?: Readonly<
    Record<'replaced' | 'spares', ReadonlySet<ClassifiedMember | undefined>> & { keepsBooting?: boolean }
  >,
): readonly ClassifiedMember[] => {
  const perZone = new Map<string, number>();
  for (const entry of candidates) perZone.set(zone(entry), (perZone.get(zone(entry)) ?? 0) + 1);
  const spare = early?.keepsBooting ? 'early spare' : 'spare';
  const classes = new Map<number, ClassifiedMember[]>();
  for (const entry of candidates) {
    const latest = early?.replaced.has(entry) ? 'replaced' : early?.spares.has(entry) ? spare : 'current';
    const rank = Math.min(SCALE_IN_RANKS.indexOf(latest), SCALE_IN_RANKS.indexOf(rankOf(entry)));
    const turn = 3 * rank + (first.has(entry) ? 0 : entry.isBack ? 2 : 1);
    const entries = classes.get(turn);
    if (entries) entries.push(entry);
    else classes.set(turn, [entry]);
  }
  return [...classes]
    .sort(([a], [b]) => a - b)
    .reduce<ClassifiedMember[]>(
      (ordered, [, entries]) => ordered.concat(fromFullestZone(entries, perZone)),
      [],
    );
};

/** The classes of members in the order of their removal. "Other" is another config than the declared one. */
const SCALE_IN_RANKS = [
  'ending',
  'other unhealthy',
  'unhealthy',
  'early spare',
  'other idle',
  'booting',
  'replaced',
  'spare',
  'other',
  'unknown',
  'current',
] as const;

const rankOf = (entry: ClassifiedMember): (typeof SCALE_IN_RANKS)[number] => {
  const { bucket } = entry;
  const isOther = entry.outdated || entry.adoptedAsIs;
  if (entry.reportedEnding) return 'ending';
  if (bucket === 'unhealthy') return isOther ? 'other unhealthy' : 'unhealthy';
  if (isOther) return bucket === 'unknown' || bucket === 'booting' ? 'other idle' : 'other';
  if (bucket === 'booting' && !isBootingForRollout(entry)) return 'booting';
  return bucket === 'unknown' ? 'unknown' : 'current';
};

/**
 * Whether the member is a rollout's new instance that is still booting. It is not counted as surplus, so removing it would not
 * spare a healthy member from a scale-in.
 */
export const isBootingForRollout = ({ isSuccessor, bucket, outdated }: ClassifiedMember): boolean =>
  isSuccessor === true && bucket === 'booting' && !outdated;

/** Repeatedly takes the newest member of the fullest zone. `perZone` counts the members left in each zone. */
const fromFullestZone = (
  entries: readonly ClassifiedMember[],
  perZone: Map<string, number>,
): ClassifiedMember[] => {
  const queues = new Map<string, ClassifiedMember[]>();
  for (const entry of [...entries].sort(oldestFirst)) {
    const queue = queues.get(zone(entry));
    if (queue) queue.push(entry);
    else queues.set(zone(entry), [entry]);
  }
  const ordered: ClassifiedMember[] = [];
  while (ordered.length < entries.length) {
    const next = fullest(queues, perZone)?.pop();
    if (next === undefined) break;
    perZone.set(zone(next), (perZone.get(zone(next)) ?? 0) - 1);
    ordered.push(next);
  }
  return ordered;
};

const fullest = (
  queues: ReadonlyMap<string, ClassifiedMember[]>,
  perZone: ReadonlyMap<string, number>,
): ClassifiedMember[] | undefined => {
  let best:
    | { readonly queue: ClassifiedMember[]; readonly last: ClassifiedMember; readonly count: number }
    | undefined;
  for (const [name, queue] of queues) {
    const last = queue.at(-1);
    if (last === undefined) continue;
    const count = perZone.get(name) ?? 0;
    const before =
      best !== undefined &&
      (count < best.count || (count === best.count && oldestFirst(last, best.last) < 0));
    if (!before) best = { queue, last, count };
  }
  return best?.queue;
};

const oldestFirst = (a: ClassifiedMember, b: ClassifiedMember): number =>
  a.member.launchedAt - b.member.launchedAt || (a.member.id < b.member.id ? 1 : -1);

const zone = (entry: ClassifiedMember): string => entry.member.zone ?? '';
