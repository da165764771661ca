import type { Instant } from '../../core/base/ids.js';
import type { PurchaseMarket } from '../../core/spec/group-spec.js';
import type { RandomSource } from '../../ports/random.js';
import type { SdkCallInterceptor } from '../route-client.js';
import type { LocalClock } from '../time/clock.js';
import type { AgentFailureMode, CallPattern, FaultKind, FaultRule } from './fault-rule.js';
import { type TokenBucketSize, tokenBucket } from './token-bucket.js';

/** Simulates the death of a function's process. Application code must not catch it and continue. */
export class SimulatedCrashError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'Crash';
  }
}

export interface LaunchCapacityPool {
  readonly zone: string;
  readonly subnet: string;
  readonly instanceType: string;
  readonly market: PurchaseMarket;
}

export type AttemptFault = 'denied' | 'hangs' | 'throttled';

export interface CallFaults {
  readonly before?: 'throttle' | 'outage' | 'crash';
  readonly after?: 'answer-lost' | 'crash';
  /** Present if an injected fault delays the call's effect. Pass it the effect, and it runs that later. */
  readonly postpone?: (effect: () => Promise<unknown>) => void;
}

/**
 * The source of injected faults, which the emulators query as they work. Each query that matches a rule counts as one use of that
 * rule. `FaultRule` describes the faults.
 */
export interface FaultInjector {
  /** Returns the faults for one call. It is queried once for every call of every service. */
  call(service: string, operation: string): CallFaults;
  /** Returns the fault for one attempt. It is queried for each attempt that the SDK makes of a call. */
  attempt(principal: string, service: string, operation: string): AttemptFault | undefined;
  /** How old the state is that this call sees, in milliseconds. */
  readAge(operation: string): number;
  emptyPage(operation: string): boolean;
  foreignResources(): RuleOf<'foreign-resources'> | undefined;
  noCapacity(place: LaunchCapacityPool): boolean;
  /** The vCPU quota. It covers all instances, unless the result names a `market`. */
  vcpuQuota(market: PurchaseMarket, instanceType: string): RuleOf<'vcpu-quota'> | undefined;
  /** The IDs and names of the resources that do not exist now. */
  deleted(): readonly string[];
  typeRefusesImage(instanceType: string, image: string): boolean;
  atMost(): number | undefined;
  /** Takes a token of the limit on launches for each instance, if there are enough. @returns whether there were. */
  mayLaunch(instances: number): boolean;
  deathAtLaunch(
    place: Pick<LaunchCapacityPool, 'subnet'>,
  ): { code: string; message: string; afterMs: number } | undefined;
  checksNeverPass(): 'impaired' | 'initializing' | 'insufficient-data' | undefined;
  bootMs(): number | undefined;
  /** How long a termination takes, instead of the usual time. */
  shutdownDelay(): { readonly kind: 'slow' | 'stuck'; readonly ms: number } | undefined;
  addressReleaseMs(): number | undefined;
  /** How long a terminated instance holds its volumes, instead of the usual time. */
  volumeReleaseMs(): number | undefined;
  /** Whether an attachment never completes. */
  attachSticks(): boolean;
  /** Whether a new set of snapshots ends in `error`, and how long it is pending instead of the usual time. */
  snapshotFails(): boolean;
  snapshotMs(): number | undefined;
  /** The state in which a new volume ends, if it fails. */
  volumeFails(): 'deleted' | 'error' | undefined;
  /** Whether a command to a node gets lost on its way. */
  commandLost(): boolean;
  /** How much later than usual a command reaches its node. */
  commandDelayMs(): number;
  /** How far a node's clock is ahead. */
  clockAheadMs(instance: string): number;
  /** Whether a node's agent has no space for a command's script. */
  rootDiskFull(instance: string): AgentFailureMode | undefined;
  /** Whether the boot script of a new instance with this image fails. */
  bootFails(image: string): boolean;
  /** How long the software of an instance with this image works on its data before it serves. */
  startDelayMs(image: string): number | undefined;
  /** How much longer than usual software takes to join its cluster. */
  joinDelayMs(): number | undefined;
  /**
   * The delay in milliseconds of each delivered copy of an event; empty if the event is lost. `own` marks a custom
   * event.
   */
  deliveries(detailType: string, own?: boolean): readonly number[];
}

