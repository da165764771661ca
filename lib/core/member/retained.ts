import type { InstanceId } from '../base/ids.js';
import type { DrainOrder, LedgerOrder } from '../order.js';
import type { SetAsideEntry } from './set-aside.js';

/**
 * The maximum number of instances that a group keeps running after their `BeforeEnd` hook failed. They are billed until a user
 * terminates them, and a broken hook handler would otherwise retain every instance.
 */
export const MAX_RETAINED_INSTANCES = 10;

interface Retaining {
  readonly aside?: readonly SetAsideEntry[] | undefined;
}

/** The members whose `BeforeEnd` hook failed under `OnFailure: retain` (docs/internals/protocol/members.md#retained-instances). */
export const retainedMembersOf = ({ aside = [] }: Retaining): readonly SetAsideEntry[] =>
  aside.filter(({ retained }) => retained);

export const retainedInstanceIds = (group: Retaining | undefined): readonly InstanceId[] =>
  retainedMembersOf(group ?? {}).map(({ instance }) => instance);

/**
 * Returns the drains whose `BeforeEnd` hook has failed or is still open, so that their instance may be retained. Earlier ones have
 * priority under the limit on retained instances.
 */
export const drainsThatMayRetain = (orders: readonly LedgerOrder[]): readonly DrainOrder[] =>
  orders
    .filter((order) => order.kind === 'drain')
    .filter(({ hook, retains }) => retains !== undefined || (hook !== undefined && hook.over === undefined));
