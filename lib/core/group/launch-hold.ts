import type { LaunchRefusalClass } from '../base/errors.js';
import type { ConfigHash, Instant } from '../base/ids.js';
import type { Cause } from '../problem/cause.js';
import type { PurchaseMarket } from '../spec/group-spec.js';

/**
 * A reason to avoid some subnets, instance types, markets or images for a time (docs/internals/protocol/orders.md#failed-launches).
 * If none of `quota`, `evacuated` and `failure` is set, EC2 had insufficient capacity for this subnet and type.
 */
export interface LaunchHold {
  readonly market?: PurchaseMarket;
  readonly subnet?: string;
  readonly instanceType?: string;
  /** Set on a shortage that names no instance type: it then applies to the type that this config declares. */
  readonly configHash?: ConfigHash;
  /** The candidates are not tried before this time. */
  readonly until: Instant;
  readonly reason: string;
  /** The account's quota for `instanceType` is used up. Without a type, that applies to the whole market. */
  readonly quota?: true;
  /** The class of the refusal; absent if EC2 simply has insufficient capacity. */
  readonly class?: LaunchRefusalClass;
  /** When the quota was full or an early stand-in found no capacity, and how many of the group's instances were running in its market. */
  readonly usage?: { readonly at: Instant; readonly running: number };
  /** The pool's zone is evacuated. Only the planner adds such entries, and none is stored. */
  readonly evacuated?: true;
  /** Launches of one revision have failed. A market, subnet, type or image that the entry leaves out then matches any. */
  readonly failure?: LaunchFailure;
  readonly image?: string;
}

export interface LaunchFailure {
  /** Identifies the revision whose launches failed; see `hashOfLaunchSettings`. */
  readonly of: string;
  /** `launch`: the provider refused the call. `boot`: the instance never became healthy. */
  readonly stage: 'launch' | 'boot';
  /** The number of failures that count against these launch options; 0 while the failures may still be transient. */
  readonly count: number;
  /** The time of the last failure that counted, or of the first while none has. */
  readonly at: Instant;
  readonly cause: Cause;
}
