import { isDeepStrictEqual } from 'node:util';
import { ConflictError, NewerSchemaError } from '../../lib/core/base/errors.js';
import type { GroupId, Instant } from '../../lib/core/base/ids.js';
import { availableRateSlots } from '../../lib/core/base/rate-limit.js';
import type { LateCheckCommand, SweepCheckLog } from '../../lib/core/group/check-log.js';
import { changesSharedField } from '../../lib/core/group/fields.js';
import type { GroupEvent } from '../../lib/core/group/group-event.js';
import type { GroupRecord } from '../../lib/core/group/group-record.js';
import { trimToItemLimits } from '../../lib/core/group/item-size.js';
import type { SweepFailure } from '../../lib/core/group/sweep-failure.js';
import { HOOK_FIELDS } from '../../lib/core/member/hooks.js';
import type { InstanceRecord } from '../../lib/core/member/instance.js';
import type { Rollout } from '../../lib/core/rollout.js';
import type { StoredLoadProfile } from '../../lib/core/scaling/pattern/stored-profile.js';
import type { StoredSpec } from '../../lib/core/spec/group-spec.js';
import type { ControlPlaneFailureSeries } from '../../lib/core/state/failure.js';
import type { UnfinishedUpload } from '../../lib/core/state/open-upload.js';
import type { DetachedSet } from '../../lib/core/volumes/snapshot-requests.js';
import { frozenCopy } from '../../lib/local/frozen-copy.js';
import { interceptStoreCalls, type StoreHook } from '../../lib/local/hooked-store.js';
import type {
  FleetRecord,
  GroupStore,
  GroupSummary,
  GroupWriteCondition,
  StoredTrustedSigners,
  UnfinishedGroupsCommit,
} from '../../lib/ports/group-store.js';
import { MAX_OPEN_UPLOADS } from '../../lib/ports/group-store.js';
import type { LaunchRequest } from '../../lib/ports/instance-provider.js';
import type { ListingProgress } from '../../lib/ports/listings.js';

/** How long an event can be read. */
const EVENT_DAYS_MS = 30 * 24 * 3600 * 1000;

interface Versioned<T> {
  readonly schemaVersion: number;
  readonly value: T;
}

interface StoredInstance {
  readonly schemaVersion: number;
  readonly fence: number;
  readonly value: InstanceRecord;
}

/** The table's content. Two stores over one are two processes over one table. */
export interface MemoryTable {
  readonly groups: Map<string, GroupRecord>;
  readonly specs: Map<string, Versioned<StoredSpec>>;
  readonly launches: Map<string, Versioned<LaunchRequest>>;
  readonly instances: Map<GroupId, Map<string, StoredInstance>>;
  readonly rollouts: Map<GroupId, Map<number, Versioned<Rollout>>>;
  readonly failures: Map<string, ControlPlaneFailureSeries>;
  readonly listings: Map<string, ListingProgress>;
  readonly detached: Map<string, readonly DetachedSet[]>;
  readonly late: Map<string, readonly LateCheckCommand[]>;
  readonly profiles: Map<string, Versioned<StoredLoadProfile>>;
  readonly events: Map<string, Map<string, Versioned<GroupEvent>>>;
  readonly openUploads: Map<string, UnfinishedUpload>;
  readonly openCommits: Map<string, Versioned<UnfinishedGroupsCommit>>;
  /** The last place that was taken, by name and pace. */
  readonly lines: Map<string, number>;
  trust?: StoredTrustedSigners;
  fleet: Versioned<FleetRecord> | undefined;
  checkLog?: SweepCheckLog;
  seenAt: Instant | undefined;
  sweepFailure?: SweepFailure | undefined;
}

export const memoryTable = (): MemoryTable => ({
  groups: new Map(),
  specs: new Map(),
  launches: new Map(),
  instances: new Map(),
  rollouts: new Map(),
  failures: new Map(),
  listings: new Map(),
  detached: new Map(),
  late: new Map(),
  profiles: new Map(),
  events: new Map(),
  openUploads: new Map(),
  openCommits: new Map(),
  lines: new Map(),
  fleet: undefined,
  seenAt: undefined,
});

export interface MemoryStoreOptions {
  readonly table?: MemoryTable;
  readonly hook?: StoreHook;
  /** The newest version of items that this store understands and the one that it writes. */
  readonly schemaVersion?: number;
}

/**
 * A `GroupStore` in memory that passes the same contract as the DynamoDB one. Each call checks and writes in one go,
 * nothing can come between; values are frozen copies, so nobody can change what is stored by changing what was read.
 */
