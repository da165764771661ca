import type { InstanceId } from '../base/ids.js';
import type { DrainOrder, LedgerOrder } from '../order.js';
import type { SetAsideEntry } from './set-aside.js';

/** The most instances that a group retains. They are billed until a user terminates them, and a broken handler fails every hook. */
export const MAX_RETAINED_INSTANCES = 10;

interface Retaining {
  readonly aside?: readonly SetAsideEntry[] | undefined;
}

/** The members whose `BeforeEnd` hook failed under `OnFailure: retain` (docs/internals/protocol/members.md#retained-instances). */
export const retainedMembersOf = ({ aside = [] }: Retaining): readonly SetAsideEntry[] =>
  aside.filter(({ retained }) => retained);

export const retainedInstanceIds = (group: Retaining | undefined): readonly InstanceId[] =>
  retainedMembersOf(group ?? {}).map(({ instance }) => instance);

/** The drains that can still end in a retention, in the order of their claim to one of the places. */
export const drainsThatMayRetain = (orders: readonly LedgerOrder[]): readonly DrainOrder[] =>
  orders
    .filter((order) => order.kind === 'drain')
    .filter(({ hook, retains }) => retains !== undefined || (hook !== undefined && hook.over === undefined));
