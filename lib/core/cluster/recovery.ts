import type { InstanceId, Instant } from '../base/ids.js';
import type { InstanceRecord } from '../member/instance.js';
import type { Problem } from '../problem/problem.js';
import type { UnfoundedCluster } from '../revision/unfounded-cluster.js';
import { truncateText } from '../text/issue-path.js';
import type { ClusterView } from './cluster.js';
import type { ClusterRecoveryOrRestore } from './identity.js';

/**
 * How a lost quorum is recovered. `guided`: with `flavor recover`. `needs-command`: with `flavor recover`, after a `Recover`
 * command is added to the config. `manual`: by hand.
 */
export type QuorumRecoveryMethod = 'guided' | 'needs-command' | 'manual';

/** The facts about a group's cluster that decide which commands the advice to operators may suggest. */
export interface ClusterTraits {
  /** The SSM Parameter Store path of the cluster's parameters. */
  readonly path: string;
  readonly recovery: QuorumRecoveryMethod;
  /** A backup can be restored without founding an empty cluster first. */
  readonly restoresAlone: boolean;
  /**
   * Set if the cluster has a WAL archive. `new` and `restoring` mean that it has never had a leader, and starts empty or from
   * another archive, respectively.
   */
  readonly archive?: 'new' | 'restoring' | 'founded';
  /** Set while no member of a cluster with the user's own `Init` has ever been healthy. */
  readonly unfounded?: UnfoundedCluster;
  /** Set for a sharded store. `moving`: the instances that may be moving their data away. */
  readonly shards?: { readonly moving: readonly string[] };
  readonly restoring?: RestoringMember;
  /** This member has become silent during its recovery or restore. No other member may begin one until it answers or is stopped. */
  readonly silentRestorer?: InstanceId;
  /** The members whose servers Holdfast has stopped after a recovery, separated by spaces. */
  readonly fenced?: string;
}

/** The cluster whose ID a recovery has published. */
export interface RecoveredCluster {
  readonly id: string;
  /** The command has succeeded, or the survivor serves without the other members. */
  readonly isConfirmed: boolean;
}

/** The member on which a restore or recovery runs. The cluster is down meanwhile, at the latest until `until`. */
export interface RestoringMember {
  readonly instance: InstanceId;
  readonly until: Instant;
}

/**
 * How long a member that stops answering health checks still counts as restoring. Otherwise one lost check would make the advice
 * suggest terminating it.
 */
const RESTORE_SILENCE_MS = 3 * 60_000;

/**
 * Returns the member on which a restore or recovery runs. `secondsLeft` has each member that has answered its health check, with 0
 * if it restores nothing.
 */
export const findRestoringMember = (
  {
    records,
    cluster,
  }: { readonly records: readonly InstanceRecord[]; readonly cluster: ClusterView | undefined },
  secondsLeft: ReadonlyMap<InstanceId, number>,
  known: RestoringMember | undefined,
  now: Instant,
): RestoringMember | undefined => {
  if (cluster?.kind === 'read') return undefined;
  const untilOf = (id: InstanceId): Instant => {
    const seconds = secondsLeft.get(id);
    if (seconds !== undefined) return now + seconds * 1000;
    return known?.instance === id ? Math.min(known.until, now + RESTORE_SILENCE_MS) : now;
  };
  return records
    .filter(({ state }) => state === 'running')
    .map(({ id }) => ({ instance: id, until: untilOf(id) }))
    .find(({ until }) => until > now);
};

/**
 * Returns the running member whose recovery or restore has no result yet, if others have answered their health check and it has
 * not. If nobody answers, Systems Manager may have failed, and no other member could take over.
 */
export const unresponsiveRestoringMember = (
  records: readonly InstanceRecord[],
  refounding: ClusterRecoveryOrRestore | undefined,
  answers: ReadonlyMap<InstanceId, unknown>,
): InstanceId | undefined => {
  const restorer = records.find(({ id }) => id === refounding?.open?.instance);
  return restorer?.state === 'running' && answers.size > 0 && !answers.has(restorer.id)
    ? restorer.id
    : undefined;
};

/** The longest text that a recovery or restore stores, because the group's record has a size limit. */
export const LONGEST_REFOUNDING_TEXT = 400;

/**
 * Returns a recovery or restore as it is stored once its command has ended.
 * @param named the ID in the SSM parameter after the command; `undefined` if it is missing or was not read.
 */
export const endedRefounding = (
  { open, ...refounding }: ClusterRecoveryOrRestore,
  failure: string | undefined,
  named: string | undefined,
): ClusterRecoveryOrRestore => {
  if (failure === undefined) return { ...refounding, ...(named !== undefined && { id: named }) };
  const isPublished = refounding.from !== undefined && named !== undefined && named !== refounding.from;
  return {
    ...refounding,
    ...(isPublished && { id: named }),
    ...(open?.kind === 'recovery' && { failure: truncateText(failure, LONGEST_REFOUNDING_TEXT) }),
  };
};

/** Reports the last recovery if it has failed, until every member works again. */
export const failedRecoveryProblem = (
  { failure }: Pick<ClusterRecoveryOrRestore, 'failure'> = {},
  cluster: ClusterView | undefined,
): Problem | undefined =>
  failure === undefined
    ? undefined
    : {
        name: 'recovery failed',
        why: failure,
        cause: { kind: 'recovery-failed', ...(cluster?.kind === 'read' && { hasQuorum: true }) },
      };

export const MANUAL_RECOVERY_RUNBOOK = 'docs/reference/runbooks.md#recover-kubernetes-by-hand';

export const noRecoverCommandText = (group: string): string =>
  `group "${group}" has no command to recover with: commit Flavor.Properties.Recover, which replaces no instance`;
