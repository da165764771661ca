interface CallerProof {
    readonly Credential: string;
    readonly Date: string;
    readonly Signature: string;
    readonly Token?: string;
}

type Json = null | boolean | number | string | readonly Json[] | {
    readonly [key: string]: Json | undefined;
};

declare const HOOK_RESULTS: readonly ['done', 'fail', 'more'];
type HookResult = (typeof HOOK_RESULTS)[number];

declare const HOOK_NAMES: readonly ['BeforeService', 'BeforeEnd'];
type HookName = (typeof HOOK_NAMES)[number];

declare const ASIDE_AS: readonly ['protected', 'standby', 'detached'];
type AsideAs = (typeof ASIDE_AS)[number];

interface LineTag {
    readonly kind: 'booting' | 'waiting' | 'evacuation' | 'rollout' | 'breaker' | 'skipped' | 'other';
    readonly count?: number;
    readonly volumes?: readonly string[];
    readonly aside?: true;
}

interface Committed {
    readonly ID: string;
    readonly Plan: string;
    readonly Changed: boolean;
    readonly Destroys: number;
    readonly Skipped?: true;
    readonly KeepsAllocation?: true;
    readonly Revision?: number;
    readonly Differs?: string;
    readonly Adopts?: number;
    readonly Resource?: string;
    readonly Withdrawn?: readonly string[];
    readonly Waits?: string;
    readonly Retained?: readonly string[];
    readonly LastCopies?: readonly string[];
    readonly Warnings: readonly string[];
}
interface NextStepView {
    readonly Command: string;
    readonly Does: string;
}
interface StepView {
    readonly Kind: 'wait' | 'inspect' | 'command' | 'edit' | 'account';
    readonly Does: string;
    readonly Command?: string;
    readonly Target?: string;
    readonly Until?: string;
    readonly Alternative?: true;
    readonly Precondition?: string;
    readonly Loses?: string;
}
interface ProblemView {
    readonly Name: string;
    readonly Cause: string;
    readonly Next: readonly NextStepView[];
    readonly Diagnosis?: {
        readonly Kind: string;
        readonly Resource?: string;
        readonly Since?: string;
        readonly ConsequenceOf?: string;
        readonly InGroup?: string;
        readonly Calls?: readonly string[];
    };
    readonly Steps?: readonly StepView[];
}
interface FleetProblemView extends ProblemView {
    readonly Level: 'notice' | 'blocked' | 'warning';
    readonly Call?: {
        readonly Function: string;
        readonly Action: string;
        readonly Error: string;
    };
    readonly Groups?: readonly string[];
}
interface StateView {
    readonly Name: string;
    readonly Condition: 'ok' | 'progressing' | 'blocked' | 'warning' | 'inactive';
    readonly Cause?: string;
    readonly Problems: readonly ProblemView[];
    readonly Notices?: readonly ProblemView[];
    readonly WaitsFor?: string;
    readonly NoLeader?: true;
    readonly Since?: string;
    readonly KeptByFreeze?: string;
    readonly Cluster?: string;
    readonly StandIns?: number;
    readonly Spares?: number;
}
interface CountsView {
    readonly Instances: number;
    readonly Healthy: number;
    readonly UpToDate: number;
    readonly Launching: number;
    readonly Booting: number;
    readonly Waiting: number;
    readonly Unhealthy: number;
    readonly Unknown: number;
    readonly Absent: number;
    readonly Leaving: number;
    readonly Standby: number;
    readonly Stopped: number;
}
interface FreezeView {
    readonly Reason: string;
    readonly Until?: string;
    readonly Fleet: boolean;
    readonly Observes?: true;
}
interface FailureView {
    readonly Drain?: true;
    readonly Revision: number;
    readonly Cause: string;
    readonly Instance?: string;
}
interface InstanceView {
    readonly ID: string;
    readonly LogicalID?: string;
    readonly State: string;
    readonly Health: 'healthy' | 'unhealthy' | 'unknown';
    readonly ConfigHash?: string;
    readonly UpToDate: boolean;
    readonly AdoptedAsIs?: true;
    readonly Bucket: string;
    readonly Status?: string;
    readonly ReplacedAt?: string;
    readonly Reason?: string;
    readonly ProviderID?: string;
    readonly Zone?: string;
    readonly PrivateIP?: string;
    readonly InstanceType?: string;
    readonly Spot?: true;
    readonly LaunchedAt?: string;
    readonly Proving?: true;
    readonly CheckWaived?: true;
    readonly StandIn?: 'stand-in' | 'spare';
    readonly Leader?: true;
    readonly Retained?: true;
    readonly Aside?: readonly AsideView[];
    readonly WaitsFor?: {
        readonly Hook: HookName;
        readonly Until: string;
        readonly Trouble?: string;
    };
}
interface AsideView {
    readonly As: AsideAs;
    readonly Until: string;
    readonly Reason: string;
    readonly By?: string;
}
interface VolumeView {
    readonly ID: string;
    readonly Group: string;
    readonly LogicalID: string;
    readonly Name: string;
    readonly State: string;
    readonly Used: boolean;
    readonly Zone: string;
    readonly SizeGiB?: number;
    readonly Type?: string;
    readonly MonthlyUSD?: number;
    readonly Instance?: string;
    readonly CopyOf?: string;
    readonly Delete?: string;
}
interface RolloutView {
    readonly Status: string;
    readonly From: number;
    readonly To: number;
    readonly Replaced: number;
    readonly Total: number;
    readonly Reason: string;
    readonly Phase: string;
    readonly Failures: number;
    readonly LastFailed?: string;
    readonly Failure?: FailureView;
    readonly WaitsFor?: string;
    readonly Until?: string;
    readonly StartedAt: string;
    readonly EndedAt?: string;
    readonly AwaitsApproval: boolean;
    readonly FailedRevision?: number;
    readonly Acknowledged?: true;
    readonly IsRollback: boolean;
    readonly Execution: number;
    readonly CanarySize?: number;
    readonly CanaryBakeSeconds?: number;
    readonly BakeSeconds?: number;
    readonly Opportunistic?: true;
    readonly Checkpoints: readonly {
        readonly AtPercent: number;
        readonly Wait: 'approval' | number;
        readonly Passed: boolean;
    }[];
}
interface BudgetView {
    readonly MaxUnavailable: number;
    readonly Floor: number;
    readonly Ceiling: number;
    readonly MaxUnhealthy: number;
}
interface BackupView {
    readonly Newest?: {
        readonly At: string;
        readonly URL: string;
        readonly Bytes: number;
        readonly From?: string;
        readonly GapFrom?: string;
    };
    readonly Due: string;
    readonly Running?: {
        readonly Since: string;
        readonly Instance: string;
    };
    readonly Failed?: {
        readonly Times: number;
        readonly Reason: string;
    };
    readonly Late?: true;
}
interface WaitView {
    readonly Work: string;
    readonly Cause: string;
    readonly Reason: string;
    readonly Count: number;
    readonly Instances?: readonly string[];
    readonly What: string;
    readonly Why: string;
    readonly Until?: string;
    readonly Polled?: true;
    readonly NeedsOperator?: true;
    readonly InReasons?: true;
}
interface GroupView {
    readonly ID: string;
    readonly Watch: string;
    readonly Revision: number;
    readonly ConfigHash: string;
    readonly CommittedAt?: string;
    readonly Images?: readonly string[];
    readonly InstanceTypes?: readonly string[];
    readonly Flavor: string;
    readonly InstancePlugin?: string;
    readonly Declared: number;
    readonly LogicalIDs?: readonly string[];
    readonly State?: StateView;
    readonly Counts?: CountsView;
    readonly Converged: boolean;
    readonly Divergence: number;
    readonly DivergentSince?: string;
    readonly Reasons: readonly string[];
    readonly ReasonKinds?: readonly {
        readonly Kind: LineTag['kind'];
        readonly Volumes?: readonly string[];
        readonly Aside?: true;
    }[];
    readonly Waits?: readonly WaitView[];
    readonly NotObservedSince?: string;
    readonly Instances: readonly InstanceView[];
    readonly Foreign: readonly string[];
    readonly Freeze?: FreezeView;
    readonly Breaker?: {
        readonly Since: string;
        readonly Reason: string;
    };
    readonly BreakerOverrideUntil?: string;
    readonly Budget: BudgetView;
    readonly GrowsLater?: {
        readonly Count: number;
        readonly LogicalIDs?: readonly string[];
    };
    readonly Scaling?: {
        readonly Min: number;
        readonly Max: number;
        readonly Until?: string;
        readonly Because?: string;
        readonly BecauseAt?: string;
        readonly UnknownSince?: string;
        readonly SmallerAt?: string;
        readonly Short?: ShortView;
    };
    readonly Tags?: readonly {
        readonly Key: string;
        readonly Value: string;
    }[];
    readonly ScalingRules?: readonly {
        readonly Alarm: string;
        readonly Adds: boolean;
        readonly State: string;
    }[];
    readonly Spot?: {
        readonly Instances: number;
        readonly Wanted: number;
        readonly Because?: string;
    };
    readonly Backup?: BackupView;
    readonly RestoredFrom?: {
        readonly From: string;
        readonly Time?: string;
        readonly Pending?: true;
    };
    readonly Warm?: {
        readonly Ready: number;
        readonly Wanted: number;
        readonly Because?: string;
    };
    readonly Refresh?: {
        readonly Due: string;
        readonly WaitsFor?: string;
    };
    readonly OpenOrders: readonly {
        readonly Kind: string;
        readonly Reason: string;
        readonly Since: string;
        readonly Instance?: string;
        readonly Count?: number;
        readonly LogicalID?: string;
        readonly Blocked?: string;
    }[];
    readonly Rollout?: RolloutView;
    readonly QuorumLost?: string;
    readonly ClusterAlarm?: string;
    readonly Steady?: number;
    readonly Untried?: true;
    readonly UntriedImages?: readonly string[];
}
interface ShortView {
    readonly Allowed: number;
    readonly Minutes: number;
    readonly MinutesShort: number;
    readonly BootSeconds?: number;
    readonly Forecast?: {
        readonly At: string;
        readonly Instances: number;
        readonly Reserve: number;
        readonly Cautious?: true;
    };
    readonly Pattern?: {
        readonly Saving: number;
        readonly NextGrowth?: {
            readonly At: string;
            readonly Instances: number;
        };
    };
}
interface LoadHistory {
    readonly From: string;
    readonly Loads: readonly {
        readonly Source: string;
        readonly Totals: readonly (number | null)[];
    }[];
}
interface EvacuationView {
    readonly Zone: string;
    readonly Since: string;
    readonly Until: string;
    readonly Reason: string;
    readonly By?: string;
    readonly Groups: readonly {
        readonly ID: string;
        readonly Leaving: readonly string[];
        readonly Draining?: readonly string[];
        readonly Terminating?: readonly string[];
        readonly Blocked?: {
            readonly Name: string;
            readonly Cause: string;
        };
        readonly Staying: readonly {
            readonly Instance: string;
            readonly Why: string;
        }[];
        readonly Frozen?: string;
    }[];
    readonly Unreadable?: readonly string[];
}
interface SizeHistory {
    readonly ID: string;
    readonly From: string;
    readonly Until: string;
    readonly Sizes: readonly {
        readonly At: string;
        readonly Size: number;
    }[];
    readonly Running?: readonly {
        readonly At: string;
        readonly Count: number;
    }[];
    readonly Limits: readonly {
        readonly At: string;
        readonly Min: number;
        readonly Max: number;
    }[];
    readonly Needs?: {
        readonly EverySeconds: number;
        readonly Instances: readonly (number | null)[];
    };
    readonly Expected?: {
        readonly EverySeconds: number;
        readonly Instances: readonly (number | null)[];
    };
}
interface GroupLine {
    readonly ID: string;
    readonly Revision?: number;
    readonly Watch: string;
    readonly Declared: number;
    readonly Instances: number;
    readonly Healthy: number;
    readonly UpToDate: number;
    readonly State?: StateView;
    readonly Counts?: CountsView;
    readonly Digest?: string;
    readonly Converged: boolean;
    readonly Divergence: number;
    readonly NotObservedSince?: string;
    readonly Frozen: boolean;
    readonly Freeze?: FreezeView;
    readonly BreakerOpen: boolean;
    readonly QuorumLost?: true;
    readonly Rollout?: string;
    readonly SpotMissing?: string;
}
interface ByView {
    readonly Kind: 'caller' | 'stated' | 'upload';
    readonly Name: string;
}
interface RevisionView {
    readonly Revision: number;
    readonly ConfigHash: string;
    readonly At: string;
    readonly Origin: string;
    readonly By?: ByView;
    readonly Message?: string;
    readonly Signatures?: readonly {
        readonly Name: string;
        readonly At: string;
        readonly Key: string;
    }[];
    readonly Unsigned?: 'template' | 'emergency';
    readonly Current: boolean;
    readonly Steady: boolean;
    readonly RollbackTarget?: true;
    readonly RolledBack?: true;
    readonly Untried?: true;
    readonly Failure?: FailureView;
    readonly Rollout?: {
        readonly Status: string;
        readonly Reason: string;
        readonly From: number;
        readonly Replaced: number;
        readonly Total: number;
        readonly StartedAt: string;
        readonly EndedAt?: string;
    };
}
interface EventView {
    readonly Key: string;
    readonly Time: string;
    readonly Event: string;
    readonly Group: string;
    readonly Instance?: string;
    readonly Reason: string;
    readonly By?: ByView;
    readonly Instances?: readonly string[];
    readonly Pool?: string;
    readonly SpotFull?: boolean;
}
interface InstanceDescriptionView {
    readonly ID: string;
    readonly LogicalID?: string;
    readonly State: string;
    readonly Tags: Readonly<Record<string, string>>;
    readonly Properties?: Json;
}