export const noFaults = (): FaultInjector => ({
  call: () => ({}),
  attempt: () => undefined,
  readAge: () => 0,
  emptyPage: () => false,
  foreignResources: () => undefined,
  noCapacity: () => false,
  vcpuQuota: () => undefined,
  deleted: () => [],
  typeRefusesImage: () => false,
  atMost: () => undefined,
  mayLaunch: () => true,
  deathAtLaunch: () => undefined,
  checksNeverPass: () => undefined,
  bootMs: () => undefined,
  shutdownDelay: () => undefined,
  addressReleaseMs: () => undefined,
  volumeReleaseMs: () => undefined,
  attachSticks: () => false,
  snapshotFails: () => false,
  snapshotMs: () => undefined,
  volumeFails: () => undefined,
  commandLost: () => false,
  commandDelayMs: () => 0,
  clockAheadMs: () => 0,
  rootDiskFull: () => undefined,
  bootFails: () => false,
  startDelayMs: () => undefined,
  joinDelayMs: () => undefined,
  deliveries: () => [0],
});

export interface ActiveFault {
  readonly id: number;
  readonly rule: FaultRule;
  readonly usesLeft?: number;
  readonly until?: Instant;
}

/** Faults whose rules can be added and removed. The oldest matching rule of a kind applies. */
export interface RuleBasedFaultInjector extends FaultInjector {
  add(rule: FaultRule): number;
  /** @returns whether the rule existed. */
  remove(id: number): boolean;
  clear(): void;
  /** The active rules, as plain JSON. */
  list(): readonly ActiveFault[];
}

type RuleOf<Kind extends FaultKind> = Extract<FaultRule, { kind: Kind }>;

interface Entry {
  readonly id: number;
  readonly rule: FaultRule;
  readonly until?: Instant;
  usesLeft?: number;
  /** Matching calls seen by a crash rule. */
  calls: number;
  /** The token bucket of a `launch-limit` rule. */
  take?: (tokens: number) => boolean;
  /** The token buckets of a `rate` rule. */
  buckets?: Map<string, () => boolean>;
}

/** The resource bucket of RunInstances: EC2 Developer Guide, "Request throttling for the Amazon EC2 API". */
export const LAUNCH_TOKEN_BUCKET: TokenBucketSize = { holds: 1_000, refillsPerSecond: 2 };

const READ = /^(Describe|Get|List)/;
/** The default delay of an event fault in the modes `twice` and `shuffled`. */
const EVENT_SPREAD_MS = 1_000;
const EVENT_LATE_MS = 60_000;

