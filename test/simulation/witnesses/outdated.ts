import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import { EARLIEST_END_MS } from '../generators/lifetime.js';
import { pinnedImages, propertiesOf } from './budget.js';
import type { OrderWitnessParts } from './order-witness.js';
import { SKEW_MS } from './trouble.js';

/** Whether the group's document allows the replacement of this instance, in service or warm: for its config, image, age or a restart. */
export const mayBeOutdated = (
  { table, truth, now }: Pick<OrderWitnessParts, 'table' | 'truth' | 'now'>,
  group: GroupRecord,
  sight: TrueInstanceState,
): boolean => {
  const images = pinnedImages(table, group);
  const launchedAt = truth.launchedAt(sight);
  return (
    sight.tags['infrakit.config.hash'] !== group.configHash ||
    (images.length > 0 && !images.includes(sight.imageId)) ||
    (group.restartBefore !== undefined && launchedAt < group.restartBefore + SKEW_MS) ||
    ('Lifetime' in Object(propertiesOf(table, group)) && now() - launchedAt >= EARLIEST_END_MS)
  );
};