export function memoryGroupStore(options: MemoryStoreOptions = {}): GroupStore {
  const table = options.table ?? memoryTable();
  const known = options.schemaVersion ?? 1;
  const hook: StoreHook = options.hook ?? ((_method, next) => next());

  const understood = <T extends { readonly schemaVersion: number }>(item: T, what: string): T => {
    if (item.schemaVersion <= known) return item;
    throw new NewerSchemaError(
      `${what} has schema version ${item.schemaVersion}, this code knows ${known}: deploy the newer release`,
    );
  };
  const group = (id: GroupId): GroupRecord | undefined => {
    const record = table.groups.get(id);
    return record && understood(record, `group "${id}"`);
  };
  const write = (record: GroupRecord): GroupRecord => {
    const stored = frozenCopy({ ...record, answers: frozenCopy(record.answers, true) });
    table.groups.set(record.id, stored);
    return stored;
  };
  const guarded = (id: GroupId, guard: GroupWriteCondition & { readonly revision?: number }): GroupRecord => {
    const record = group(id);
    if (!record) throw new ConflictError(`no group "${id}"`);
    for (const counter of ['fence', 'intent', 'wake', 'edition', 'revision'] as const) {
      const [wanted, stored] = [guard[counter], record[counter] ?? 0];
      if (wanted !== undefined && stored !== wanted) {
        throw new ConflictError(`group "${id}" changed: ${counter} is ${stored}, was ${wanted}`);
      }
    }
    return record;
  };
  const changed = (record: GroupRecord, change: Partial<GroupRecord>): GroupRecord => ({
    ...record,
    ...trimToItemLimits(change),
    ...(changesSharedField(change) ? { edition: (record.edition ?? 0) + 1 } : {}),
  });
  const instancesOf = (id: GroupId): Map<string, StoredInstance> =>
    entry(table.instances, id, () => new Map());
  const rolloutsOf = (id: GroupId) => entry(table.rollouts, id, () => new Map<number, Versioned<Rollout>>());
  const eventsOf = (id: GroupId) => entry(table.events, id, () => new Map<string, Versioned<GroupEvent>>());
  const putOnce = <T>(items: Map<string, Versioned<T>>, key: string, value: T): void => {
    const stored = items.get(key);
    if (!stored) {
      items.set(key, frozenCopy({ schemaVersion: known, value }, true));
      return;
    }
    if (!isDeepStrictEqual(understood(stored, key).value, frozenCopy(value, true))) {
      throw new ConflictError(`${key} is stored with other content`);
    }
  };

  const store: GroupStore = {
    read: async (id) => group(id),
    list: async () =>
      [...table.groups.values()]
        .filter((record) => record.schemaVersion <= known && record.watch !== 'destroyed')
        .sort((a, b) => (a.id < b.id ? -1 : 1))
        .map(summary),
    create: async (record) => {
      if (table.groups.has(record.id)) throw new ConflictError(`group "${record.id}" is there already`);
      write(trimToItemLimits(record));
    },
    takeLease: async (id, lease, now) => {
      const record = group(id);
      if (!record || (record.lease && record.lease.until > now)) return undefined;
      return write({ ...record, lease, fence: record.fence + 1, seen: record.wake });
    },
    update: async (id, change, guard) => write(changed(guarded(id, guard), change)),
    command: async (id, { basedOn, ...change }, guard) => {
      const record = guarded(id, { ...guard, revision: basedOn });
      return write({ ...changed(record, change), intent: record.intent + 1, wake: record.wake + 1 });
    },
    wake: async (id) => {
      const record = group(id);
      if (!record || record.wake !== record.seen) return false;
      write({ ...record, wake: record.wake + 1 });
      return true;
    },

    putSpec: async (hash, spec) => putOnce(table.specs, `spec ${hash} of group "${spec.id}"`, spec),
    spec: async (id, hash) => {
      const stored = table.specs.get(`spec ${hash} of group "${id}"`);
      return stored && understood(stored, `spec ${hash}`).value;
    },
    putLaunch: async (id, hash, request) =>
      putOnce(table.launches, `launch ${hash} of group "${id}"`, request),
    launch: async (id, hash) => {
      const stored = table.launches.get(`launch ${hash} of group "${id}"`);
      return stored && understood(stored, `launch ${hash}`).value;
    },

    instances: async (id) =>
      [...instancesOf(id).values()].map((stored) => understood(stored, 'an instance').value),
    putInstances: async (id, records, fence) => {
      for (const record of records) {
        const stored = instancesOf(id).get(record.id);
        if (stored && understood(stored, `instance ${record.id}`).fence > fence) continue;
        const leavingBy = stored?.value.leavingBy ?? record.leavingBy;
        const told = stored?.value.told ?? record.told;
        const checks = record.proving && (stored?.value.checks ?? record.checks);
        const hooks = HOOK_FIELDS.map((field) => [field, stored?.value[field] ?? record[field]]);
        const value = { ...record, leavingBy, told, checks, ...Object.fromEntries(hooks) };
        instancesOf(id).set(record.id, frozenCopy({ schemaVersion: known, fence, value }));
      }
    },
    dropInstances: async (id, ids, fence) => {
      for (const instance of ids) {
        const stored = instancesOf(id).get(instance);
        if (stored && understood(stored, `instance ${instance}`).fence <= fence)
          instancesOf(id).delete(instance);
      }
    },
    findInstance: async (id) => {
      let gone: { readonly group: GroupId; readonly record: InstanceRecord } | undefined;
      for (const [group, records] of table.instances) {
        const stored = records.get(id);
        if (stored === undefined) continue;
        const found = { group, record: understood(stored, `instance ${id}`).value };
        if (found.record.goneAt === undefined) return found;
        gone ??= found;
      }
      return gone;
    },
    setLeaving: async (id, instance, leavingBy) => {
      const stored = instancesOf(id).get(instance);
      if (!stored || (leavingBy.kind === 'advice' && stored.value.leavingBy?.kind === 'interruption')) return;
      const value = { ...understood(stored, `instance ${instance}`).value, leavingBy };
      instancesOf(id).set(instance, frozenCopy({ ...stored, value }));
    },
    setTold: async (id, instance, told) => {
      const stored = instancesOf(id).get(instance);
      if (!stored || (stored.value.told?.at ?? told.at) > told.at) return;
      const value = { ...understood(stored, `instance ${instance}`).value, told };
      instancesOf(id).set(instance, frozenCopy({ ...stored, value }));
    },

    putChecks: async (id, instance, checks, before) => {
      const stored = instancesOf(id).get(instance);
      if (!stored || understood(stored, `instance ${instance}`).value.proving === undefined) return false;
      if (stored.value.checks?.at !== before?.at) return false;
      instancesOf(id).set(instance, frozenCopy({ ...stored, value: { ...stored.value, checks } }));
      return true;
    },

    putHook: async (id, instance, field, value, before) => {
      const stored = instancesOf(id).get(instance);
      if (!stored || understood(stored, `instance ${instance}`).value[field]?.at !== before?.at) return false;
      instancesOf(id).set(instance, frozenCopy({ ...stored, value: { ...stored.value, [field]: value } }));
      return true;
    },

    putListing: async (key, progress) => void table.listings.set(key, frozenCopy(progress)),
    listing: async (key) => table.listings.get(key),
    putDetachedSets: async (id, sets) => void table.detached.set(id, frozenCopy(sets)),
    detachedSets: async (id) => table.detached.get(id) ?? [],
    putLateCommands: async (id, commands) => void table.late.set(id, frozenCopy(commands)),
    lateCommands: async (id) => table.late.get(id) ?? [],

    putProfile: async (id, key, profile) => {
      const stored = table.profiles.get(`${id} ${key}`);
      if (stored) understood(stored, 'a profile');
      table.profiles.set(`${id} ${key}`, frozenCopy({ schemaVersion: known, value: profile }, true));
    },
    profile: async (id, key) => {
      const stored = table.profiles.get(`${id} ${key}`);
      return stored && understood(stored, 'a profile').value;
    },
    putRollout: async (id, rollout) => {
      const stored = rolloutsOf(id).get(rollout.number);
      if (stored) understood(stored, `rollout ${rollout.number}`);
      rolloutsOf(id).set(rollout.number, frozenCopy({ schemaVersion: known, value: rollout }));
    },
    rollouts: async (id, limit) =>
      [...rolloutsOf(id).values()]
        .sort((a, b) => b.value.number - a.value.number)
        .slice(0, limit)
        .map((stored) => understood(stored, 'a rollout').value),

    putEvents: async (events) => {
      for (const event of events) {
        eventsOf(event.group).set(event.key, frozenCopy({ schemaVersion: known, value: event }));
      }
    },
    putEventOnce: async (event) => {
      const events = eventsOf(event.group);
      if (events.has(event.key)) return false;
      events.set(event.key, frozenCopy({ schemaVersion: known, value: event }));
      return true;
    },
    events: async (id, { after, before, limit, now }) => {
      const all = [...eventsOf(id).values()]
        .filter(
          ({ value }) =>
            value.time + EVENT_DAYS_MS > now &&
            (!after || value.key > after) &&
            (!before || value.key < before),
        )
        .sort((a, b) => (a.value.key < b.value.key ? -1 : 1));
      const chosen = after === undefined ? all.slice(Math.max(0, all.length - limit)) : all.slice(0, limit);
      return chosen.map((stored) => understood(stored, 'an event').value);
    },

    openUploads: async (key) =>
      [...table.openUploads.values()]
        .filter((upload) => key === undefined || upload.key === key)
        .sort((a, b) => a.key.localeCompare(b.key))
        .slice(0, MAX_OPEN_UPLOADS),
    putOpenUpload: async (upload) =>
      void table.openUploads.set(`${upload.version} ${upload.key}`, frozenCopy(upload)),
    dropOpenUpload: async ({ key, version }) => void table.openUploads.delete(`${version} ${key}`),

    failures: async () => [...table.failures.values()],
    putFailures: async (changed, ended) => {
      for (const it of ended) table.failures.delete(`${it.function} ${it.action}`);
      for (const it of changed) table.failures.set(`${it.function} ${it.action}`, frozenCopy(it));
    },

    openCommits: async () =>
      [...table.openCommits.values()].map((stored) => understood(stored, 'the open commits').value),
    putOpenCommit: async (id, commit) => {
      if (commit === undefined) table.openCommits.delete(id);
      else table.openCommits.set(id, frozenCopy({ schemaVersion: known, value: commit }));
    },

    joinLine: async (line, now, count = 1) => {
      const { first, last } = availableRateSlots(line, now);
      const key = `${line.name} ${line.everyMs}`;
      const place = Math.max(first, (table.lines.get(key) ?? 0) + 1) + count - 1;
      if (place > last) return undefined;
      table.lines.set(key, place);
      return Math.max(now, place * line.everyMs);
    },

    trust: async () => table.trust,
    putTrust: async (trust) => {
      table.trust = frozenCopy(trust);
    },
    fleet: async () => (table.fleet ? understood(table.fleet, 'the fleet').value : {}),
    putFleet: async ({ freeze }) => {
      const { freeze: _, ...rest } = table.fleet ? understood(table.fleet, 'the fleet').value : {};
      const value = { ...rest, ...(freeze === undefined ? {} : { freeze }) };
      table.fleet = frozenCopy({ schemaVersion: known, value });
    },
    putEvacuation: async (zone, evacuation) => {
      const { evacuations: before = [], ...rest }: FleetRecord = table.fleet
        ? understood(table.fleet, 'the fleet').value
        : {};
      const evacuations = [...before.filter((it) => it.zone !== zone), ...(evacuation ? [evacuation] : [])];
      evacuations.sort((a, b) => (a.zone < b.zone ? -1 : 1));
      const value = { ...rest, ...(evacuations.length === 0 ? {} : { evacuations }) };
      table.fleet = frozenCopy({ schemaVersion: known, value });
    },
    putShortages: async (shortages) => {
      const { shortages: _, ...rest }: FleetRecord = table.fleet
        ? understood(table.fleet, 'the fleet').value
        : {};
      const value = { ...rest, ...(shortages.length === 0 ? {} : { shortages }) };
      table.fleet = frozenCopy({ schemaVersion: known, value });
    },
    putQuotaRefusals: async (quotaRefusals) => {
      const rest = table.fleet ? understood(table.fleet, 'the fleet').value : {};
      table.fleet = frozenCopy({ schemaVersion: known, value: { ...rest, quotaRefusals } });
    },
    checkLog: async () => table.checkLog ?? { groups: [] },
    putCheckLog: async (log) => {
      table.checkLog = frozenCopy(log, true);
    },
    seenAt: async () => table.seenAt,
    putSeenAt: async (at, failure) => {
      table.seenAt = at;
      table.sweepFailure = failure;
    },
    sweepFailure: async () => table.sweepFailure,
  };
  return interceptStoreCalls(store, hook);
}

const summary = (record: GroupRecord): GroupSummary => {
  const { id, watch, revision, declared, status, lookAgainAt, digest, impaired, wake, seen, breaker } =
    record;
  const { freeze, fleetFreeze, lease, foreign } = record;
  return frozenCopy({
    ...{ id, watch, revision, declared, status, lookAgainAt, digest, impaired, wake, seen, breaker },
    ...{ freeze, fleetFreeze, lease, foreign, openOrders: record.orders.length },
  });
};

function entry<K, V>(map: Map<K, V>, key: K, make: () => V): V {
  const present = map.get(key);
  if (present !== undefined) return present;
  const made = make();
  map.set(key, made);
  return made;
}
