import type { GroupView } from '../app/api-types.js';
import type { SnapshotSetView } from '../app/views/snapshot-views.js';
import { CommandFailure } from '../cli/failure.js';
import type { ControlPlaneClient } from '../cli/target/target.js';
import type { GroupDetail } from './protocol.js';

/** The interval between reads while the group does not change, and while a set is awaited. Each read calls EC2. */
const ASK_MS = 60_000;
const PENDING_MS = 5_000;

/** The most snapshot sets that the page gets. The CLI lists a large group's older ones. */
const MAX_SETS = 200;

type Ask = (view: GroupView, now: number, lastEvent?: string) => Promise<GroupDetail['snapshots']>;

/**
 * Returns a reader of the snapshots of a group of pets. It asks the control plane when the group's snapshot state has changed, and
 * otherwise rarely.
 */
export const createSnapshotsReader = (target: ControlPlaneClient, id: string): Ask => {
  let last: { readonly of: string; readonly at: number } | undefined;
  let sets: readonly SnapshotSetView[] = [];
  let error: string | undefined;
  return async ({ LogicalIDs, InstancePlugin, FormsCluster, Snapshots }, now, lastEvent) => {
    if (LogicalIDs === undefined || InstancePlugin !== undefined) return undefined;
    const of = JSON.stringify([Snapshots, lastEvent]);
    const everyMs = sets.some(({ State }) => State === 'pending') ? PENDING_MS : ASK_MS;
    if (last === undefined || last.of !== of || now - last.at >= everyMs) {
      last = { of, at: now };
      try {
        [sets, error] = [(await target.call('Volume.Snapshots', { ID: id })).Sets, undefined];
      } catch (failure) {
        if (!(failure instanceof CommandFailure)) throw failure;
        error = failure.message;
      }
    }
    return {
      sets: sets.slice(0, MAX_SETS),
      older: Math.max(0, sets.length - MAX_SETS),
      ...(FormsCluster && { isOfCluster: true }),
      ...(Snapshots && { schedule: Snapshots }),
      ...(error !== undefined && { error }),
    };
  };
};
