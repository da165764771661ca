import type { PlanEffects, PlanEffectsByGroup } from '../core/revision/based-on.js';
import type { FaultSwitch, InstanceExemptionMode, TimelineEvent } from './protocol-views.js';

export interface ActionConsent {
  /** The revision on which each plan that the user has seen is based, by group ID. */
  readonly basedOn?: Readonly<Record<string, number>>;
  /** The effects that each of these plans has shown. The control plane refuses to do more. */
  readonly effects?: PlanEffectsByGroup;
  /** Whether the user has given the confirmation that the control plane asked for. */
  readonly confirm?: boolean;
}

export type ConsoleAction =
  /** Plans a JSON or YAML document, and changes nothing. In every action, `stack` is one of `Hello.stacks`. */
  | { readonly kind: 'plan'; readonly text: string; readonly stack?: string; readonly edited?: boolean }
  | (ActionConsent & {
      readonly kind: 'commit';
      readonly text: string;
      readonly stack?: string;
      readonly edited?: boolean;
    })
  /** Reads a group's committed spec, or the spec of another revision, for display or editing. */
  | { readonly kind: 'spec'; readonly group: string; readonly revision?: number }
  /** Reads the newest events that precede the given key. */
  | { readonly kind: 'events'; readonly group: string; readonly before: string }
  | (ActionConsent & {
      readonly kind: 'scale';
      readonly group: string;
      readonly size: number;
      readonly pretend?: boolean;
    })
  /** Goes on with the paused rollout to `revision`, or approves its checkpoint with this index. */
  | {
      readonly kind: 'resume';
      readonly group: string;
      readonly revision: number;
      readonly checkpoint?: number | undefined;
    }
  | { readonly kind: 'stop-update'; readonly group: string }
  /** Rolls a group back, by default to the last revision that converged. `pretend` returns the plan and changes nothing. */
  | (ActionConsent & {
      readonly kind: 'rollback';
      readonly group: string;
      readonly revision?: number;
      readonly pretend?: boolean;
    })
  | (ActionConsent & { readonly kind: 'restart'; readonly group: string; readonly pretend?: boolean })
  /** Drains and replaces instances, within the budget and the quorum. */
  | (ActionConsent & {
      readonly kind: 'replace';
      readonly group: string;
      readonly instances: readonly string[];
      readonly pretend?: boolean;
    })
  /** Requests snapshots of the volumes of each pet in the group. */
  | { readonly kind: 'snapshot'; readonly group: string }
  | { readonly kind: 'set-progress'; readonly group: string; readonly set: string }
  /** Gives a pet the data of snapshots, or of its former volumes. With `only`, its other volumes stay as they are. */
  | (ActionConsent & {
      readonly kind: 'restore';
      readonly group: string;
      readonly from: readonly string[];
      readonly only?: boolean;
      /** `from` names a volume that the pet has, which cancels its open restore. */
      readonly cancels?: boolean;
      readonly pretend?: boolean;
    })
  | {
      readonly kind: 'restore-progress';
      readonly group: string;
      readonly pet: string;
      readonly request: string;
    }
  /** Protects an instance, puts it in standby or detaches it, `for` a duration such as `4h`. */
  | {
      readonly kind: 'set-aside';
      readonly group: string;
      readonly instance: string;
      readonly as: InstanceExemptionMode;
      readonly reason: string;
      readonly for: string;
    }
  | {
      readonly kind: 'take-back';
      readonly group: string;
      readonly instance: string;
      readonly as: InstanceExemptionMode;
    }
  /** Without a group, it freezes the whole fleet. `for` is a duration such as `2h`. */
  | { readonly kind: 'freeze'; readonly group?: string; readonly reason: string; readonly for?: string }
  | { readonly kind: 'thaw'; readonly group?: string; readonly stack?: string }
  | { readonly kind: 'override-breaker'; readonly group: string; readonly for: string }
  | FaultAction;

/** An action that injects or removes a fault. Only the local cloud accepts it. */
export type FaultAction =
  /** Kills an instance's software, and leaves the machine running. */
  | { readonly kind: 'kill'; readonly instance: string }
  /** Terminates an instance without Holdfast, like a user of the EC2 console. */
  | { readonly kind: 'terminate'; readonly instance: string }
  | { readonly kind: 'stop'; readonly instance: string }
  | { readonly kind: 'start'; readonly instance: string }
  | { readonly kind: 'cut-off'; readonly instance: string }
  | { readonly kind: 'reconnect'; readonly instance: string }
  /** Insufficient capacity in a zone, or dropped EC2 events, until the fault is removed. */
  | FaultSwitch
  /** EC2 throttles all calls for this long. */
  | { readonly kind: 'throttle'; readonly seconds: number }
  | { readonly kind: 'remove-fault'; readonly id: number }
  | { readonly kind: 'clear-faults' }
  /** Sets the speed of the clock: 0 stops it, 1 is real time; at most `MAX_CLOCK_SPEED`. */
  | { readonly kind: 'clock'; readonly speed: number };

/** How fast the local cloud's clock can run. */
export const MAX_CLOCK_SPEED = 10;

export type ActionResponse =
  | { readonly ok: true; readonly result: ActionResult }
  | {
      readonly ok: false;
      readonly error: {
        /**
         * The API's name for the error, such as `Refused`. After `ConfirmationNeeded`, ask the user, and repeat the action with
         * `confirm: true`.
         */
        readonly code: string;
        readonly message: string;
        /** Set if a group has another revision than the user's plan, or the action would do more than that plan has shown. */
        readonly isStale?: true;
        /** Every mistake of a document, with its place in the text, from 1. */
        readonly issues: readonly {
          readonly path: string;
          readonly message: string;
          readonly line?: number;
          readonly column?: number;
        }[];
      };
    };

export type ActionResult =
  /** The result of `plan`, `commit`, `scale`, `rollback`, `restart`, `replace`. */
  | { readonly kind: 'plans'; readonly plans: readonly PlanView[] }
  /** The result of `spec`: formatted JSON. */
  | { readonly kind: 'spec'; readonly text: string }
  /** The result of `events`: oldest first; `all` when there are none before them. */
  | { readonly kind: 'events'; readonly events: readonly TimelineEvent[]; readonly all: boolean }
  /**
   * The result of `snapshot` and `set-progress`. `pets` counts the pets that will get snapshots, or for `set-progress` those whose
   * snapshots have started.
   */
  | { readonly kind: 'set'; readonly set: string; readonly pets: number }
  /** The result of `restore` and `restore-progress` while the request is open. The pet has no instance until `edit` is committed. */
  | {
      readonly kind: 'restoring';
      readonly pet: string;
      readonly request: string;
      readonly edit?: string | undefined;
      readonly isFrozen?: boolean;
    }
  | { readonly kind: 'done'; readonly message: string };

export interface PlanView {
  readonly group: string;
  /** InfraKit's plan string, followed by Holdfast's additional lines. */
  readonly plan: string;
  readonly changed: boolean;
  /** The group's revision on which a dry run's plan is based. */
  readonly basedOn?: number;
  readonly effects?: PlanEffects | undefined;
  /** The number of instances that the plan terminates at once, if that exceeds the disruption budget. Such a plan needs `confirm`. */
  readonly destroys: number;
  readonly warnings: readonly string[];
  /** The current and planned Properties, as JSON with sorted keys. Only `plan` returns them. */
  readonly before?: string;
  readonly after?: string;
}