interface ClusterMemberView {
    readonly Name: string;
    readonly Instance?: string;
    readonly Address?: string;
    readonly Role: string;
    readonly Votes: boolean;
    readonly Reachable: boolean;
    readonly Leader: boolean;
}
interface ClusterReport {
    readonly Quorum: 'kept' | 'lost' | 'unknown';
    readonly Reason?: string;
    readonly AllEnded?: true;
    readonly NoRecovery?: string;
    readonly ByLeader?: true;
    readonly Sharded?: true;
    readonly Members: readonly ClusterMemberView[];
}
interface GaugesView {
    readonly Disks?: readonly {
        readonly Mount: string;
        readonly UsedBytes: number;
        readonly FreeBytes: number;
    }[];
    readonly Synchronous?: true;
    readonly LagBytes?: number;
}
interface SurvivorView {
    readonly ID: string;
    readonly Role: 'voter' | 'learner' | 'none' | 'unknown';
    readonly Position?: string;
    readonly Recommended?: true;
    readonly Loses?: string;
    readonly Refused?: string;
    readonly Silent?: true;
}

interface SpecDocument {
    readonly ID: string;
    readonly Properties: Json;
}
interface Idempotent {
    readonly RequestId?: string;
}
interface Signed {
    readonly Document?: string;
    readonly Signatures?: readonly string[];
}
interface Stacked {
    readonly Stack?: {
        readonly Version: string;
        readonly Replaces?: string;
        readonly RollsBack?: boolean;
        readonly Resource?: string;
        readonly Creates?: boolean;
        readonly Since?: number;
        readonly Leaves?: string;
    };
}
interface StackDelete {
    readonly Stack?: {
        readonly Resource: string;
        readonly Keeps?: boolean;
        readonly Request?: string;
        readonly Cancels?: {
            readonly Version: string;
            readonly Takeover: string;
            readonly Since: number;
        };
    };
}
interface SignedDocument extends Signed {
    readonly Document: string;
    readonly Name?: string;
}
interface Described {
    readonly Message?: string;
}
interface Growing {
    readonly AskToGrow?: boolean;
}
interface Api {
    'Group.CommitGroups': {
        params: Idempotent & Growing & Described & Signed & {
            Specs?: readonly SpecDocument[];
            Documents?: readonly SignedDocument[];
            Pretend?: boolean;
            Confirm?: boolean;
            IfRevision?: number;
            OnlyChanged?: boolean;
            Strict?: boolean;
            Files?: Readonly<Record<string, string>>;
            Edited?: boolean;
        };
        result: {
            Groups: readonly Committed[];
        };
    };
    'Group.CommitGroup': {
        params: Idempotent & Growing & Signed & Described & Stacked & {
            Spec?: SpecDocument;
            Pretend?: boolean;
            Confirm?: boolean;
        };
        result: Committed;
    };
    'Group.DescribeUpdate': {
        params: Signed & {
            Spec?: SpecDocument;
        };
        result: Committed;
    };
    'Group.Update': {
        params: Idempotent & Signed & {
            Spec?: SpecDocument;
            Confirm?: boolean;
        };
        result: Committed;
    };
    'Group.Watch': {
        params: Idempotent & Signed & {
            Spec?: SpecDocument;
            ID?: string;
            Confirm?: boolean;
        };
        result: Committed;
    };
    'Group.Unwatch': {
        params: Idempotent & StackDelete & {
            ID: string;
        };
        result: {
            ID: string;
            Kept?: true;
            Volumes?: readonly VolumeView[];
        };
    };
    'Group.FreeGroup': {
        params: Idempotent & {
            ID: string;
        };
        result: {
            ID: string;
            Volumes?: readonly VolumeView[];
        };
    };
    'Group.Inspect': {
        params: {
            ID: string;
            Revision?: number;
        };
        result: {
            ID: string;
            Revision: number;
            Spec: SpecDocument;
        };
    };
    'Group.InspectGroups': {
        params: Record<string, never>;
        result: {
            Groups: readonly {
                ID: string;
                Revision: number;
                Spec: SpecDocument;
            }[];
        };
    };
    'Group.DescribeGroup': {
        params: {
            ID: string;
            Fresh?: boolean;
        };
        result: GroupView;
    };
    'Group.List': {
        params: {
            ID?: string;
        };
        result: {
            Groups: readonly GroupLine[];
            Fleet?: readonly FleetProblemView[];
        };
    };
    'Group.History': {
        params: {
            ID: string;
        };
        result: {
            ID: string;
            Revisions: readonly RevisionView[];
        };
    };
    'Group.Signers': {
        params: Record<string, never>;
        result: {
            ControlPlane: string;
            Threshold: number;
            Keys: readonly {
                Name: string;
                Key: string;
            }[];
        };
    };
    'Group.Events': {
        params: {
            ID: string;
            After?: string;
            Before?: string;
            Limit?: number;
        };
        result: {
            Events: readonly EventView[];
        };
    };
    'Group.Size': {
        params: {
            ID: string;
        };
        result: {
            ID: string;
            Size: number;
        };
    };
    'Group.SizeHistory': {
        params: {
            ID: string;
            Hours?: number;
        };
        result: SizeHistory;
    };
    'Group.LoadHistory': {
        params: {
            Spec: SpecDocument;
            Hours?: number;
        };
        result: LoadHistory;
    };
    'Group.SetSize': {
        params: Idempotent & Growing & {
            ID: string;
            Size: number;
            For?: string;
            Confirm?: boolean;
            Pretend?: boolean;
        };
        result: Committed;
    };
    'Group.Destroy': {
        params: Idempotent & StackDelete & {
            ID: string;
            SkipHooks?: boolean;
            Pretend?: boolean;
            Together?: readonly string[];
        };
        result: {
            ID: string;
            Instances: number;
            Kept?: true;
            Retained?: readonly string[];
            Volumes?: readonly VolumeView[];
            Warnings?: readonly string[];
            RisksQuorum?: true;
            KeepsParameters?: true;
        };
    };
    'Group.StopUpdate': {
        params: Idempotent & {
            ID: string;
        };
        result: {
            ID: string;
        };
    };
    'Group.Resume': {
        params: Idempotent & {
            ID: string;
            WithoutCanary?: boolean;
        };
        result: {
            ID: string;
            Approved: boolean;
            Warnings?: readonly string[];
        };
    };
    'Group.Rollback': {
        params: Idempotent & {
            ID: string;
            Revision?: number;
            Confirm?: boolean;
            Pretend?: boolean;
        };
        result: Committed;
    };
    'Group.Restart': {
        params: Idempotent & {
            ID: string;
            Confirm?: boolean;
            Pretend?: boolean;
        };
        result: Committed;
    };
    'Group.DestroyInstances': {
        params: Idempotent & {
            ID: string;
            Instances: readonly string[];
            Confirm?: boolean;
            Pretend?: boolean;
        };
        result: Committed;
    };
    'Group.ReplaceInstances': {
        params: Idempotent & {
            ID: string;
            Instances: readonly string[];
            Shrink?: boolean;
            Confirm?: boolean;
            Pretend?: boolean;
        };
        result: Committed;
    };
    'Group.SetInstanceHealth': {
        params: Idempotent & {
            ID: string;
            Instance: string;
            HealthStatus: 'Healthy' | 'Unhealthy';
            Reason?: string;
            ShouldRespectGracePeriod?: boolean;
        };
        result: {
            ID: string;
            Instance: string;
            HealthStatus: 'Healthy' | 'Unhealthy';
            Waits?: string;
            Changed: boolean;
        };
    };
    'Group.SetAside': {
        params: Idempotent & {
            ID: string;
            Instance: string;
            As: AsideAs;
            Reason: string;
            For?: string;
        };
        result: {
            ID: string;
            Instance: string;
            As: AsideAs;
            Until: string;
        };
    };
    'Group.TakeBack': {
        params: Idempotent & {
            ID: string;
            Instance: string;
            As: AsideAs;
        };
        result: {
            ID: string;
            Instance: string;
            As: AsideAs;
            Changed: boolean;
        };
    };
    'Group.CompleteHook': {
        params: Idempotent & {
            ID: string;
            Instance: string;
            Hook: HookName;
            Result: HookResult;
            Reason?: string;
            Token?: string;
        };
        result: {
            ID: string;
            Instance: string;
            Hook: HookName;
            Result: HookResult;
            Accepted: boolean;
            Reason?: string;
            Until?: string;
        };
    };
    'Group.Freeze': {
        params: Idempotent & {
            ID?: string;
            Reason: string;
            For?: string;
        };
        result: {
            Groups: readonly string[];
            Until?: string;
            Warnings?: readonly string[];
        };
    };
    'Group.Thaw': {
        params: Idempotent & {
            ID?: string;
        };
        result: {
            Groups: readonly string[];
            Warnings?: readonly string[];
        };
    };
    'Group.Evacuate': {
        params: Idempotent & {
            Zone: string;
            For?: string;
            Reason?: string;
            Pretend?: boolean;
        };
        result: EvacuationView;
    };
    'Group.EndEvacuation': {
        params: Idempotent & {
            Zone: string;
        };
        result: {
            Zone: string;
            Changed: boolean;
        };
    };
    'Group.Evacuations': {
        params: Readonly<Record<string, never>>;
        result: {
            Evacuations: readonly EvacuationView[];
        };
    };
    'Group.OverrideBreaker': {
        params: Idempotent & {
            ID: string;
            For: string;
        };
        result: {
            ID: string;
            Until: string;
            Warnings?: readonly string[];
        };
    };
    'Group.DeclareEmergency': {
        params: {
            Reason: string;
        };
        result: {
            Until: string;
        };
    };
    'Instance.Validate': {
        params: {
            Properties: Json;
        };
        result: {
            Valid: true;
            Warnings: readonly string[];
        };
    };
    'Instance.Provision': {
        params: Idempotent & {
            Properties: Json;
            Tags: Readonly<Record<string, string>>;
            Init?: string;
            LogicalID?: string;
        };
        result: {
            ID: string;
        };
    };
    'Instance.Destroy': {
        params: Idempotent & {
            IDs: readonly string[];
            Reason?: string;
        };
        result: {
            Destroyed: readonly string[];
        };
    };
    'Instance.DescribeInstances': {
        params: {
            Tags?: Readonly<Record<string, string>>;
            Properties?: boolean;
            Limit?: number;
            After?: string;
        };
        result: {
            Instances: readonly InstanceDescriptionView[];
            Next?: string;
        };
    };
    'Volume.List': {
        params: {
            ID?: string;
        };
        result: {
            Volumes: readonly VolumeView[];
        };
    };
    'Volume.Forget': {
        params: Idempotent & {
            ID: string;
            Volume: string;
        };
        result: {
            ID: string;
            Volume: string;
        };
    };
    'Flavor.Validate': {
        params: {
            Plugin: string;
            Properties: Json;
            Allocation: Json;
        };
        result: {
            Valid: true;
            Experimental?: string;
        };
    };
    'Flavor.Prepare': {
        params: {
            Plugin: string;
            Properties: Json;
            Allocation: Json;
            LogicalID?: string;
            Group?: string;
        };
        result: {
            Init: string;
            Tags: Readonly<Record<string, string>>;
        };
    };
    'Flavor.Healthy': {
        params: {
            ID: string;
            Instances?: readonly string[];
        };
        result: {
            Instances: readonly ({
                ID: string;
                Health: string;
                Reason: string;
                Output?: string;
            } & GaugesView)[];
            Cluster?: ClusterReport;
            Survivors?: readonly SurvivorView[];
            OtherGroups?: readonly string[];
        };
    };
    'Flavor.Recover': {
        params: {
            ID: string;
            Instance: string;
            Confirm: string;
        };
        result: {
            ID: string;
            Instance: string;
            Reason: string;
            AllEnded?: true;
        };
    };
    'Flavor.Restore': {
        params: {
            ID: string;
            From: string;
            Confirm: string;
            Resume?: string;
        };
        result: {
            ID: string;
            Instance: string;
            Reason: string;
            Resume?: string;
            Failed?: true;
            Warnings?: readonly string[];
        };
    };
    'Flavor.Retire': {
        params: {
            ID: string;
            Address: string;
            Confirm: string;
        };
        result: {
            ID: string;
            Address: string;
        };
    };
    'Flavor.RotateTokens': {
        params: {
            ID: string;
        };
        result: {
            ID: string;
        };
    };
}
type Method = keyof Api;
type Params<M extends Method> = Api[M]['params'];
type Result<M extends Method> = Api[M]['result'];
interface RpcRequest {
    readonly jsonrpc: '2.0';
    readonly id?: string | number | null;
    readonly method: string;
    readonly params?: unknown;
    readonly caller?: {
        readonly Stated?: string;
        readonly Proof?: CallerProof;
    };
}
interface RpcFailure {
    readonly code: number;
    readonly message: string;
    readonly data?: {
        readonly name: string;
        readonly issues?: readonly {
            path: string;
            message: string;
        }[];
        readonly transient?: boolean;
    };
}
type RpcResponse = {
    readonly jsonrpc: '2.0';
    readonly id: string | number | null;
    readonly result: unknown;
} | {
    readonly jsonrpc: '2.0';
    readonly id: string | number | null;
    readonly error: RpcFailure;
};
declare const RPC_CODES: Readonly<Record<string, number>>;

export { RPC_CODES };
export type { Api, AsideView, BackupView, BudgetView, ByView, Committed, CountsView, EvacuationView, EventView, FailureView, FleetProblemView, FreezeView, GroupLine, GroupView, InstanceDescriptionView, InstanceView, LoadHistory, Method, NextStepView, Params, ProblemView, Result, RevisionView, RolloutView, RpcFailure, RpcRequest, RpcResponse, ShortView, SignedDocument, SizeHistory, SpecDocument, StateView, StepView, VolumeView, WaitView };
