import { isDeepStrictEqual } from 'node:util';
import { expect } from 'vitest';
import { groupId } from '../../../lib/core/base/ids.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { RealWorld } from './real-world.js';

/** At least three sweeps read a check in this time. */
const REST_MS = 5 * 60_000;

/** Each pass raises the fence. A backup has passes of its own, and PostgreSQL's archive is checked by one every five minutes. */
const wasWoken = (before: GroupRecord | undefined, after: GroupRecord): boolean =>
  before === undefined ||
  (after.fence !== before.fence &&
    before.backup?.running === undefined &&
    isDeepStrictEqual(after.backup, before.backup));

/**
 * Waits until a sound cluster has had no pass for five minutes. That never happens if a field of its member list changes at rest, or if
 * the sweep and a pass read it differently. A single pass, as for an election on a busy machine, only restarts the wait. The world's
 * other groups, such as the cluster's workers, must rest too.
 */
export const restsBetweenSweeps = async (world: RealWorld, id: string): Promise<void> => {
  const known = new Map<string, GroupRecord>();
  const passes: string[] = [];
  let lastAt = world.now();
  const hasRested = async () => {
    for (const summary of await world.store.list()) {
      const group = await world.store.read(summary.id);
      // A pass that still holds its lease has not shown its purpose yet.
      if (group === undefined || group.lease !== undefined) continue;
      if (wasWoken(known.get(group.id), group)) {
        lastAt = world.now();
        passes.push(`${new Date(lastAt).toISOString()} ${group.id}, digest ${group.status.clusterDigest}`);
      }
      known.set(group.id, group);
    }
    return world.now() >= lastAt + REST_MS;
  };
  await world.until('five minutes without a pass', hasRested, 120).catch((cause) => {
    throw new Error(`the groups do not rest:\n${passes.join('\n')}`, { cause });
  });
  expect((await world.store.read(groupId(id)))?.status.clusterDigest).toMatch(/^[0-9a-f]{12}$/);
};
