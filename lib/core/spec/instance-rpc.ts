import { PluginError, RefusedError } from '../base/errors.js';
import { isJsonObject, type Json, type JsonObject } from '../base/json.js';
import { NoSuchMethodError, rpcResult } from './flavor-rpc.js';

/**
 * The wire format of an instance plugin: InfraKit's `Instance/0.6.1` over JSON-RPC 2.0, one request for each invocation. Keys marked
 * "Extension" are Holdfast's own. InfraKit's plugins ignore them in a request and omit them in a result. Every request also has
 * InfraKit's `Type`, which is empty unless `holdfast up` names one for a socket.
 */
export interface InstanceRpc {
  'Instance.Validate': { params: ValidateParams; result: AcceptedResult };
  'Instance.Provision': { params: ProvisionParams; result: ProvisionResult };
  'Instance.Destroy': { params: DestroyParams; result: AcceptedResult };
  'Instance.DescribeInstances': { params: DescribeParams; result: DescribeResult };
  /** Holdfast's extension to InfraKit's protocol, which returns the plugin's capabilities. A plugin without this method has none. */
  'Instance.Capabilities': { params: Record<never, never>; result: InstanceCapabilities };
  /** Holdfast's extension to InfraKit's protocol, which starts a command on instances. It needs the capability `Run`. */
  'Instance.Run': { params: RunParams; result: AcceptedResult };
  /** Holdfast's extension to InfraKit's protocol, which reads a command's results. It needs the capability `Run`. */
  'Instance.ReadRun': { params: ReadRunParams; result: ReadRunResult };
}

export type InstanceMethod = keyof InstanceRpc;

/** How long the control plane waits for each call. A call that is late may still take effect. */
export const INSTANCE_CALL_TIMEOUT_MS: Readonly<Record<InstanceMethod, number>> = {
  'Instance.Validate': 5_000,
  'Instance.Provision': 20_000,
  'Instance.Destroy': 20_000,
  'Instance.DescribeInstances': 10_000,
  'Instance.Capabilities': 5_000,
  'Instance.Run': 10_000,
  'Instance.ReadRun': 10_000,
};

type Tags = Readonly<Record<string, string>>;

/** The plugin has accepted the request. The work may still be in progress. */
export type AcceptedResult = { readonly OK: boolean };

export type ValidateParams = {
  /** `Instance.Properties` of the document, as written. */
  readonly Properties: Json;
  /** The group's declared size or logical IDs. This is Holdfast's extension to InfraKit's protocol. */
  readonly Allocation?: { readonly Size?: number; readonly LogicalIDs?: readonly string[] };
};

export type ProvisionParams = {
  readonly Spec: {
    readonly Properties: Json;
    /** The tags of the new instance. The plugin must show all of them whenever it lists the instance, from the first listing on. */
    readonly Tags: Tags;
    /** The boot script, as plain text; empty for none. */
    readonly Init: string;
    readonly LogicalID?: string;
  };
  /** Extension: the launch order's ID, at most 64 letters, digits and hyphens. A repeated request has the same bytes. */
  readonly Token?: string;
  /** Extension: Holdfast's ID of the instance, `i-x` and 16 hexadecimal digits. Node scripts expect it from `metadata instance-id`. */
  readonly Member?: string;
};

/** The result of `Instance.Provision`. `ID` is the plugin's own ID of the instance, 1 to 256 printable characters. */
export type ProvisionResult = { readonly ID: string };

export type DestroyParams = {
  /** The plugin's own ID of the instance to destroy. */
  readonly Instance: string;
  readonly Context: { readonly Reason: 'terminate' | 'rolling_update' };
};

export type DescribeParams = {
  /** The tags to filter by: an instance is listed if it has all of them. */
  readonly Tags: Tags;
  readonly Properties: false;
  /** Extension: instance IDs that the plugin should look up directly, and report in `Gone` if they do not exist. */
  readonly Missing?: readonly string[];
};

export const PLUGIN_STATES = ['pending', 'running', 'stopped', 'ending', 'failed'] as const;

/** The state of a plugin's instance. Holdfast terminates one that has `failed`, and counts a failed launch. */
export type PluginState = (typeof PLUGIN_STATES)[number];

export type PluginDescription = {
  readonly ID: string;
  readonly LogicalID?: string | null;
  readonly Tags: Tags;
  /** Extension. @default 'running' */
  readonly State?: PluginState;
  /** Extension: why the instance has stopped, failed or is impaired. */
  readonly Reason?: string;
  /** Extension: the IPv4 address at which other members reach the instance. */
  readonly Address?: string;
  /** Extension: the instance runs, but the provider reports a fault. It counts as a failed status check. */
  readonly Impaired?: boolean;
  /** Extension: `Instance.Run` reaches the instance. @default true while it is running */
  readonly Online?: boolean;
};

