/**
 * Decides which shutdowns Holdfast forces, so that a pet's successor gets its address and volumes
 * (docs/internals/protocol/members.md#forced-terminations).
 */

import type { Instant } from '../base/ids.js';
import type { ClusterView } from '../cluster/cluster.js';
import type { Revision } from '../spec/group-spec.js';
import type { InstanceRecord } from './instance.js';
import { hangsInShutdown } from './standing.js';

/** `force` ends a shutdown that hangs. `power-off` also skips the shutdown of the operating system, which Xen types refuse. */
export type ForcedShutdownMode = 'force' | 'power-off';

/**
 * How long a shutdown may take before a power-off. A live machine usually shuts down in seconds, and EC2 waits about four minutes
 * for a dead one.
 */
const POWER_OFF_AFTER_MS = 60_000;

interface ShutdownFacts {
  readonly revision: Pick<Revision, 'spec' | 'quorum'>;
  readonly cluster?: ClusterView | undefined;
}

/** Whether the instance is shutting down, and its logical ID gets no new instance until then. */
export const blocksSuccessor = (
  { state, goneAt, logicalId }: InstanceRecord,
  { spec: { allocation } }: Pick<Revision, 'spec'>,
): boolean =>
  state === 'shutting-down' &&
  goneAt === undefined &&
  allocation.kind === 'logicalIds' &&
  allocation.logicalIds.some((it) => it === logicalId);

/**
 * Whether Holdfast terminated this EC2 instance while it was unhealthy. Instances in standby are excluded, because a retained
 * instance is in standby, and a user terminates it.
 */
const isTerminatedAsFailed = ({
  destroyedByUs,
  standby,
  health,
  excused,
  provider,
}: InstanceRecord): boolean =>
  destroyedByUs && !standby && health === 'unhealthy' && !excused && provider === undefined;

/**
 * Whether the member can do without a clean shutdown. A stop command shows that a pet needs a clean shutdown. A quorum's member
 * needs none, because its peers have the data. In a sharded store, the member list must confirm that.
 */
const canSkipShutdown = (
  { revision: { quorum }, cluster }: ShutdownFacts,
  hasStopCommand: () => boolean,
): boolean => {
  if (quorum === undefined) return !hasStopCommand();
  return !quorum.sharded || (cluster?.kind === 'read' && cluster.isComplete === true);
};

/**
 * Whether a member whose machine appears dead may be powered off. It may not if it was never healthy, or if a user's report is what
 * makes it unhealthy, because then only its agent may be at fault.
 */
const mayLosePower = (
  { lifeless, everHealthy, reported }: InstanceRecord,
  facts: ShutdownFacts,
  hasStopCommand: () => boolean,
): boolean =>
  lifeless !== undefined &&
  everHealthy &&
  reported === undefined &&
  (lifeless === 'host' || canSkipShutdown(facts, hasStopCommand));

/** How to end the member's shutdown now; `undefined` if it is left alone. A pet that is shutting down is polled, so this sets no timer. */
export const forcedShutdownFor = (
  member: InstanceRecord,
  facts: ShutdownFacts,
  hasStopCommand: () => boolean,
  now: Instant,
): ForcedShutdownMode | undefined => {
  if (member.forced || !blocksSuccessor(member, facts.revision) || !isTerminatedAsFailed(member))
    return undefined;
  if (now < (member.endingSince ?? now) + POWER_OFF_AFTER_MS) return undefined;
  if (mayLosePower(member, facts, hasStopCommand)) return 'power-off';
  return hangsInShutdown(member, now) ? 'force' : undefined;
};
