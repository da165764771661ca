import type {
  ConfigHash,
  InstanceId,
  Instant,
  LaunchHash,
  LogicalId,
  OrderId,
  RolloutId,
} from './base/ids.js';
import type { HookWait } from './member/instance.js';
import type { StandInKind } from './member/stand-in.js';
import type { PurchaseMarket } from './spec/group-spec.js';

/** Why an instance is destroyed, in InfraKit's words. */
export type DestroyContext = 'terminate' | 'rolling_update';

/**
 * A stored intent to launch instances, written before the call to EC2. Its ID is the EC2 client token, so a retry reads the stored
 * ID and never computes a new one.
 */
export interface LaunchOrder {
  readonly kind: 'launch';
  readonly id: OrderId;
  /** The hash of the stored RunInstances request, so that a retry sends the same bytes. */
  readonly launch: LaunchHash;
  /** Identifies the set of user `Tags` in the RunInstances request (see `tagSetId`); absent if there are no tags. */
  readonly tags?: string;
  readonly subnet?: string;
  readonly zone?: string;
  readonly instanceType?: string;
  /** Spot or On-Demand; set only in groups that configure `Spot`. */
  readonly market?: PurchaseMarket;
  readonly count: number;
  /** The pet's logical ID. Such an order launches one instance. */
  readonly slot?: LogicalId;
  /** The rollout whose health checks must prove the launched instances. */
  readonly rollout?: RolloutId;
  /** The time of the last `group restart` before this order was written. That restart does not replace the launched instances. */
  readonly afterRestart?: Instant;
  /** Set if the instances run beside members that are not terminated yet. */
  readonly standIn?: StandInKind;
  readonly configHash?: ConfigHash;
  readonly at: Instant;
  /**
   * The latest time at which a RunInstances call for this order can have been sent. It starts as the deadline of the reconcile pass
   * that wrote the order, and moves to the deadline of any later pass whose call got no answer.
   */
  readonly notAfter: Instant;
  readonly reason: string;
  /** The instances are for the warm pool. */
  readonly warm?: true;
  /** The instances are On-Demand because Spot has insufficient capacity. */
  readonly spotFull?: true;
  /** A description of what holds the pet's address. The order waits until the address is free. */
  readonly heldBy?: string;
  /** The group of the instance that holds the address. */
  readonly heldByGroup?: string;
  /** Records that the launch may have reached an instance plugin. It is written before the plugin is called. */
  readonly sent?: SentPluginLaunch;
  /** The event that announces this order has been written to the group's event log. */
  readonly told?: true;
}

/** A launch order that may have reached its instance plugin. */
export interface SentPluginLaunch {
  /** The time of the first call. */
  readonly at: Instant;
  /** The order has failed if the plugin still does not list its instance after this time. */
  readonly failsAt: Instant;
  /**
   * Until when the launch may be sent to the plugin again; absent if the plugin does not honour idempotency tokens, or has
   * answered.
   */
  readonly resendsUntil?: Instant;
  readonly why: string;
}

/** An intent to start a warm member. It needs no client token: starting a running instance changes nothing. */
export interface StartOrder {
  readonly kind: 'start';
  readonly id: OrderId;
  readonly instance: InstanceId;
  /** The rollout whose health checks must prove the started member. */
  readonly rollout?: RolloutId;
  readonly standIn?: StandInKind;
  /** Marks the started instance as already outdated. Its only possible value is `OUTDATED_AT_LAUNCH_MARK`. */
  readonly afterRestart?: Instant;
  readonly at: Instant;
  readonly reason: string;
  /** The event that announces this order has been written to the group's event log. */
  readonly told?: true;
}

/** A target group's error for a deregistration. */
export interface DeregistrationRefusal {
  readonly targetGroup: string;
  readonly why: string;
  readonly since: Instant;
}

