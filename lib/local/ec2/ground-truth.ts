import type { Instant } from '../../core/base/ids.js';
import type { InstanceState } from '../../core/member/instance.js';
import type { Tags } from './instance-item.js';

/** The cause of a termination: an API call, an external change (`somebody`), a shutdown from within, or EC2. */
export type EndedBy = 'api' | 'somebody' | 'itself' | 'spot' | 'failed-launch';

/** The true history of one instance. It is kept even after EC2 stops describing the instance. */
export interface BookEntry {
  readonly id: string;
  readonly token?: string;
  readonly launchIndex: number;
  /** The instance was launched by an external change, not by RunInstances. */
  readonly foreign: boolean;
  readonly tagsAtLaunch: Tags;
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
  readonly endedBy?: EndedBy;
  /** The time at which EC2 first accepted `SkipOsShutdown` for it. */
  readonly poweredOffAt?: Instant;
  readonly terminatedAt?: Instant;
}

/** The ground truth for tests' invariants, free of lag and faults. */
export interface Books {
  /** Every instance that has ever existed, in launch order. */
  all(): readonly BookEntry[];
  /** The instances that are pending, running, stopping or stopped. */
  live(): readonly BookEntry[];
  get(id: string): BookEntry | undefined;
  byToken(token: string): readonly BookEntry[];
  /** The instances that were launched with this tag. */
  launchedWith(key: string, value: string): readonly BookEntry[];
  /**
   * The listener runs synchronously for each new or changed entry. Its exceptions reach the caller that made the
   * change.
   */
  onChange(listener: (entry: BookEntry, before: BookEntry | undefined) => void): void;
}

export interface WritableBooks extends Books {
  write(id: string, change: Partial<BookEntry>): void;
  open(entry: BookEntry): void;
  restore(entries: readonly BookEntry[]): void;
}

const ENDING: readonly InstanceState[] = ['shutting-down', 'terminated'];

export function newBooks(): WritableBooks {
  const entries = new Map<string, BookEntry>();
  const listeners: ((entry: BookEntry, before: BookEntry | undefined) => void)[] = [];
  const put = (entry: BookEntry, before?: BookEntry) => {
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
