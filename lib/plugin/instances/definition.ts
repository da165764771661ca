import type { Allocation } from '../definition.js';

type Awaitable<T> = T | Promise<T>;
type Tags = Readonly<Record<string, string>>;

/** An instance as its provider reports it. */
export interface ProviderInstance {
  /** The provider's own ID, 1 to 256 printable characters. */
  readonly id: string;
  /** All tags that `provision` was given. */
  readonly tags: Tags;
  /** Holdfast destroys an instance that has `failed`, and replaces one that stays `stopped`. @default 'running' */
  readonly state?: 'pending' | 'running' | 'stopped' | 'ending' | 'failed' | undefined;
  /** The reason why the instance has stopped, has failed or is impaired. */
  readonly reason?: string | undefined;
  /** The IPv4 address at which other members reach it. */
  readonly address?: string | undefined;
  /** Whether the provider reports a fault of the running instance, like a failed EC2 status check. */
  readonly impaired?: boolean | undefined;
  /**
   * Whether `run` can reach the instance.
   * @default true while it is running
   */
  readonly online?: boolean | undefined;
}

/** One instance to create. */
export interface ProvisionRequest<Properties> {
  /** Holdfast's ID of the instance: `i-x` and 16 hexadecimal digits. A repeated request has the same name, and no other request does. */
  readonly name: string;
  /** `Instance.Properties` of the document. */
  readonly properties: Properties;
  /**
   * The instance's tags. Store them in the call that creates it, because Holdfast cannot find an instance without them.
   */
  readonly tags: Tags;
  /** The boot script, which runs as root; empty for none. */
  readonly init: string;
  /** The instance's logical ID. It is absent in a group with a `Size`. */
  readonly logicalId?: string;
}

/** A request to run one of Holdfast's built-in scripts on one instance. */
export interface RunRequest {
  /** The instance's ID, as `provision` returned it. */
  readonly id: string;
  /**
   * The command's ID: at most 64 letters, digits and hyphens. Start the script at most once for each ID and instance.
   */
  readonly command: string;
  /** The script to run with bash, as root. */
  readonly script: string;
  /** Kill the script after this long. */
  readonly timeoutSeconds: number;
}

/** The state of a command on one instance. */
export type RunResult =
  | { readonly state: 'running' }
  /** The script ran to its end, with any exit code. */
  | { readonly state: 'done'; readonly exitCode: number; readonly stdout: string; readonly stderr: string }
  /** The script did not run to its end. `undelivered` promises that it never started. */
  | { readonly state: 'failed'; readonly reason: string; readonly undelivered?: boolean };

/** The provider's guarantees that the plugin kit cannot infer from the functions that the plugin defines. */
export interface ProviderPromises {
  /** `provision` never creates a second instance under one `name`, and returns the ID of the first. Holdfast then repeats a lost call. */
  readonly uniqueNames?: boolean;
  /** A logical ID that is an IPv4 address becomes the instance's address. */
  readonly address?: boolean;
  /** The instance has `/etc/holdfast/node.sh` before its boot script runs. */
  readonly nodeFile?: boolean;
  /** A short command ends within 10 seconds, so health checks can use commands. */
  readonly fastCommands?: boolean;
  /**
   * The longest time that a new instance takes to be listed and to leave `pending`. An instance that takes longer never will.
   * @default 900
   */
  readonly provisionSeconds?: number;
  /**
   * The maximum size of a boot script.
   * @default 16384
   */
  readonly initBytes?: number;
}

/** The functions that the author of an instance plugin writes. A function that cannot reach its provider must throw. */
export interface InstancesDefinition<Properties> {
  /** Returns what is wrong with the properties, or nothing. It is called at each commit, and must create nothing. */
  validate?(request: {
    readonly properties: Properties;
    readonly allocation?: Allocation;
  }): Awaitable<string | readonly string[] | undefined>;
  /** Starts to create an instance, and returns its ID without waiting for the boot. Throw a `ProviderError` when nothing was created. */
  provision(request: ProvisionRequest<Properties>): Awaitable<string>;
  /** Starts to remove an instance and all that belongs to it. It must succeed for an instance that is gone. */
  destroy(request: { readonly id: string; readonly reason: 'terminate' | 'rolling_update' }): unknown;
  /**
   * Lists every instance that has these tags, in any state. The result may include other instances, because the plugin kit filters
   * by tags again.
   */
  describe(request: { readonly tags: Tags }): Awaitable<readonly ProviderInstance[]>;
  /** Looks one instance up directly. Returns `undefined` only when the provider says that it does not exist. Needs `scope`. */
  find?(request: { readonly id: string }): Awaitable<ProviderInstance | undefined>;
  /**
   * Names the scope that `describe` and `find` search, such as a server or a project. Holdfast ignores answers from
   * another scope.
   */
  scope?(): Awaitable<string>;
  /** Starts a script on an instance, without waiting for its end. Needs `readRun`. */
  run?(request: RunRequest): unknown;
  /** Returns a command's state and output, or `undefined` if the instance does not know the command. */
  readRun?(request: { readonly id: string; readonly command: string }): Awaitable<RunResult | undefined>;
  /** The provider's guarantees, which enable further features. */
  readonly promises?: ProviderPromises;
}