export function createRuleBasedFaultInjector(
  clock: Pick<LocalClock, 'now' | 'at'>,
  random: Pick<RandomSource, 'fraction'>,
): RuleBasedFaultInjector {
  let entries: Entry[] = [];
  let lastId = 0;

  const holds = (entry: Entry) =>
    (entry.usesLeft ?? 1) > 0 && (entry.until === undefined || clock.now() < entry.until);

  const find = <Kind extends FaultKind>(
    kind: Kind,
    matches: (rule: RuleOf<Kind>) => boolean,
  ): { entry: Entry; rule: RuleOf<Kind> } | undefined => {
    for (const entry of entries) {
      const { rule } = entry;
      if (isKind(rule, kind) && holds(entry) && matches(rule)) return { entry, rule };
    }
    return undefined;
  };

  /** Finds a rule, and counts one use of it. */
  const use = <Kind extends FaultKind>(
    kind: Kind,
    matches: (rule: RuleOf<Kind>) => boolean = () => true,
  ): RuleOf<Kind> | undefined => {
    const found = find(kind, matches);
    if (found?.entry.usesLeft !== undefined) found.entry.usesLeft -= 1;
    return found?.rule;
  };

  const crashes = (service: string, operation: string): 'before' | 'after' | undefined => {
    for (const entry of entries) {
      const { rule } = entry;
      if (rule.kind !== 'crash' || !holds(entry) || !concerns(rule, service, operation)) continue;
      entry.calls += 1;
      if (entry.calls < (rule.call ?? 1)) continue;
      // A crash rule fires once, unless it has `times`.
      entry.usesLeft = (entry.usesLeft ?? 1) - 1;
      entry.calls = 0;
      return rule.when;
    }
    return undefined;
  };

  const exceedsRate = (
    { entry, rule }: { entry: Entry; rule: RuleOf<'rate'> },
    service: string,
    operation: string,
  ): boolean => {
    const { perSecond, burst = Math.ceil(2 * perSecond), shared } = rule;
    const key = shared ? service : `${service} ${operation}`;
    entry.buckets ??= new Map();
    const take = entry.buckets.get(key) ?? tokenBucket(clock, { holds: burst, refillsPerSecond: perSecond });
    entry.buckets.set(key, take);
    if (take()) return false;
    if (entry.usesLeft !== undefined) entry.usesLeft -= 1;
    return true;
  };

  return {
    attempt: (principal, service, operation) => {
      const matches = (rule: CallPattern) =>
        concerns(rule, service, operation) &&
        (rule.function === undefined || principal.endsWith(`-${rule.function}`));
      if (use('hang', matches)) return 'hangs';
      if (use('deny', matches)) return 'denied';
      const rate = find('rate', matches);
      return rate && exceedsRate(rate, service, operation) ? 'throttled' : undefined;
    },
    call: (service, operation) => {
      const crash = crashes(service, operation);
      if (crash === 'before') return { before: 'crash' };
      if (use('outage', (rule) => (rule.service ?? service) === service)) return { before: 'outage' };
      if (use('throttle', (rule) => concerns(rule, service, operation))) return { before: 'throttle' };
      if (crash === 'after') return { after: 'crash' };
      const late = use('late-effect', (rule) => concerns(rule, service, operation));
      if (late) return { postpone: (effect) => void clock.at(clock.now() + late.ms, unheard(effect)) };
      return use('answer-lost', (rule) => concerns(rule, service, operation)) ? { after: 'answer-lost' } : {};
    },
    readAge: (operation) => {
      const sees = (rule: { readonly operation?: string }) =>
        rule.operation === undefined ? READ.test(operation) : rule.operation === operation;
      const stale = use('stale-read', (rule) => sees(rule) && random.fraction() < (rule.chance ?? 1));
      const lag = use('read-lag', sees);
      return Math.max(stale?.ms ?? 0, lag?.ms ?? 0);
    },
    emptyPage: (operation) =>
      use('empty-page', (rule) => (rule.operation ?? operation) === operation) !== undefined,
    foreignResources: () => use('foreign-resources'),
    noCapacity: (place) =>
      use(
        'no-capacity',
        (rule) =>
          (rule.market ?? place.market) === place.market &&
          (rule.zone ?? place.zone) === place.zone &&
          (rule.subnet ?? place.subnet) === place.subnet &&
          (rule.instanceType ?? place.instanceType) === place.instanceType,
      ) !== undefined,
    vcpuQuota: (market, type) =>
      use('vcpu-quota', (rule) => (rule.market ?? market) === market && type.startsWith(rule.family ?? '')),
    deleted: () =>
      entries.flatMap((entry) => (entry.rule.kind === 'deleted' && holds(entry) ? entry.rule.id : [])),
    typeRefusesImage: (type, image) =>
      use('type-refuses-image', (rule) => rule.instanceType === type && (rule.image ?? image) === image) !==
      undefined,
    atMost: () => use('partial')?.atMost,
    mayLaunch: (instances) => {
      const found = find('launch-limit', () => true);
      if (found === undefined) return true;
      const { entry, rule } = found;
      const { holds, refillsPerSecond } = LAUNCH_TOKEN_BUCKET;
      entry.take ??= tokenBucket(clock, {
        holds: rule.burst ?? holds,
        refillsPerSecond: rule.perSecond ?? refillsPerSecond,
      });
      if (entry.take(instances)) return true;
      if (entry.usesLeft !== undefined) entry.usesLeft -= 1;
      return false;
    },
    deathAtLaunch: (place) => {
      const rule = use('launch-dies', ({ subnet }) => (subnet ?? place.subnet) === place.subnet);
      return rule && { code: rule.code, message: rule.message ?? rule.code, afterMs: rule.afterMs ?? 2_000 };
    },
    checksNeverPass: () => use('checks-never-pass')?.status,
    bootMs: () => use('slow-boot')?.ms,
    shutdownDelay: () => {
      const rule = use('slow-shutdown') ?? use('stuck-shutdown');
      return rule && { kind: rule.kind === 'slow-shutdown' ? 'slow' : 'stuck', ms: rule.ms };
    },
    addressReleaseMs: () => use('slow-address-release')?.ms,
    volumeReleaseMs: () => use('slow-volume-release')?.ms,
    attachSticks: () => use('attach-sticks') !== undefined,
    snapshotFails: () => use('snapshot-fails') !== undefined,
    snapshotMs: () => use('slow-snapshot')?.ms,
    volumeFails: () => {
      const rule = use('volume-fails');
      return rule && (rule.state ?? 'deleted');
    },
    commandLost: () => use('command-lost', ({ chance }) => random.fraction() < (chance ?? 1)) !== undefined,
    commandDelayMs: () => use('command-late', ({ chance }) => random.fraction() < (chance ?? 1))?.ms ?? 0,
    clockAheadMs: (id) => use('clock-ahead', ({ instance }) => (instance ?? id) === id)?.ms ?? 0,
    rootDiskFull: (id) => {
      const rule = use('root-disk-full', ({ instance }) => (instance ?? id) === id);
      return rule && (rule.reports ?? 'no-space');
    },
    bootFails: (id) => use('boot-fails', ({ image }) => (image ?? id) === id) !== undefined,
    startDelayMs: (id) => use('slow-start', ({ image }) => (image ?? id) === id)?.ms,
    joinDelayMs: () => use('slow-join')?.ms,
    deliveries: (detailType, own = false) => {
      const rule = use('events', ({ detailType: named }) =>
        named === undefined ? !own : named === detailType,
      );
      switch (rule?.how) {
        case undefined:
          return [0];
        case 'never':
          return [];
        case 'late':
          return [rule?.ms ?? EVENT_LATE_MS];
        case 'twice':
          return [0, rule?.ms ?? EVENT_SPREAD_MS];
        case 'shuffled':
          return [Math.floor(random.fraction() * (rule?.ms ?? EVENT_SPREAD_MS))];
      }
    },
    add: (rule) => {
      lastId += 1;
      entries.push({
        id: lastId,
        rule,
        calls: 0,
        ...(rule.forMs === undefined ? {} : { until: clock.now() + rule.forMs }),
        ...(rule.times === undefined ? {} : { usesLeft: rule.times }),
      });
      return lastId;
    },
    remove: (id) => {
      const before = entries.length;
      entries = entries.filter((entry) => entry.id !== id);
      return entries.length < before;
    },
    clear: () => {
      entries = [];
    },
    list: () =>
      entries.filter(holds).map(({ id, rule, usesLeft, until }) => ({
        id,
        rule,
        ...(usesLeft === undefined ? {} : { usesLeft }),
        ...(until === undefined ? {} : { until }),
      })),
  };
}