/** An order to drain a member before its termination. Later passes poll the drain. */
export interface DrainOrder {
  readonly kind: 'drain';
  readonly id: OrderId;
  readonly instance: InstanceId;
  /** When all target groups had accepted the deregistration. No other step starts until its connections have drained. */
  readonly deregisteredAt?: Instant;
  /**
   * Set for a pet that its target groups reported unhealthy just before its deregistration. The drain does not wait for its
   * connections.
   */
  readonly isDead?: true;
  /** Set while a target group refuses the deregistration. */
  readonly refusal?: DeregistrationRefusal;
  /**
   * The member is terminated even if its deregistration or drain is refused, because a user asked for the termination or the member
   * was out of service.
   */
  readonly forced?: true;
  /** A user has asked to terminate the member. The write of this order removes that request from the group's `destroying`. */
  readonly named?: true;
  /** The termination proceeds although a target group refuses the deregistration. */
  readonly cuts?: true;
  /** The wait for the user's `BeforeEnd` hook. The flavor's clean-up starts only after it. */
  readonly hook?: HookWait;
  /** How the `BeforeEnd` hook failed. If this is set, the instance is kept out of service instead of being terminated. */
  readonly retains?: string;
  /** When the drain began, if a freeze or an outage made that later than `at`. */
  readonly begunAt?: Instant;
  /** A pass has tried to run the current clean-up step. */
  readonly attempted?: true;
  /** The ID of the drain's command; absent until it has been sent. */
  readonly commandId?: string;
  /** The node that runs the command, if it is not the drained instance. */
  readonly node?: InstanceId;
  /** The last command that was sent waits for the member's work to move. */
  readonly waits?: true;
  /** How many of several clean-up steps have finished. */
  readonly step?: number;
  /** A description of the steps that failed. */
  readonly trouble?: string;
  /** The current step's last command that expired or that its node could not start, and when the step is sent again. */
  readonly unstarted?: {
    readonly reason: string;
    readonly retryAt: Instant;
    readonly expired?: true;
    /** The node's clock is ahead. */
    readonly clock?: true;
    /** The node whose SSM agent failed. */
    readonly agent?: InstanceId;
  };
  /** The drain steps described in `trouble` failed because of the SSM agent of the drained instance itself. */
  readonly agentFailed?: true;
  /** Set while AWS fails the calls that send or read the current step. */
  readonly callFailure?: {
    readonly why: string;
    readonly call?: string;
    readonly since: Instant;
    /** A call to send the step got no answer. */
    readonly mayHaveRun?: true;
    /** The step is not sent again before this time. */
    readonly retryAt?: Instant;
  };
  /** Since when the termination has waited for a healthy majority in the cluster's other groups. */
  readonly awaitsPartnersSince?: Instant;
  /** Since when a flavor plugin has not answered. */
  readonly silentSince?: Instant;
  readonly at: Instant;
  readonly deadline: Instant;
  readonly context: DestroyContext;
  readonly reason: string;
  /** A shorter `reason`, without the trailing member counts, which soon go out of date. */
  readonly brief?: string;
  /** The event that announces this order has been written to the group's event log. */
  readonly told?: true;
}

export const OTHER_GROUPS_MAJORITY_TEXT = "a healthy majority in the cluster's other groups";

/** An order to terminate an instance. It stays open until EC2 shows `shutting-down`, or a plugin's instance is gone. */
export interface DestroyOrder {
  readonly kind: 'destroy';
  readonly id: OrderId;
  readonly instance: InstanceId;
  readonly at: Instant;
  readonly context: DestroyContext;
  readonly reason: string;
  /** A shorter `reason`, without the trailing member counts, which soon go out of date. */
  readonly brief?: string;
  /** The event that announces this order has been written to the group's event log. */
  readonly told?: true;
  /** Why EC2 refuses the termination, as with termination protection. An operator has to act. */
  readonly blocked?: string;
  /** EC2 refused the termination because the instance has stop protection. */
  readonly stopProtected?: true | undefined;
  /** The device of a volume that would be deleted with the instance, because EC2 refused to clear its `DeleteOnTermination` flag. */
  readonly deletesDevice?: string | undefined;
  /** When an instance plugin accepted the call. */
  readonly accepted?: { readonly first: Instant; readonly last: Instant };
}

/**
 * A stored intent to launch, start, drain or terminate, which stays in the group's record until it is complete. An instance counts
 * as unavailable as soon as an order for it is written.
 */
export type LedgerOrder = LaunchOrder | StartOrder | DrainOrder | DestroyOrder;

/** Whether the order terminates an instance, at once or after a drain. */
export const terminatesInstance = (order: LedgerOrder): order is DrainOrder | DestroyOrder =>
  order.kind === 'drain' || order.kind === 'destroy';

/** The instances that open orders terminate. */
export const terminatingInstances = (orders: readonly LedgerOrder[]): ReadonlySet<InstanceId> =>
  new Set(orders.filter(terminatesInstance).map(({ instance }) => instance));

/**
 * The value of `afterRestart` that marks an instance as outdated from its launch on. Such an instance has the declared config hash,
 * but runs the images of the last converged revision.
 */
export const OUTDATED_AT_LAUNCH_MARK: Instant = 0;

export const launchesOutdatedInstances = (order: LaunchOrder, declared: ConfigHash): boolean =>
  (order.configHash !== undefined && order.configHash !== declared) ||
  order.afterRestart === OUTDATED_AT_LAUNCH_MARK;

/**
 * The client token of a launch that EC2 fulfilled only in part. It is stored for an hour, so that an instance that appears late
 * with this token is recognized as a member.
 */
export interface PartialLaunchToken {
  readonly token: OrderId;
  readonly at: Instant;
  readonly slot?: LogicalId;
  readonly rollout?: RolloutId;
  readonly afterRestart?: Instant;
  readonly standIn?: StandInKind;
}

/** The fields that an instance's record inherits from its launch order. */
export const fieldsInheritedFromOrder = ({
  rollout,
  afterRestart,
  standIn,
}: Pick<LaunchOrder, 'rollout' | 'afterRestart' | 'standIn'> = {}): {
  readonly standIn?: StandInKind;
  readonly proving?: RolloutId;
  readonly afterRestart?: Instant;
} => ({
  ...(rollout === undefined ? {} : { proving: rollout }),
  ...(afterRestart === undefined ? {} : { afterRestart }),
  ...(standIn && { standIn }),
});

/** How long the client token of a partly fulfilled launch stays stored. EC2 lists the instances that it has launched within minutes. */
export const PARTIAL_LAUNCH_TOKEN_TTL_MS = 3_600_000;
