/** Records how restores have ended, and decides when a held one fails (docs/internals/protocol/snapshots.md#outcomes). */

import type { Instant, LogicalId, VolumeId } from '../base/ids.js';
import { type InstanceRecord, isLiveMember } from '../member/instance.js';
import type { LedgerOrder } from '../order.js';
import type { PetRestore } from './pet-restore.js';

/** A restore that has ended. It is stored outside `restores`, because the previous release runs every entry of that list. */
export interface RestoreOutcome {
  readonly slot: LogicalId;
  /** The ID of the command's request; absent if the previous release has stored the restore. */
  readonly request?: string;
  /** When the restore was requested. */
  readonly at: Instant;
  /** The snapshots and volumes that the user has chosen. */
  readonly from: readonly string[];
  /** With a restore from snapshots: when the oldest of them was taken. */
  readonly dataAt?: Instant;
  readonly state: 'done' | 'failed' | 'cancelled' | 'superseded';
  readonly endedAt: Instant;
  /** Why the restore has failed. */
  readonly why?: string;
  /** After `done`: the volumes that the pet had before. They have its writes until `endedAt`. */
  readonly replaced?: readonly VolumeId[];
}

interface Restores {
  readonly restores?: readonly PetRestore[] | undefined;
  readonly restoreOutcomes?: readonly RestoreOutcome[] | undefined;
}

/** The most outcomes that a group stores. Each takes about 250 bytes of its item. */
const MAX_RESTORE_OUTCOMES = 40;
const MAX_FAILURE_LENGTH = 300;
/** A failed restore is reported for this long, unless another restore of its pet follows. */
export const RESTORE_FAILURE_SHOWN_MS = 24 * 3_600_000;
/** A restore fails once its pet has served for this long, because it would displace all those writes. */
const MAX_SERVED_MS = 10 * 60_000;

/** Returns the change that removes these restores from the open ones, and records their outcome. One write must store both lists. */
export const endRestores = (
  group: Restores,
  ended: readonly PetRestore[],
  { why, ...outcome }: Pick<RestoreOutcome, 'state' | 'endedAt' | 'why' | 'replaced'>,
): Restores => {
  if (ended.length === 0) return {};
  const open = (group.restores ?? []).filter(({ slot }) => !ended.some((it) => it.slot === slot));
  const added = ended.map(
    ({ slot, request, at, dataAt, parts }): RestoreOutcome => ({
      slot,
      request,
      at,
      dataAt,
      from: parts.map(({ from }) => from),
      why: why?.slice(0, MAX_FAILURE_LENGTH),
      ...outcome,
    }),
  );
  return {
    restores: open.length > 0 ? open : undefined,
    restoreOutcomes: withinLimit([...added, ...(group.restoreOutcomes ?? [])], outcome.endedAt),
  };
};

/** Drops the oldest outcomes beyond the limit. A failure that is still reported goes last, so that many restores cannot hide it. */
const withinLimit = (newestFirst: readonly RestoreOutcome[], now: Instant): readonly RestoreOutcome[] => {
  const failed = reportedRestoreFailures({ restoreOutcomes: newestFirst }, now);
  const kept = [...new Set([...newestFirst.slice(0, 1), ...failed, ...newestFirst])].slice(
    0,
    MAX_RESTORE_OUTCOMES,
  );
  return newestFirst.filter((it) => kept.includes(it));
};

/** Returns the outcome of each pet's last restore, newest first. A pet with an open restore has none. */
export const lastRestoreOutcomes = ({
  restores = [],
  restoreOutcomes = [],
}: Restores): readonly RestoreOutcome[] =>
  restoreOutcomes.filter(
    (outcome) =>
      outcome === restoreOutcomes.find(({ slot }) => slot === outcome.slot) &&
      !restores.some(({ slot }) => slot === outcome.slot),
  );

/** Returns the failures that `status` reports, newest first. */
export const reportedRestoreFailures = (group: Restores, now: Instant): readonly RestoreOutcome[] =>
  lastRestoreOutcomes(group).filter(
    ({ state, endedAt }) => state === 'failed' && now < endedAt + RESTORE_FAILURE_SHOWN_MS,
  );

/** Returns the restore that gave a pet its present volumes. Restoring its `replaced` volumes undoes it. */
export const lastDoneRestoreOf = ({ restoreOutcomes }: Restores, slot: string): RestoreOutcome | undefined =>
  restoreOutcomes?.find((it) => it.slot === slot && it.state === 'done');

/** Returns when a restore last took this volume from its pet, if that outcome is still stored. */
export const volumeReplacedAt = ({ restoreOutcomes }: Restores, volume: string): Instant | undefined =>
  restoreOutcomes?.find(({ replaced }) => replaced?.some((id) => id === volume))?.endedAt;

/** Returns the time of a snapshot's data, if a stored restore has used that snapshot. */
export const restoredSnapshotTime = ({ restoreOutcomes }: Restores, snapshot: string): Instant | undefined =>
  restoreOutcomes?.find(({ from }) => from.includes(snapshot))?.dataAt;

/**
 * Whether a pet may be taking writes. A member of unknown health counts, because a failing check does not stop its clients. A
 * draining member does not, because its drain ends by itself.
 */
export const isPetServing = (
  slot: LogicalId,
  members: readonly InstanceRecord[],
  orders: readonly LedgerOrder[],
): boolean =>
  members.some(
    (member) =>
      member.logicalId === slot &&
      isLiveMember(member) &&
      member.state === 'running' &&
      member.everHealthy &&
      member.health !== 'unhealthy' &&
      !orders.some((order) => order.kind === 'drain' && order.instance === member.id),
  );

/** Returns the restore with its clock of service started or stopped; the same object if nothing changes. */
export const withServiceClock = (
  restore: PetRestore,
  { isRunning }: { readonly isRunning: boolean },
  now: Instant,
): PetRestore => {
  const { servingSince, servedMs = 0, ...rest } = restore;
  if (isRunning) return servingSince === undefined ? { ...restore, servingSince: now } : restore;
  return servingSince === undefined ? restore : { ...rest, servedMs: servedMs + now - servingSince };
};

/** Returns when a restore fails if its pet goes on serving; `undefined` while its clock is stopped. */
export const heldRestoreFailsAt = ({ servingSince, servedMs = 0 }: PetRestore): Instant | undefined =>
  servingSince === undefined ? undefined : servingSince + MAX_SERVED_MS - servedMs;

/**
 * Returns the terminations that EC2 refuses, and that were ordered before their pet's restore failed or was cancelled. Lifting the
 * protection would otherwise replace the pet for nothing. The planner orders a termination again if it has another cause.
 */
export const terminationsOfEndedRestores = (
  group: Restores & { readonly orders: readonly LedgerOrder[] },
  members: readonly InstanceRecord[],
): readonly LedgerOrder[] => {
  const ended = lastRestoreOutcomes(group).filter(({ state }) => state !== 'done');
  return group.orders.filter((order) => {
    if (order.kind !== 'destroy' || order.blocked === undefined) return false;
    const { logicalId } = members.find(({ id }) => id === order.instance) ?? {};
    return ended.some(({ slot, endedAt }) => slot === logicalId && order.at < endedAt);
  });
};
