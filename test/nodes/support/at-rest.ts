import { expect } from 'vitest';
import { groupId } from '../../../lib/core/base/ids.js';
import type { RealWorld } from './real-world.js';

/** At least three sweeps read a check in this time. */
const REST_MS = 5 * 60_000;

/**
 * Waits until a sound cluster has had no pass for five minutes. That never happens if a field of its member list changes at rest, or if
 * the sweep and a pass read it differently. A single pass, as for an election on a busy machine, only restarts the wait.
 */
export const restsBetweenSweeps = async (world: RealWorld, id: string): Promise<void> => {
  const read = () => world.store.read(groupId(id));
  let last = { fence: -1, at: 0 };
  const hasRested = async () => {
    const { fence = 0 } = (await read()) ?? {};
    if (fence !== last.fence) last = { fence, at: world.now() };
    return world.now() >= last.at + REST_MS;
  };
  await world.until('five minutes without a pass', hasRested, 120);
  expect((await read())?.status.clusterDigest).toMatch(/^[0-9a-f]{12}$/);
};