/** Wraps a delayed call whose caller no longer waits for it, and ignores its errors. */
const unheard = (effect: () => Promise<unknown>) => async (): Promise<void> => {
  await effect().catch(() => undefined);
};

const isKind = <Kind extends FaultKind>(rule: FaultRule, kind: Kind): rule is RuleOf<Kind> =>
  rule.kind === kind;

const concerns = (
  rule: { readonly service?: string; readonly operation?: string },
  service: string,
  operation: string,
): boolean => (rule.service ?? service) === service && (rule.operation ?? operation) === operation;

/** Creates a service's own exception for a fault. */
export type ServiceErrorFactory = (fault: 'throttle' | 'outage', operation: string) => Error;

/** The SDK's error for a connection that dies before the response arrives. */
export const lostResponseError = (operation: string): Error =>
  Object.assign(new Error(`socket timed out while waiting for the answer to ${operation}`), {
    name: 'TimeoutError',
    $metadata: { attempts: 1, totalRetryDelay: 0 },
  });

/** Injects faults into calls. `localEc2` has it built in, and the clients of all other services need it. */
export const faultInterceptor =
  (faults: FaultInjector, failure: ServiceErrorFactory): SdkCallInterceptor =>
  async ({ service, operation }, next) => {
    const { before, after, postpone } = faults.call(service, operation);
    if (before === 'crash') throw new SimulatedCrashError(`killed before ${service} ${operation}`);
    if (before) throw failure(before, operation);
    if (postpone) {
      postpone(next);
      throw lostResponseError(operation);
    }
    const result = await next();
    if (after === 'crash') throw new SimulatedCrashError(`killed after ${service} ${operation}`);
    if (after) throw lostResponseError(operation);
    return result;
  };
