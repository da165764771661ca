import type { Instant } from '../../core/base/ids.js';
import type { Random } from '../../ports/random.js';
import type { NodeResult } from '../ssm/agent.js';
import type { LocalClock } from '../time/clock.js';
import type { BootDisk } from './disks.js';
import type { NodeParameters } from './node-parameters.js';
import type { Software } from './software.js';

/** An instance as its software sees it. */
export interface Machine {
  readonly id: string;
  readonly address: string;
  readonly zone: string;
  /** The key with which the running script encrypts secrets. Absent: the AWS managed key. */
  readonly secretsKey?: string;
  /** The mounted volumes that follow the machine's slot. */
  readonly disks?: readonly BootDisk[];
}

/** The environment of the software models: machines, and the network between them. */
export interface Site {
  readonly clock: LocalClock;
  readonly random: Random;
  /** Whether a machine's software is running, even if it is unreachable. */
  isUp(id: string): boolean;
  /** Whether a machine is up and connected. */
  isReachable(id: string): boolean;
  /** How often a machine has booted. */
  bootsOf(id: string): number;
  /** Whether the boot script has mounted the machine's volumes and installed its software. */
  isInstalled(id: string): boolean;
  /** Whether the boot script has exited with an error at the first boot. */
  hasBootFailed(id: string): boolean;
  /** How a machine was lost: `cut-off` from the network, its software `killed`, or its instance `gone`. */
  lossOf(id: string): Loss;
  /** Parameter Store, accessed with the machine's role. */
  parameters(machine: Machine): NodeParameters;
  /** The extra delay for a join that starts now. */
  joinDelayMs(): number;
  /** Persists the models. Call it after every change of a cluster. */
  changed(): void;
}

export type Loss = 'cut-off' | 'killed' | 'gone';

/** One run of a boot script. */
export interface Boot {
  readonly machine: Machine;
  readonly software: Software;
  /** Whether this run of the script is still in progress. */
  isUnderWay(): boolean;
}

/** Answers a document on a machine whose software runs. */
export type AnswerDocument = (
  machine: Machine,
  values: Readonly<Record<string, string>>,
) => NodeResult | Promise<NodeResult>;

/** A model of one software, on all machines that run it. */
export interface SoftwareModel {
  /** The flavors whose boot scripts the model runs. Its state is persisted under the first name. */
  readonly flavors: readonly [string, ...string[]];
  readonly documents: Readonly<Record<string, AnswerDocument>>;
  /** Runs a boot script, on the clock; again when the machine boots again. */
  boot(boot: Boot): Promise<void>;
  /** Called whenever a machine goes up or down, or its reachability changes. */
  settle(): void;
  /** The ground truth, regardless of what health checks report. */
  truth(): readonly ClusterTruth[];
  /** The model's state, as plain JSON. */
  snapshot(): unknown;
  restore(state: unknown): void;
}

/** A cluster's true state. */
export interface ClusterTruth {
  /** The software's name, such as `swarm`. */
  readonly software: string;
  readonly id: string;
  readonly members: readonly {
    readonly name: string;
    readonly instance: string;
    readonly votes: boolean;
    readonly reachable: boolean;
    readonly leader: boolean;
  }[];
  /** Whether the cluster has a quorum, and a leader if it needs one. */
  readonly decides: boolean;
}

export const said = (lines: readonly string[]): NodeResult => ({
  exitCode: 0,
  stdout: [...lines, `end ${lines.length}`, ''].join('\n'),
  stderr: '',
});

export const refused = (exitCode: number, why: string): NodeResult => ({
  exitCode,
  stdout: '',
  stderr: `holdfast: ${why}\n`,
});

/** Adds the note by which a member without a quorum describes its data. Models hold no data, so all voters have the same position. */
export const withData = (result: NodeResult, note: string): NodeResult => ({
  ...result,
  stderr: `holdfast: data ${note}\n${result.stderr}`,
});

export const DONE: NodeResult = { exitCode: 0, stdout: '', stderr: '' };

/** Exit codes that flavors give a meaning to. */
export const QUORUM_REFUSED = 65;
export const CANNOT_SAY = 66;
export const QUORUM_LOST = 67;

/** The interval between a boot script's retries. */
const RETRY_MS = 1_000;

/** Retries a step until it is done, the machine stops or the time is up. A step that throws is retried too. */
export const retryBoot = async (
  site: Pick<Site, 'clock'>,
  { isUnderWay }: Pick<Boot, 'isUnderWay'>,
  limitMs: number,
  step: () => Promise<'done' | 'again'>,
): Promise<void> => {
  for (const until: Instant = site.clock.now() + limitMs; isUnderWay() && site.clock.now() < until; ) {
    const outcome = await step().catch(() => 'again' as const);
    if (outcome === 'done') return;
    await site.clock.sleep(RETRY_MS);
  }
};
