import type { Instant } from '../../core/base/ids.js';
import type { InstanceState } from '../../core/member/instance.js';
import type { Ec2TagMap } from './instance-item.js';

/** The cause of a termination: an API call, an external change (`somebody`), a shutdown from within, or EC2. */
export type TerminationCause = 'api' | 'somebody' | 'itself' | 'spot' | 'failed-launch';

/** The true history of one instance. It is kept even after EC2 stops describing the instance. */
export interface InstanceHistory {
  readonly id: string;
  readonly token?: string;
  readonly launchIndex: number;
  /** Whether the instance was launched by an external change, and not by RunInstances. */
  readonly foreign: boolean;
  readonly tagsAtLaunch: Ec2TagMap;
  readonly zone: string;
  readonly subnet: string;
  readonly instanceType: string;
  readonly imageId: string;
  readonly privateIp: string;
  readonly launchedAt: Instant;
  readonly state: InstanceState;
  /** The time at which the instance first ran. */
  readonly ranAt?: Instant;
  /** The time at which its termination began. */
  readonly endedAt?: Instant;
  readonly endedBy?: TerminationCause;
  /** The time at which EC2 first accepted `SkipOsShutdown` for it. */
  readonly poweredOffAt?: Instant;
  readonly terminatedAt?: Instant;
}

/** The true history of all instances, unaffected by injected lag and faults. Tests check their invariants against it. */
export interface InstanceGroundTruth {
  /** Every instance that has ever existed, in launch order. */
  all(): readonly InstanceHistory[];
  /** The instances that are pending, running, stopping or stopped. */
  live(): readonly InstanceHistory[];
  get(id: string): InstanceHistory | undefined;
  byToken(token: string): readonly InstanceHistory[];
  /** The instances that were launched with this tag. */
  launchedWith(key: string, value: string): readonly InstanceHistory[];
  /**
   * The listener runs synchronously for each new or changed entry. Its exceptions reach the caller that made the
   * change.
   */
  onChange(listener: (entry: InstanceHistory, before: InstanceHistory | undefined) => void): void;
}

export interface WritableGroundTruth extends InstanceGroundTruth {
  write(id: string, change: Partial<InstanceHistory>): void;
  open(entry: InstanceHistory): void;
  restore(entries: readonly InstanceHistory[]): void;
}

const ENDING: readonly InstanceState[] = ['shutting-down', 'terminated'];

export function newGroundTruth(): WritableGroundTruth {
  const entries = new Map<string, InstanceHistory>();
  const listeners: ((entry: InstanceHistory, before: InstanceHistory | undefined) => void)[] = [];
  const put = (entry: InstanceHistory, before?: InstanceHistory) => {
    entries.set(entry.id, entry);
    for (const listener of listeners) listener(entry, before);
  };
  const all = () => [...entries.values()];
  return {
    all,
    live: () => all().filter(({ state }) => !ENDING.includes(state)),
    get: (id) => entries.get(id),
    byToken: (token) => all().filter((entry) => entry.token === token),
    launchedWith: (key, value) => all().filter(({ tagsAtLaunch }) => tagsAtLaunch[key] === value),
    onChange: (listener) => void listeners.push(listener),
    open: (entry) => put(entry),
    write: (id, change) => {
      const entry = entries.get(id);
      if (entry) put({ ...entry, ...change }, entry);
    },
    restore: (kept) => {
      entries.clear();
      for (const entry of kept) entries.set(entry.id, entry);
    },
  };
}
