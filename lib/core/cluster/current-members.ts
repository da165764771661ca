import type { InstanceId } from '../base/ids.js';

/**
 * The members of a cluster with a leader that were healthy at the last check with a confirmed leader, and so hold its data
 * (docs/internals/protocol/clusters.md#clusters-with-a-leader). Only a pass writes this.
 */
export interface CurrentMembers {
  /** Raised by each change. A recovery names the version that it overrules. */
  readonly version: number;
  /** By address. */
  readonly members: Readonly<Record<string, InstanceId>>;
}

/** The set with these members. It is the same object if nothing has changed, and no recovery has overruled it. */
export const nextCurrent = (
  before: CurrentMembers | undefined,
  members: CurrentMembers['members'],
  isOverruled: boolean,
): CurrentMembers => {
  const entries = Object.entries(members);
  const isSame =
    before !== undefined &&
    entries.length === Object.keys(before.members).length &&
    entries.every(([address, id]) => before.members[address] === id);
  return isSame && !isOverruled ? before : { version: (before?.version ?? 0) + 1, members };
};
