/** Decides how each pet serves a user's request for a snapshot, and when a pet without an instance gets one by itself. */

import type { Instant } from '../base/ids.js';
import { type InstanceRecord, isLiveMember } from '../member/instance.js';
import type { Revision } from '../spec/group-spec.js';
import { canSnapshot, type SnapshotSetRequest } from './snapshot-schedule.js';
import type { VolumeRecord } from './volume.js';

/** The latest set that was taken of a pet's volumes while the pet had no instance. Each volume needs a call of its own. */
export interface DetachedSet {
  readonly slot: string;
  readonly name: string;
  /** When the calls were last attempted. It is written before them. */
  readonly triedAt: Instant;
  /** The time of the user's request; absent if Holdfast took the set by itself. */
  readonly request?: Instant | undefined;
  /** The snapshots that EC2 has accepted. */
  readonly ids: readonly string[];
  /** Every volume has its snapshot. */
  readonly isTaken?: true | undefined;
  /** Why EC2 has refused a call. */
  readonly failure?: string | undefined;
}

/** What is on record about one pet. */
export interface PetSnapshotFacts {
  /** Its members, including the terminated ones. */
  readonly members: readonly InstanceRecord[];
  /** Its declared volumes. */
  readonly volumes: readonly VolumeRecord[];
  readonly detached?: DetachedSet | undefined;
}

export interface GroupSnapshotFacts {
  readonly members: readonly InstanceRecord[];
  readonly group: { readonly volumes?: readonly VolumeRecord[] };
  readonly revision: Pick<Revision, 'volumes'>;
  readonly sets: readonly DetachedSet[];
}

export const petSnapshotFacts = (
  slot: string | undefined,
  { members, group, revision, sets }: GroupSnapshotFacts,
): PetSnapshotFacts => ({
  members: members.filter(({ logicalId }) => logicalId === slot),
  volumes: (group.volumes ?? []).filter(
    (it) => it.slot === slot && revision.volumes?.some(({ name }) => name === it.name),
  ),
  detached: sets.find((it) => it.slot === slot),
});

/** How a request stands for one pet. `taken` has no IDs if a later request has replaced them on the record. */
export type SnapshotRequestProgress =
  | { readonly kind: 'open' }
  | { readonly kind: 'taken'; readonly ids?: readonly string[] | undefined }
  | { readonly kind: 'failed'; readonly reason: string };

/**
 * Returns how a request stands for one pet. A pet's volumes outlive its instance, so its request stays open until they are detached,
 * or a successor has them.
 */
export const snapshotRequestProgress = (
  { at }: Pick<SnapshotSetRequest, 'at'>,
  { members, volumes, detached }: PetSnapshotFacts,
): SnapshotRequestProgress => {
  const handled = members.flatMap(({ snapshots }) => snapshots?.manual ?? []);
  const own = handled.find((it) => it.at === at);
  if (own?.failure !== undefined) return { kind: 'failed', reason: own.failure };
  if (own !== undefined) return { kind: 'taken', ids: own.ids };
  const live = members.filter(isLiveMember);
  if (detached?.request === at) {
    if (detached.failure !== undefined) return { kind: 'failed', reason: detached.failure };
    if (detached.isTaken) return { kind: 'taken', ids: detached.ids };
    // The remaining volumes would no longer be consistent with those that have a snapshot.
    if (live.length > 0 && detached.ids.length > 0)
      return { kind: 'failed', reason: 'its new instance started before each volume had a snapshot' };
  }
  if (handled.some((it) => it.at > at) || (detached?.request ?? 0) > at) return { kind: 'taken' };
  if (live.length > 0 && !live.some(canSnapshot))
    return { kind: 'failed', reason: 'its instance has lost the tags of its group' };
  if (live.some(({ launchedAt }) => launchedAt <= at) || volumes.some((it) => it.at <= at || !it.blank))
    return { kind: 'open' };
  return { kind: 'failed', reason: 'it had neither an instance nor a volume' };
};

/** How long a pet must be without an instance before its volumes get a set. An ordinary replacement takes less. */
const DETACHED_FOR_MS = 2 * 60_000;

/** Returns since when a pet's volumes have held data without an instance; `undefined` if that is not so. */
export const detachedSince = ({ members, volumes }: PetSnapshotFacts): Instant | undefined =>
  volumes.every(({ blank }) => blank) || members.some(({ goneAt }) => goneAt === undefined)
    ? undefined
    : Math.max(...members.map(({ goneAt = 0 }) => goneAt), ...volumes.map(({ at }) => at));

/** Returns when a pet without an instance gets its one set; `undefined` if it needs none, or has it. */
export const detachedSetDueAt = (facts: PetSnapshotFacts): Instant | undefined => {
  const since = detachedSince(facts);
  const { isTaken, triedAt = 0 } = facts.detached ?? {};
  return since === undefined || (isTaken && triedAt >= since) ? undefined : since + DETACHED_FOR_MS;
};
