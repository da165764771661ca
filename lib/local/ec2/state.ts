import type { Instant } from '../../core/base/ids.js';
import { MAX_INJECTED_READ_LAG_MS } from '../faults/fault-rule.js';
import { type AddressAllocator, newAddressAllocator } from './addresses.js';
import {
  currentInstanceVersion,
  type InstanceLaunchFacts,
  type InstanceVersion,
  type StoredInstance,
} from './instance-item.js';
import { createInstanceIndexByLaunch } from './launch-order.js';

/** All instances that EC2 describes, with indexes that keep large fleets quick. */
export interface InstanceTable {
  /** All instances, in launch order. */
  all(): Iterable<StoredInstance>;
  get(id: string): StoredInstance | undefined;
  /** The instances that have ever had this tag, in launch order. */
  everTagged(key: string, value: string): readonly StoredInstance[];
  /** The instances of a client token, in launch order. */
  launchedBy(token: string): readonly StoredInstance[];
  add(facts: InstanceLaunchFacts, first: InstanceVersion): StoredInstance;
  /** Adds a version; a change of state raises the epoch. */
  change(item: StoredInstance, now: Instant, change: Partial<InstanceVersion>): void;
  releaseAddress(item: StoredInstance): void;
  forget(item: StoredInstance): void;
  restore(items: readonly StoredInstance[]): void;
}

export type Ec2State = InstanceTable & { readonly addresses: AddressAllocator };

/**
 * Creates an empty table of instances and addresses.
 * @param isKept whether an address belongs to an interface that outlives instances.
 */
export function newEc2State(isKept: (subnet: string, address: string) => boolean = () => false): Ec2State {
  const items = new Map<string, StoredInstance>();
  const tagged = createInstanceIndexByLaunch();
  const byToken = createInstanceIndexByLaunch();
  const indexedUnder = new Map<StoredInstance, Set<string>>();
  const addresses = newAddressAllocator();

  const tagKey = (key: string, value: string) => `${key}\n${value}`;
  const indexTags = (item: StoredInstance, tags: Readonly<Record<string, string>>) => {
    const keys = indexedUnder.get(item) ?? new Set();
    indexedUnder.set(item, keys);
    for (const [key, value] of Object.entries(tags)) {
      keys.add(tagKey(key, value));
      tagged.put(tagKey(key, value), item);
    }
  };
  const insert = (item: StoredInstance) => {
    const { facts } = item;
    items.set(facts.id, item);
    for (const version of item.versions) indexTags(item, version.tags);
    if (facts.token !== undefined) byToken.put(facts.token, item);
    if (item.holdsAddress) addresses.take(facts.subnet, facts.privateIp);
  };

  return {
    addresses,
    all: () => items.values(),
    get: (id) => items.get(id),
    everTagged: (key, value) => tagged.of(tagKey(key, value)),
    launchedBy: (token) => byToken.of(token),
    add: (facts, first) => {
      const item: StoredInstance = { facts, versions: [first], holdsAddress: true, epoch: 0 };
      insert(item);
      return item;
    },
    change: (item, now, change) => {
      const before = currentInstanceVersion(item);
      if (change.state !== undefined && change.state !== before.state) item.epoch += 1;
      const after: InstanceVersion = { ...before, ...change, since: now };
      if (change.tags) indexTags(item, after.tags);
      item.versions.push(after);
      const oldest = now - MAX_INJECTED_READ_LAG_MS;
      while (item.versions.length > 1 && (item.versions[1]?.since ?? now) < oldest) item.versions.shift();
    },
    releaseAddress: (item) => {
      if (!item.holdsAddress) return;
      item.holdsAddress = false;
      const { subnet, privateIp } = item.facts;
      if (!isKept(subnet, privateIp)) addresses.release(subnet, privateIp);
    },
    forget: (item) => {
      items.delete(item.facts.id);
      if (item.facts.token !== undefined) byToken.drop(item.facts.token, item);
      for (const key of indexedUnder.get(item) ?? []) tagged.drop(key, item);
      indexedUnder.delete(item);
    },
    restore: (kept) => {
      for (const item of kept) insert(item);
    },
  };
}
