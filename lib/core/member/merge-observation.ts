import type { InstanceId, Instant, OrderId } from '../base/ids.js';
import {
  type LaunchOrder,
  type LedgerOrder,
  type PartialLaunchToken,
  terminatingInstances,
} from '../order.js';
import type { InstanceDescription, InstanceRecord } from './instance.js';
import { GROUP_TAG, STACK_TAG } from './tags.js';
import { applyMemberEvent, newMemberRecord } from './transition.js';

/** The instances that EC2 has described in one pass. */
export interface Ec2Reads {
  /** The live instances that have both the stack tag and the group tag. */
  readonly listed: readonly InstanceDescription[];
  /** The known members that the listing lacked, and that were then described by ID. */
  readonly describedById: readonly InstanceDescription[];
  /** Known members that were not queried, so nothing is known about them. */
  readonly unasked?: ReadonlySet<InstanceId>;
  /** The members that an instance plugin's list omits, and whose omission can be trusted; see `confirmedAbsentMembers`. */
  readonly corroborated?: ReadonlySet<InstanceId> | undefined;
}

/** The evidence that makes an unknown instance a member. */
export interface MembershipEvidence {
  readonly orders: readonly LedgerOrder[];
  readonly closedTokens: readonly PartialLaunchToken[];
  /** Instances chosen for adoption, which do not carry our tag yet. */
  readonly adopting?: readonly InstanceId[];
  /** The tags that a member carries. */
  readonly owner: { readonly stack: string; readonly group: string };
}

export interface MergedObservation {
  readonly records: readonly InstanceRecord[];
  /** Records that are new or changed, to be written. */
  readonly changed: readonly InstanceRecord[];
  readonly foreign: readonly InstanceId[];
}

/** Merges EC2's reads into the records. A read may be stale, so a terminating instance never becomes live again. */
export const mergeObservation = (
  records: readonly InstanceRecord[],
  seen: Ec2Reads,
  claims: MembershipEvidence,
  now: Instant,
): MergedObservation => {
  const listed = new Map(seen.listed.map((description) => [description.id, description]));
  const describedById = new Map(seen.describedById.map((description) => [description.id, description]));
  const known = new Set(records.map((record) => record.id));
  const ending = terminatingInstances(claims.orders);
  const merged = records.map((stored) => {
    const { id } = stored;
    const record = ending.has(id) ? applyMemberEvent(stored, { kind: 'termination-ordered' }, now) : stored;
    const description = listed.get(id) ?? (record.goneAt === undefined ? describedById.get(id) : undefined);
    const missing = { kind: 'read-missing', corroborated: seen.corroborated?.has(id) === true } as const;
    if (description === undefined)
      return seen.unasked?.has(id) ? record : applyMemberEvent(record, missing, now);
    // A member that the query by tags missed, but the query by ID found, has either lost a tag or was missed by a stale read. Its
    // current tags show which.
    const lostTags =
      !listed.has(id) && !isTagged(description, claims.owner) && !claims.adopting?.includes(id);
    return applyMemberEvent(record, { kind: 'read-shown', description, lostTags }, now);
  });
  const unrecorded = seen.listed.filter((description) => !known.has(description.id));
  const ours = tokensOf(claims);
  const added: InstanceRecord[] = [];
  const foreign: InstanceId[] = [];
  for (const description of unrecorded) {
    const order = description.token && ours.get(description.token);
    if (order) added.push(newMemberRecord(description, order, now));
    else foreign.push(description.id);
  }
  const changed = merged.filter((record, index) => record !== records[index]);
  return { records: [...merged, ...added], changed: [...changed, ...added], foreign: foreign.sort() };
};

/**
 * Returns the orders by their client tokens. An instance with one of these client tokens is a member, however late it appears, and
 * belongs to the rollout that launched it.
 */
const tokensOf = ({
  orders,
  closedTokens,
}: MembershipEvidence): ReadonlyMap<OrderId, LaunchOrder | PartialLaunchToken> =>
  new Map<OrderId, LaunchOrder | PartialLaunchToken>([
    ...closedTokens.map((closed) => [closed.token, closed] as const),
    ...orders.flatMap((order) => (order.kind === 'launch' ? [[order.id, order] as const] : [])),
  ]);

const isTagged = ({ tags }: InstanceDescription, owner: MembershipEvidence['owner']): boolean =>
  tags[STACK_TAG] === owner.stack && tags[GROUP_TAG] === owner.group;