export type DescribeResult = {
  /** The complete list. InfraKit's plugins answer `null` for an empty one. */
  readonly Descriptions: readonly PluginDescription[] | null;
  /**
   * Extension for plugins with the capability `Ends`: the IDs from the request's `Missing` that a direct look-up has shown not to
   * exist.
   */
  readonly Gone?: readonly string[];
  /**
   * Extension for plugins with the capability `Ends`: where the plugin looked for instances, such as an engine or a resource group.
   * It has at most 256 characters.
   */
  readonly Scope?: string;
};

export type RunParams = {
  /** Holdfast's ID of the command, at most 64 letters, digits and hyphens. A command starts at most once on each instance. */
  readonly Command: string;
  /** The plugin's own IDs of the instances that run the command, at most 50. */
  readonly Instances: readonly string[];
  /** The name of a node document, such as `etcd-look`. A request never contains a script. */
  readonly Document: string;
  readonly Parameters: Readonly<Record<string, string>>;
  /** How long the command may take to reach an instance. The document has its own limit for the script. */
  readonly TimeoutSeconds?: number;
};

export type ReadRunParams = {
  readonly Command: string;
  /** The plugin's IDs of the instances whose answers are wanted. */
  readonly Instances: readonly string[];
};

export type RunAnswer =
  | { readonly State: 'running' }
  /** The script ran to its end, with any exit code. Each output has at most 24,000 characters. */
  | { readonly State: 'done'; readonly ExitCode: number; readonly Stdout: string; readonly Stderr: string }
  /** The script did not run to its end. `Undelivered` promises that it never started. */
  | { readonly State: 'failed'; readonly Reason: string; readonly Undelivered?: boolean };

/** A command's answers, by the plugin's instance IDs. An unknown command has no answers, which is not an error. */
export type ReadRunResult = { readonly Answers: Readonly<Record<string, RunAnswer>> };

/** The capabilities that a plugin promises. A commit stores them with the revision. */
export type InstanceCapabilities = {
  /** The plugin treats a launch's `Token` as an idempotency key: it never creates a second instance while the first exists. */
  readonly Token?: boolean;
  /** The plugin can confirm that an instance no longer exists, by returning `Gone` and `Scope` from `DescribeInstances`. */
  readonly Ends?: boolean;
  /**
   * The plugin can run Holdfast's node scripts on instances. With `all`, they run within 10 seconds, so that health checks can use
   * them too.
   */
  readonly Run?: 'acts' | 'all';
  /** A logical ID that is an IPv4 address becomes the instance's address. */
  readonly Address?: boolean;
  /** The plugin writes `/etc/holdfast/node.sh` before the boot script runs. */
  readonly Node?: boolean;
  /** An instance is listed and has left `pending` within this time, or never will. @default 900 */
  readonly ProvisionSeconds?: number;
  /** The maximum size of a boot script, in bytes. @default 16384 */
  readonly InitBytes?: number;
};

export const DEFAULT_PROVISION_SECONDS = 900;
export const DEFAULT_INIT_BYTES = 16_384;

/**
 * `error.data.Kind` of a failed call. `refused`, `no-room` and `in-use` promise that nothing was created, by this call or by an earlier
 * one with its token. `throttled` promises that this call did nothing. After any other error the instance may exist.
 */
export const PLUGIN_ERROR_KINDS = ['refused', 'no-room', 'in-use', 'throttled'] as const;

/** The result of a call. @throws {PluginError} with the plugin's message and kind; otherwise as `rpcResult`. */
export const instanceRpcResult = (plugin: string, answer: Json): JsonObject => {
  try {
    return rpcResult(plugin, answer);
  } catch (error) {
    if (!(error instanceof RefusedError) || error instanceof NoSuchMethodError) throw error;
    const said = ['error', 'data', 'Kind'].reduce<Json | undefined>(
      (value, key) => (isJsonObject(value) ? value[key] : undefined),
      answer,
    );
    throw new PluginError(
      error.message,
      PLUGIN_ERROR_KINDS.find((kind) => kind === said),
    );
  }
};

/**
 * The Lambda aliases of an instance plugin's function. Only `reconcile` may invoke `acts`; the other functions use the read-only
 * alias `reads`.
 */
export const PLUGIN_ALIASES = ['reads', 'acts'] as const;

/**
 * Whether a function was invoked through a `reads` alias, by `context.invokedFunctionArn`. The plugin must then refuse `Provision`,
 * `Destroy` and documents that act. On AWS the alias has a prefix, so that control planes can share a function.
 */
export const isInvokedThroughReadOnlyAlias = (invokedFunctionArn: string): boolean =>
  /(?:^|-)reads$/.test(invokedFunctionArn.split(':')[7] ?? '');
