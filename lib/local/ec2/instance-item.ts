import type { CpuOptionsRequest, InstanceMetadataOptionsRequest } from '@aws-sdk/client-ec2';
import type { Instant } from '../../core/base/ids.js';
import type { InstanceState } from '../../core/member/instance.js';

export type CheckStatus = 'ok' | 'impaired' | 'initializing' | 'insufficient-data' | 'not-applicable';

export type Ec2TagMap = Readonly<Record<string, string>>;

/** The immutable facts of an instance, as plain JSON. */
export interface InstanceLaunchFacts {
  readonly id: string;
  /** The launch's number in the whole cloud, by which descriptions are sorted. */
  readonly sequence: number;
  readonly reservation: string;
  readonly zone: string;
  readonly subnet: string;
  readonly vpc: string;
  readonly instanceType: string;
  readonly architecture: string;
  readonly imageId: string;
  readonly token?: string;
  readonly launchIndex: number;
  readonly spotRequest?: string;
  readonly privateIp: string;
  readonly networkInterface: string;
  /** Whether the network interface existed before the instance, and outlives it. */
  readonly keepsInterface?: true;
  readonly publicIp?: string;
  readonly volumes: readonly { readonly id: string; readonly device: string }[];
  readonly keyName?: string;
  readonly securityGroups: readonly { readonly id: string; readonly name: string }[];
  readonly instanceProfile?: string;
  /** The user data in base64. */
  readonly userData?: string;
  readonly metadataOptions?: InstanceMetadataOptionsRequest;
  readonly cpuOptions?: CpuOptionsRequest;
  /**
   * The effect of a shutdown from within.
   * @default stop
   */
  readonly shutdownBehavior?: 'stop' | 'terminate';
  readonly ebsOptimized: boolean;
  readonly monitoring: boolean;
  /** The status that the instance's status checks reach after initializing. The image and injected faults decide it at launch. */
  readonly checksEndAs: 'ok' | 'impaired' | 'initializing' | 'insufficient-data';
}

/** The mutable state of an instance, as plain JSON. Each change creates a new version. */
export interface InstanceVersion {
  readonly since: Instant;
  readonly state: InstanceState;
  readonly launchedAt: Instant;
  readonly tags: Ec2TagMap;
  readonly volumeTags: Ec2TagMap;
  readonly interfaceTags: Ec2TagMap;
  readonly checks: {
    readonly instance: CheckStatus;
    readonly system: CheckStatus;
    /** Since when an attached volume has completed no I/O. */
    readonly ebsImpairedSince?: Instant;
  };
  readonly impairedSince?: Instant;
  /** Set if the machine has crashed: the status check that fails or will fail. */
  readonly crashed?: 'instance' | 'system';
  /**
   * Set if an injected fault delays the termination. Terminating with `Force` completes a `stuck` shutdown, but does not speed up a
   * `slow` one.
   */
  readonly shutdown?: 'slow' | 'stuck';
  readonly protected: boolean | 'stop';
  readonly scheduled?: readonly {
    readonly code: string;
    readonly notBefore: Instant;
    readonly description: string;
  }[];
  readonly stateReason?: { readonly code: string; readonly message: string };
  /** EC2's `StateTransitionReason`; empty for none. */
  readonly transition: string;
  /** Volumes that were attached after the launch. */
  readonly attached?: readonly {
    readonly id: string;
    readonly device: string;
    readonly status: 'attaching' | 'attached';
    readonly at: Instant;
    readonly deleteOnTermination?: boolean | undefined;
  }[];
  /** The devices of the launch's disks that have `DeleteOnTermination: false`. */
  readonly keptDevices?: readonly string[];
}

/** One instance with its recent versions, from which lagging reads are answered. */
export interface StoredInstance {
  readonly facts: InstanceLaunchFacts;
  /** The versions, oldest first. The last is the current state, and always exists. */
  versions: InstanceVersion[];
  /** Whether the instance still holds its private address. */
  holdsAddress: boolean;
  /** A counter that every state change increments. Tasks that were scheduled under an earlier value are cancelled. */
  epoch: number;
}

/** The instance's current state, without lag. */
export const currentInstanceVersion = ({ versions }: StoredInstance): InstanceVersion => {
  const last = versions.at(-1);
  if (!last) throw new Error('an instance without a version');
  return last;
};

/** The instance as it was at a time; `undefined` before it was launched. */
export const instanceVersionAsOf = (
  { versions }: StoredInstance,
  time: Instant,
): InstanceVersion | undefined => {
  for (let index = versions.length - 1; index >= 0; index--) {
    const version = versions[index];
    if (version && version.since <= time) return version;
  }
  return undefined;
};

/** One consistent view of an instance, from which a read is answered. */
export interface InstanceAtVersion {
  readonly item: StoredInstance;
  readonly facts: InstanceLaunchFacts;
  readonly version: InstanceVersion;
}
