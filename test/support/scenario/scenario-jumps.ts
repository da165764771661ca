import type { Instant } from '../../../lib/core/base/ids.js';
import { TABLE_KEYS } from '../../../lib/core/deployment.js';
import type { World } from '../world.js';
import { tableOf } from './scenario-table.js';

export const DAY_MS = 86_400_000;

/**
 * Moves the clock cheaply: no sweep runs and no alarm is evaluated until then, while executions, queues and machines go on. Items
 * are deleted at their TTL, or `ttlLagMs` later, which the local table does not do by itself.
 */
export const jumpTo = async (world: World, at: Instant, ttlLagMs = 0): Promise<void> => {
  world.plane.runSchedules(false, 'rate(9999 days)');
  world.cloud.cloudwatch.stop();
  await world.clock.advanceTo(at);
  const table = tableOf(world);
  for (const item of await table.items())
    if (Number(item[TABLE_KEYS.ttl]) * 1000 + ttlLagMs < at) await table.drop(item);
  world.plane.runSchedules(true);
  world.cloud.cloudwatch.measureEachMinute();
};

export const jumpDays = (world: World, days: number): Promise<void> =>
  jumpTo(world, world.now() + days * DAY_MS);
