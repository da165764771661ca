import type { Json, JsonObject } from '../../../lib/core/base/json.js';
import type { SetAsideKind } from '../../../lib/core/member/set-aside.js';
import type { AlarmState } from '../../../lib/local/cloudwatch/alarm.js';
import type { FaultRule } from '../../../lib/local/faults/fault-rule.js';

/** A group's declaration at one moment, as plain JSON. `specOf` turns it into a document. */
export interface Wanted {
  readonly kind:
    | 'cattle'
    | 'spread'
    | 'pets'
    | 'named'
    | 'swarm'
    | 'etcd'
    | 'zookeeper'
    | 'mysql'
    | 'cluster';
  /** The number of cattle, or of the logical IDs that are declared for pets. */
  readonly size: number;
  /** Each version is another config. */
  readonly version: number;
  /** An image whose instances never become healthy. */
  readonly bad?: true;
  /** An instance type for which EC2 never has capacity. */
  readonly scarce?: true;
  /** The group is `Ephemeral`, with these further keys. */
  readonly ephemeral?: { readonly [key: string]: Json };
  /** The members are registered with a target group. */
  readonly balanced?: true;
  /** The group's `Lifetime` is a day. */
  readonly ages?: true;
  /** An alias names the image, and `Refresh` resolves it each day. */
  readonly refreshes?: true;
  /** The group whose cluster it joins. */
  readonly joins?: string;
  readonly resources?: Resources;
  readonly spot?: true;
  /** The group has subnets in three zones. */
  readonly spreads?: true;
  /** The group's `Spot` key. */
  readonly spotShare?: { readonly [key: string]: Json };
  readonly updating?: { readonly [key: string]: Json };
  readonly repair?: { readonly [key: string]: Json };
  /** A volume that outlives its instances. Its name is `data` unless it has another. */
  readonly disk?: { readonly sizeGib: number; readonly name?: string };
  /** The group's `Encryption` key. */
  readonly encryption?: string;
  /** The warm pool. */
  readonly warm?: { readonly [key: string]: Json };
  /** The numbers of the network interfaces that the pets are launched on. */
  readonly interfaces?: readonly number[];
  /** The group scales automatically. */
  readonly scaling?: { readonly [key: string]: Json };
  /** The group's `Tags` key. */
  readonly tags?: { readonly [key: string]: string };
  /** The group has hooks before service and before termination. */
  readonly hooks?: { readonly [key: string]: Json };
  /** Further keys, merged into the document's `Properties`. `null` removes one. */
  readonly keys?: JsonObject;
}

/** One of the two control planes. */
export type PlaneName = 'one' | 'two';

/** The resources of the account that a document names. */
export interface Resources {
  /** For x86. An Arm type adds a second image. */
  readonly image: string;
  readonly keyPair?: string;
  readonly profile: string;
  readonly kmsKey: string;
  readonly subnets: readonly string[];
  readonly types: readonly string[];
}

interface OfGroup {
  readonly plane: PlaneName;
  readonly group: string;
}

/** A live instance of a group. `luck`, from 0 to 1, is its relative position in the list. */
interface OfInstance extends OfGroup {
  readonly luck: number;
  /** Chooses among the warm members. */
  readonly waiting?: true;
}

/** A file is put into the config bucket. */
export type Upload = OfGroup & { readonly do: 'upload'; readonly wanted: Wanted };

interface Commit extends OfGroup {
  readonly do: 'commit';
  readonly wanted: Wanted;
  /** The caller is the team that may use only the profile `app-2`. */
  readonly asTeam?: true;
  /** The alias of the API that is invoked. */
  readonly alias?: string;
  /** Another group in the same commit. */
  readonly along?: { readonly group: string; readonly wanted: Wanted };
  /** The commit must not be refused. */
  readonly isValid?: true;
}

/** A user's command. With `asInfraKit` it uses InfraKit's name for the method. */
export type Command = { readonly asInfraKit?: true } & (
  | Commit
  | Upload
  /** With `for`, the size is held for that time, whatever the load. */
  | (OfGroup & { readonly do: 'scale'; readonly size: number; readonly for?: string })
  | (OfGroup & {
      readonly do:
        | 'stop-update'
        | 'resume'
        | 'rollback'
        | 'restart'
        | 'destroy'
        | 'freeze'
        | 'thaw'
        | 'unwatch'
        | 'watch'
        | 'override'
        | 'provision'
        | 'take-snapshots'
        | 'rotate-tokens';
    })
  /** `luck` chooses among the group's completed snapshots, or among its available volumes. */
  | (OfInstance & { readonly do: 'restore'; readonly from: 'snapshot' | 'volume' })
  | (OfGroup & { readonly do: 'retire'; readonly address: string })
  | (OfInstance & { readonly do: 'replace' | 'shrink' | 'destroy-instance' })
  /** With `now`, the member is reported unhealthy without a grace period. */
  | (OfInstance & { readonly do: 'report'; readonly as: 'unhealthy' | 'now' | 'healthy' })
  | (OfInstance & { readonly do: 'set-aside'; readonly as: SetAsideKind; readonly for: string })
  | (OfInstance & { readonly do: 'take-back'; readonly as: SetAsideKind })
  | { readonly do: 'freeze-fleet' | 'thaw-fleet' | 'declare-emergency'; readonly plane: PlaneName }
  | { readonly do: 'evacuate'; readonly plane: PlaneName; readonly zone: string; readonly for: string }
  | { readonly do: 'reopen'; readonly plane: PlaneName; readonly zone: string }
);

