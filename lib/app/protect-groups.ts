import {
  type AppGroupListing,
  droppedGroupsText,
  droppedProtectedGroups,
} from '../core/group/group-listing.js';

/**
 * Returns the reason to fail a stack update that removes a protected group, or `undefined` if the update may continue. A rollback
 * always continues, because a refusal would leave the stack in `UPDATE_ROLLBACK_FAILED`. The stack's status is read only if a
 * protected group is missing.
 */
export async function whyStackUpdateRefused(
  before: AppGroupListing,
  after: AppGroupListing,
  isRollingBack: () => Promise<boolean>,
): Promise<string | undefined> {
  const dropped = droppedProtectedGroups(before, after);
  if (dropped.length === 0) return undefined;
  try {
    return (await isRollingBack()) ? undefined : droppedGroupsText(dropped);
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    return `${droppedGroupsText(dropped)}. If this is a rollback, run aws cloudformation continue-update-rollback; the stack's status could not be read: ${why}`;
  }
}
