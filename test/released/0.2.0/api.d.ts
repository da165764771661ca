interface CallerProof {
    readonly Credential: string;
    readonly Date: string;
    readonly Signature: string;
    readonly Token?: string;
}

declare const HOOK_NAMES: readonly ['BeforeService', 'BeforeEnd'];
type HookName = (typeof HOOK_NAMES)[number];
declare const HOOK_RESULTS: readonly ['done', 'fail', 'more'];
type HookResult = (typeof HOOK_RESULTS)[number];

type Json = null | boolean | number | string | readonly Json[] | {
    readonly [key: string]: Json | undefined;
};

declare const ASIDE_AS: readonly ['protected', 'standby', 'detached'];
type AsideAs = (typeof ASIDE_AS)[number];

interface Committed {
    readonly ID: string;
    readonly Plan: string;
    readonly Changed: boolean;
    readonly Destroys: number;
    readonly Warnings: readonly string[];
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
    readonly Reason?: string;
    readonly Zone?: string;
    readonly PrivateIP?: string;
    readonly InstanceType?: string;
    readonly Spot?: true;
    readonly LaunchedAt?: string;
    readonly Proving?: true;
    readonly Leader?: true;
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
    readonly WaitsFor?: string;
    readonly Until?: string;
    readonly StartedAt: string;
    readonly EndedAt?: string;
    readonly AwaitsApproval: boolean;
    readonly FailedRevision?: number;
    readonly IsRollback: boolean;
    readonly Execution: number;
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
interface GroupView {
    readonly ID: string;
    readonly Watch: string;
    readonly Revision: number;
    readonly ConfigHash: string;
    readonly Flavor: string;
    readonly Declared: number;
    readonly LogicalIDs?: readonly string[];
    readonly Converged: boolean;
    readonly Divergence: number;
    readonly DivergentSince?: string;
    readonly Reasons: readonly string[];
    readonly NotObservedSince?: string;
    readonly Instances: readonly InstanceView[];
    readonly Foreign: readonly string[];
    readonly Freeze?: {
        readonly Reason: string;
        readonly Until?: string;
        readonly Fleet: boolean;
    };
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
        readonly SmallerAt?: string;
    };
    readonly Spot?: {
        readonly Instances: number;
        readonly Wanted: number;
        readonly Because?: string;
    };
    readonly Backup?: BackupView;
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
    }[];
    readonly Rollout?: RolloutView;
    readonly QuorumLost?: string;
    readonly Steady?: number;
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
        readonly Staying: readonly {
            readonly Instance: string;
            readonly Why: string;
        }[];
        readonly Frozen?: string;
    }[];
}
interface SizeHistory {
    readonly ID: string;
    readonly From: string;
    readonly Until: string;
    readonly Sizes: readonly {
        readonly At: string;
        readonly Size: number;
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
}
interface GroupLine {
    readonly ID: string;
    readonly Watch: string;
    readonly Declared: number;
    readonly Instances: number;
    readonly Healthy: number;
    readonly UpToDate: number;
    readonly Converged: boolean;
    readonly Divergence: number;
    readonly NotObservedSince?: string;
    readonly Frozen: boolean;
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
    readonly Signatures?: readonly {
        readonly Name: string;
        readonly At: string;
        readonly Key: string;
    }[];
    readonly Unsigned?: 'template' | 'emergency';
    readonly Current: boolean;
    readonly Steady: boolean;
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
    readonly Members: readonly ClusterMemberView[];
}

interface SpecDocument {
    readonly ID: string;
    readonly Properties: Json;
}
interface Asking {
    readonly RequestId?: string;
}
interface Signed {
    readonly Document?: string;
    readonly Signatures?: readonly string[];
}
interface Growing {
    readonly AskToGrow?: boolean;
}
interface Api {
    'Group.CommitGroups': {
        params: Asking & Growing & Signed & {
            Specs?: readonly SpecDocument[];
            Pretend?: boolean;
            Confirm?: boolean;
        };
        result: {
            Groups: readonly Committed[];
        };
    };
    'Group.CommitGroup': {
        params: Asking & Growing & Signed & {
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
        params: Asking & Signed & {
            Spec?: SpecDocument;
            Confirm?: boolean;
        };
        result: Committed;
    };
    'Group.Watch': {
        params: Asking & Signed & {
            Spec?: SpecDocument;
            ID?: string;
            Confirm?: boolean;
        };
        result: Committed;
    };
    'Group.Unwatch': {
        params: Asking & {
            ID: string;
        };
        result: {
            ID: string;
            Volumes?: readonly VolumeView[];
        };
    };
    'Group.FreeGroup': {
        params: Asking & {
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
    'Group.SetSize': {
        params: Asking & Growing & {
            ID: string;
            Size: number;
            For?: string;
            Confirm?: boolean;
            Pretend?: boolean;
        };
        result: Committed;
    };
    'Group.Destroy': {
        params: Asking & {
            ID: string;
            SkipHooks?: boolean;
        };
        result: {
            ID: string;
            Instances: number;
            Volumes?: readonly VolumeView[];
        };
    };
    'Group.StopUpdate': {
        params: Asking & {
            ID: string;
        };
        result: {
            ID: string;
        };
    };
    'Group.Resume': {
        params: Asking & {
            ID: string;
        };
        result: {
            ID: string;
            Approved: boolean;
        };
    };
    'Group.Rollback': {
        params: Asking & {
            ID: string;
            Revision?: number;
            Confirm?: boolean;
            Pretend?: boolean;
        };
        result: Committed;
    };
    'Group.Restart': {
        params: Asking & {
            ID: string;
            Confirm?: boolean;
        };
        result: Committed;
    };
    'Group.DestroyInstances': {
        params: Asking & {
            ID: string;
            Instances: readonly string[];
            Confirm?: boolean;
        };
        result: Committed;
    };
    'Group.ReplaceInstances': {
        params: Asking & {
            ID: string;
            Instances: readonly string[];
            Shrink?: boolean;
            Confirm?: boolean;
        };
        result: Committed;
    };
    'Group.SetInstanceHealth': {
        params: Asking & {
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
            Changed: boolean;
        };
    };
    'Group.SetAside': {
        params: Asking & {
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
        params: Asking & {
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
        params: Asking & {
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
        params: Asking & {
            ID?: string;
            Reason: string;
            For?: string;
        };
        result: {
            Groups: readonly string[];
            Until?: string;
        };
    };
    'Group.Thaw': {
        params: Asking & {
            ID?: string;
        };
        result: {
            Groups: readonly string[];
        };
    };
    'Group.Evacuate': {
        params: Asking & {
            Zone: string;
            For?: string;
            Reason?: string;
            Pretend?: boolean;
        };
        result: EvacuationView;
    };
    'Group.EndEvacuation': {
        params: Asking & {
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
        params: Asking & {
            ID: string;
            For: string;
        };
        result: {
            ID: string;
            Until: string;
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
        params: Asking & {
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
        params: Asking & {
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
        };
        result: {
            Instances: readonly InstanceDescriptionView[];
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
        params: Asking & {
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
            Instances: readonly {
                ID: string;
                Health: string;
                Reason: string;
            }[];
            Cluster?: ClusterReport;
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
        };
        result: {
            ID: string;
            Instance: string;
            Reason: string;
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
export type { Api, AsideView, BackupView, BudgetView, ByView, Committed, EvacuationView, EventView, GroupLine, GroupView, InstanceDescriptionView, InstanceView, Method, Params, Result, RevisionView, RolloutView, RpcFailure, RpcRequest, RpcResponse, SizeHistory, SpecDocument, VolumeView };
