import type { RandomSource } from '../../ports/random.js';
import type { FaultInjector } from '../faults/faults.js';
import type { LocalClock } from '../time/clock.js';
import type { ClientTokens } from './client-tokens.js';
import type { WritableGroundTruth } from './ground-truth.js';
import type { InstanceLifecycle } from './lifecycle.js';
import type { Ec2State } from './state.js';
import type { LocalVolumeStore } from './volumes/volume-store.js';
import type { Ec2AccountResources, Ec2Delays } from './world.js';

/** How many items a page holds. */
export interface PageSizes {
  /** The size without MaxResults. It is tiny, to expose callers that do not paginate. */
  readonly byDefault: number;
  /** The upper limit, which is 1000 on EC2 (API Reference, DescribeInstances). */
  readonly atMost: number;
}

/** The state and dependencies that all operations share. */
export interface Ec2Context {
  readonly clock: LocalClock;
  readonly faults: FaultInjector;
  readonly random: RandomSource;
  readonly timing: Ec2Delays;
  readonly pages: PageSizes;
  readonly state: Ec2State;
  readonly books: WritableGroundTruth;
  readonly lifecycle: InstanceLifecycle;
  /** Volumes that outlive instances. */
  readonly volumes: LocalVolumeStore;
  readonly tokens: () => ClientTokens;
  readonly world: () => Ec2AccountResources;
  /** The value of an SSM parameter, for `resolve:ssm:` images. */
  readonly resolveParameter: (name: string) => Promise<string | undefined>;
  /** Creates an ID such as `i-…`. IDs are not ordered. */
  readonly newId: (prefix: string) => string;
  readonly nextSequence: () => number;
}