/** What other actors do to instances, and how instances fail. */
export type Mishap =
  | (OfInstance & {
      readonly do:
        | 'terminate'
        | 'stop'
        | 'halt'
        | 'start'
        | 'impair'
        | 'silence'
        | 'heal'
        | 'interrupt'
        | 'rebalance'
        | 'finish-job'
        | 'protect'
        | 'untag'
        | 'kill-software'
        | 'fill-root-disk'
        | 'cut-off'
        | 'reconnect';
      /** For `untag`: which tag is removed, and for how long; the group's for three minutes when absent. */
      readonly tag?: 'infrakit.group' | 'holdfast.stack';
      readonly ms?: number;
      /** For `cut-off`: the load balancer cannot reach the instance either. */
      readonly failsTarget?: true;
    })
  | (OfGroup & { readonly do: 'foreign-member' | 'ownerless-member' })
  /** A volume is detached or deleted, or suddenly reads as zeros. */
  | (OfInstance & { readonly do: 'take-volume' | 'lose-volume' | 'wipe-volume' })
  /** An unmanaged instance holds the address of the group's first pet for this long. */
  | (OfGroup & { readonly do: 'hold-address'; readonly ms: number })
  /** Sets the number of messages in the group's queue. */
  | (OfGroup & { readonly do: 'fill-queue'; readonly messages: number })
  /** Sets the group's metric from now on, or stops it. `history` is the number of past minutes with about this value. */
  | (OfGroup & { readonly do: 'report-load'; readonly value?: number; readonly history?: number })
  /** The alias resolves to a new image, and the group's `Refresh` is due. */
  | (OfGroup & { readonly do: 'publish-image'; readonly bad?: true })
  /** The group's `Refresh` is due. */
  | (OfGroup & { readonly do: 'refresh' })
  | { readonly do: 'fault'; readonly rule: FaultRule }
  /** The next call of a function is suspended for this long. With `before`, that is its next call of this store method. */
  | { readonly do: 'freeze-process'; readonly ms: number; readonly before?: string };

/** What happens around a group. */
export type Hazard =
  /** The group's queue, metric, requests and CPU have this value from now on, or fall silent. */
  | (OfGroup & { readonly do: 'set-load'; readonly value?: number })
  | { readonly do: 'set-alarm'; readonly name: string; readonly state: AlarmState }
  /** For this long, the status checks of all instances in the zone fail or have no verdict. */
  | {
      readonly do: 'fail-zone';
      readonly zone: string;
      readonly how: 'impair' | 'silence';
      readonly ms: number;
    }
  /** For this long, each new instance is terminated, fails or halts when it has run for `ageMs`. */
  | {
      readonly do: 'end-young';
      readonly how: 'terminate' | 'impair' | 'shutDown';
      readonly ageMs: number;
      readonly ms: number;
    }
  /** For this long, EC2 reclaims new Spot instances during their boot, or new instances answer no command. */
  | { readonly do: 'reclaim-boots' | 'cut-off-launches'; readonly ms: number };

/** What operators do to a control plane itself. */
export type Operation =
  | { readonly do: 'upload-bad-file'; readonly plane: PlaneName }
  /** Release 1 or 2 writes the items from now on, and all functions start cold. */
  | { readonly do: 'deploy'; readonly plane: PlaneName; readonly release: 1 | 2 }
  | { readonly do: 'deploy-machines'; readonly plane: PlaneName; readonly previous: boolean }
  /** The hook handler dies or recovers. The requests that it got meanwhile are lost. */
  | { readonly do: 'answer-hooks'; readonly alive: boolean }
  /** No sweep runs for this long. That lets a day pass at little cost. */
  | { readonly do: 'pause-sweeps'; readonly ms: number }
  | { readonly do: 'stop-execution'; readonly plane: PlaneName; readonly luck: number };

/** CloudFormation's Update of a group, from one template to another. */
export type StackRequest = OfGroup & {
  readonly do: 'update-stack' | 'roll-back-stack';
  readonly from: Wanted;
  readonly to: Wanted;
};

export type Action = Command | Mishap | Hazard | Operation | StackRequest;

/** One action, with its time in milliseconds after the start. */
export type Step = { readonly at: number } & Action;

/** Everything that is decided before a run, as plain JSON. The run adds only the consequences. */
export interface Story {
  readonly seed: number;
  /** The largest difference between the clocks of functions. */
  readonly skewMs: number;
  /** The largest lag of reads in the story. Witnesses excuse what the control plane could not know because of it. */
  readonly lagMs: number;
  /** Instances run models of their software. */
  readonly models: boolean;
  /** Drains, status checks and installations take as long as on AWS. */
  readonly awsTimings?: true;
  /** A user whose last revision cannot work does not correct it at the end. */
  readonly keepsBadRevisions?: true;
  /** Each document has `resources`, and the rule `heal` is checked. */
  readonly changesAccount?: true;
  /** The rule `service` is checked even where other outcomes are not, as for its mutants. */
  readonly heals?: true;
  /** Idle groups are woken without a reason, and the law `poke` is checked. */
  readonly pokes?: true;
  /** The groups are left alone for two hours after the faults, and the rule `rest` is checked. */
  readonly rests?: true;
  /** The control planes have `signers`, and nobody signs. */
  readonly needsSignatures?: true;
  readonly steps: readonly Step[];
}
