import type { Json } from '../../../lib/core/base/json.js';
import type { InstanceHistory } from '../../../lib/local/ec2/ground-truth.js';
import type { SimulatedWorld } from '../runner/world.js';
import { propertiesOf } from './budget.js';

/** The longest planned delay is the hour before a return to Spot, or before rebalances resume. The replacements follow it. */
const SETTLE_MINUTES = 80;
/** Twice the longest back-off, and twice the pause of a churning group. */
const WATCHED_MINUTES = 31;

const launchesByItself = (properties: Json): boolean => {
  const { Lifetime, Refresh, Scaling, Ephemeral } = Object(properties);
  return Boolean(Lifetime || Refresh || Scaling?.Schedules || Ephemeral);
};

/** An image that never works is a fault that has not ended. */
const isFaulty = ({ imageId }: InstanceHistory): boolean => imageId === 'ami-0bad';

/** Leaves the groups alone after the last fault and command. Their launches have to stop, whether or not they converge. */
export const checkRest = async ({
  clock,
  planes,
  truth,
  violations,
  check,
  skip,
}: SimulatedWorld): Promise<void> => {
  const from = clock.now() + SETTLE_MINUTES * 60_000;
  for (let minute = 0; minute < SETTLE_MINUTES + WATCHED_MINUTES; minute += 1) {
    await clock.advance(60_000);
    if (violations.length > 0) return;
  }
  for (const { stack, table } of Object.values(planes))
    for (const group of table.groups.values()) {
      const late = truth.shown(stack, group.id, Infinity).filter(({ launchedAt }) => launchedAt >= from);
      if (launchesByItself(propertiesOf(table, group)) || late.some(isFaulty)) skip('rest');
      else
        check(
          'rest',
          late.length === 0,
          () => `${stack} "${group.id}" still launches: ${late.map(({ id }) => id).join(', ')}`,
        );
    }
};
