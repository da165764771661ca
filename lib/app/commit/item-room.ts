import type { GroupRecord } from '../../core/group/group-record.js';
import {
  countGroupVolumes,
  dynamoDbBytes,
  MAX_ITEM_BYTES,
  maxReachableItemBytes,
  reservedGroupItemBytes,
} from '../../core/group/item-size.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { formatThousands } from '../../core/text/in-figures.js';

interface GroupItemState {
  readonly group: Partial<GroupRecord>;
  readonly revision: Revision | undefined;
}

const reservedItemBytes = ({ group, revision }: GroupItemState): number =>
  reservedGroupItemBytes(group, revision) + dynamoDbBytes(group.adopting);

/**
 * Returns why the group's DynamoDB item has no space for a change; `undefined` if it has, or if the change needs no more space than
 * before.
 */
export const whyItemTooLarge = (
  id: string,
  before: GroupItemState,
  after: GroupItemState,
): string | undefined => {
  const bytes = maxReachableItemBytes(after.group, after.revision);
  if (bytes <= MAX_ITEM_BYTES || reservedItemBytes(after) <= reservedItemBytes(before)) return undefined;
  const kilobytes = (count: number) => formatThousands(Math.ceil(count / 1024));
  return `the state of group "${id}" could grow to ${kilobytes(bytes)} KB, and DynamoDB stores at most ${kilobytes(MAX_ITEM_BYTES)} KB: ${itemSizeRemedy(id, after)}`;
};

/**
 * If a group's DynamoDB item is too large and lists at least this many undeclared volumes, the error message names them as the
 * cause.
 */
const MANY_VOLUMES = 25;

const itemSizeRemedy = (id: string, { group, revision }: GroupItemState): string => {
  const undeclared = countGroupVolumes(group, revision) - countGroupVolumes({}, revision);
  if (undeclared >= MANY_VOLUMES)
    return `it would keep ${undeclared} volumes on record that it does not declare; delete those that you no longer need and run holdfast volume forget ${id} VOLUME for each, or declare another group`;
  return 'wait until its rollout and the replacements that were asked for are over, name fewer instances at once, or divide the group';
};
