import type { Instant } from '../../core/base/ids.js';
import type { InstanceState } from '../../core/member/instance.js';
import type { RandomSource } from '../../ports/random.js';
import type { FaultInjector } from '../faults/faults.js';
import type { ClockTimer, LocalClock } from '../time/clock.js';
import {
  buildEc2Event,
  type Ec2BusEvent,
  type Ec2EventType,
  instanceStateChangeEvent,
  rebalanceRecommendationEvent,
  spotInterruptionEvent,
} from './events.js';
import type { TerminationCause, WritableGroundTruth } from './ground-truth.js';
import { currentInstanceVersion, type InstanceVersion, type StoredInstance } from './instance-item.js';
import type { Ec2State } from './state.js';
import type { Ec2AccountResources, Ec2Delays } from './world.js';

type Step =
  | 'boot'
  | 'check'
  | 'impair'
  | 'recover'
  | 'die'
  | 'terminated'
  | 'stopped'
  | 'reclaim'
  | 'fade'
  | 'release'
  | 'forget';

interface Reason {
  readonly code: string;
  readonly message: string;
}

/** A scheduled state change or event. It is plain JSON, so that it survives a restart. */
export type ScheduledEc2Task =
  | {
      readonly kind: 'step';
      readonly at: Instant;
      readonly step: Step;
      readonly instance: string;
      /**
       * The instance's count of state changes when the task was scheduled. The task is cancelled if that count has changed; without
       * one, it always runs.
       */
      readonly epoch?: number;
      readonly reason?: Reason;
    }
  | { readonly kind: 'deliver'; readonly at: Instant; readonly event: Ec2BusEvent };

/** EC2's state machine. EC2 User Guide, "Amazon EC2 instance state changes". */
export interface InstanceLifecycle {
  /** Starts the lifecycle of a pending instance. */
  begin(item: StoredInstance, faults: { bootMs: number; death?: Reason & { afterMs: number } }): void;
  /** Moves an instance to shutting-down, unless it is already terminating. */
  end(item: StoredInstance, by: TerminationCause, reason?: Reason): void;
  /** Applies the parameters of TerminateInstances to an instance that is shutting down. */
  hasten(item: StoredInstance, parameters: { readonly force: boolean; readonly skipsOs: boolean }): void;
  /** Crashes the machine of a running instance. Its status check fails after `deadCheckMs`. */
  crash(item: StoredInstance, check: 'instance' | 'system'): void;
  stop(item: StoredInstance): void;
  /** A shutdown by the operating system (EC2 User Guide, "Instance initiated shutdown behavior"). */
  shutDown(item: StoredInstance): void;
  /** Starts a stopped instance, which resets its LaunchTime (EC2 User Guide, Start). */
  start(item: StoredInstance): void;
  /**
   * Sends the warning, and terminates the instance two minutes later (EC2 User Guide, "Spot Instance interruptions").
   */
  interrupt(item: StoredInstance): void;
  recommendRebalance(item: StoredInstance): void;
  due(): readonly ScheduledEc2Task[];
  restore(tasks: readonly ScheduledEc2Task[]): void;
  onBoot(listener: InstanceListener): void;
  onCrash(listener: (item: StoredInstance) => void): void;
  onHalt(listener: (item: StoredInstance) => void): void;
  onEnd(listener: InstanceListener): void;
}

export type InstanceListener = (item: StoredInstance) => void | Promise<void>;

export const USER_INITIATED_REASON: Reason = {
  code: 'Client.UserInitiatedShutdown',
  message: 'Client.UserInitiatedShutdown: User initiated shutdown',
};
const INSTANCE_INITIATED: Reason = {
  code: 'Client.InstanceInitiatedShutdown',
  message: 'Client.InstanceInitiatedShutdown: Instance initiated shutdown',
};
const SPOT_TERMINATION: Reason = {
  code: 'Server.SpotInstanceTermination',
  message: 'Server.SpotInstanceTermination: Spot instance termination',
};
const PENDING: Reason = { code: 'pending', message: 'pending' };

const SPOT_NOTICE_MS = 120_000;

const INITIALIZING = { instance: 'initializing', system: 'initializing' } as const;
const NOT_APPLICABLE = { instance: 'not-applicable', system: 'not-applicable' } as const;

export interface LifecycleDependencies {
  readonly clock: LocalClock;
  readonly faults: FaultInjector;
  readonly random: RandomSource;
  readonly timing: Ec2Delays;
  readonly state: Ec2State;
  readonly books: WritableGroundTruth;
  readonly world: () => Ec2AccountResources;
  readonly emit: (event: Ec2BusEvent) => void | Promise<void>;
}

export function instanceLifecycle(parts: LifecycleDependencies): InstanceLifecycle {
  const { clock, faults, random, timing, state, books } = parts;
  const tasks = new Map<ScheduledEc2Task, ClockTimer>();
  const bootListeners: InstanceListener[] = [];
  const crashListeners: ((item: StoredInstance) => void)[] = [];
  const haltListeners: ((item: StoredInstance) => void)[] = [];
  const endListeners: InstanceListener[] = [];

  const schedule = (task: ScheduledEc2Task) => {
    const timer = clock.at(task.at, async () => {
      tasks.delete(task);
      if (task.kind === 'deliver') await parts.emit(task.event);
      else await perform(task);
    });
    tasks.set(task, timer);
  };
  const later = (item: StoredInstance, ms: number, step: Step, always = false, reason?: Reason) =>
    schedule({
      kind: 'step',
      at: clock.now() + ms,
      step,
      instance: item.facts.id,
      ...(always ? {} : { epoch: item.epoch }),
      ...(reason ? { reason } : {}),
    });

  const tell = (item: StoredInstance, happening: Ec2EventType) => {
    const { account, region } = parts.world();
    const now = clock.now();
    const event = buildEc2Event(happening, {
      instance: item.facts.id,
      id: random.id(),
      at: now,
      account,
      region,
    });
    for (const delay of faults.deliveries(happening.detailType)) {
      schedule({ kind: 'deliver', at: now + timing.eventMs + delay, event });
    }
  };

  const enter = (item: StoredInstance, next: InstanceState, change: Partial<InstanceVersion> = {}) => {
    state.change(item, clock.now(), { ...change, state: next });
    books.write(item.facts.id, { state: next });
    tell(item, instanceStateChangeEvent(next));
    if (next === 'stopping' || next === 'shutting-down') for (const listener of haltListeners) listener(item);
  };

  /** EC2's format is `User initiated (2026-11-22 13:00:00 GMT)`. */
  const userInitiated = () =>
    `User initiated (${new Date(clock.now()).toISOString().slice(0, 19).replace('T', ' ')} GMT)`;

  const boot = (item: StoredInstance, bootMs: number) => {
    tell(item, instanceStateChangeEvent('pending'));
    later(item, bootMs, 'boot');
  };

  const run = async (item: StoredInstance) => {
    enter(item, 'running', { checks: INITIALIZING, stateReason: undefined });
    if (books.get(item.facts.id)?.ranAt === undefined) books.write(item.facts.id, { ranAt: clock.now() });
    if (item.facts.checksEndAs !== 'initializing') later(item, timing.checksMs, 'check');
    for (const listener of bootListeners) await listener(item);
  };

  const endChecks = (item: StoredInstance) => {
    // A status that an external change has set in the meantime is kept.
    if (currentInstanceVersion(item).checks.instance !== 'initializing') return;
    const { checksEndAs: instance } = item.facts;
    state.change(item, clock.now(), {
      checks: { instance, system: 'ok' },
      ...(instance === 'impaired' ? { impairedSince: clock.now() } : {}),
    });
  };

  /**
   * Fails the status checks of a crashed machine. A failed host fails the instance's check too. A machine that was healed in the
   * meantime fails none.
   */
  const failChecks = (item: StoredInstance) => {
    const { crashed, checks } = currentInstanceVersion(item);
    if (crashed === undefined) return;
    state.change(item, clock.now(), {
      checks: { ...checks, instance: 'impaired', system: crashed === 'system' ? 'impaired' : 'ok' },
      impairedSince: clock.now(),
    });
  };

  /**
   * Moves the machine of a failed host to another one. The instance stays `running`, and reboots (EC2 User Guide, "Configure
   * simplified automatic recovery").
   */
  const recover = async (item: StoredInstance) => {
    if (currentInstanceVersion(item).crashed !== 'system') return;
    const checks = { instance: 'ok', system: 'ok' } as const;
    state.change(item, clock.now(), { checks, crashed: undefined, impairedSince: undefined });
    for (const listener of bootListeners) await listener(item);
  };

  const haltMs = (item: StoredInstance, usualMs: number) =>
    currentInstanceVersion(item).crashed ? Math.max(usualMs, timing.deadShutdownMs) : usualMs;

  const finish = async (item: StoredInstance) => {
    enter(item, 'terminated', { checks: NOT_APPLICABLE });
    books.write(item.facts.id, { terminatedAt: clock.now() });
    later(item, faults.addressReleaseMs() ?? timing.addressReleaseMs, 'release', true);
    later(item, timing.tagsFadeMs, 'fade', true);
    later(item, timing.forgetMs, 'forget', true);
    for (const listener of endListeners) await listener(item);
  };

  const end = (item: StoredInstance, by: TerminationCause, reason: Reason = USER_INITIATED_REASON) => {
    const { state: now } = currentInstanceVersion(item);
    if (now === 'shutting-down' || now === 'terminated') return;
    const delay = faults.shutdownDelay();
    enter(item, 'shutting-down', {
      ...(delay && { shutdown: delay.kind }),
      stateReason: reason,
      transition: reason === USER_INITIATED_REASON ? userInitiated() : reason.code,
      checks: NOT_APPLICABLE,
      impairedSince: undefined,
    });
    books.write(item.facts.id, { endedAt: clock.now(), endedBy: by });
    later(item, delay?.ms ?? haltMs(item, timing.shuttingDownMs), 'terminated');
  };

  /**
   * Shortens a termination in progress according to `Force` and `SkipOsShutdown`; `Force` alone still waits for the operating
   * system (EC2 User Guide, "Methods for terminating an instance"). It is an assumption that a second call shortens a shutdown. The
   * earliest timer terminates the instance, and cancels the others.
   */
  const hasten: InstanceLifecycle['hasten'] = (item, { force, skipsOs }) => {
    const { state: now, shutdown } = currentInstanceVersion(item);
    if (now !== 'shutting-down' || !(force || skipsOs)) return;
    const { id } = item.facts;
    if (skipsOs) books.write(id, { poweredOffAt: books.get(id)?.poweredOffAt ?? clock.now() });
    if (shutdown === 'slow' || (shutdown === 'stuck' && !force)) return;
    const ms = haltMs(item, timing.shuttingDownMs);
    later(item, skipsOs ? Math.min(ms, timing.powerOffMs) : ms, 'terminated');
  };

  const perform = async (task: Extract<ScheduledEc2Task, { kind: 'step' }>): Promise<void> => {
    const item = state.get(task.instance);
    if (!item || (task.epoch !== undefined && task.epoch !== item.epoch)) return;
    switch (task.step) {
      case 'boot':
        return run(item);
      case 'check':
        return endChecks(item);
      case 'impair':
        return failChecks(item);
      case 'recover':
        return recover(item);
      case 'die': {
        // A launch that fails goes from pending straight to terminated. EC2 User Guide, "Instance terminates immediately".
        const reason = task.reason ?? PENDING;
        state.change(item, clock.now(), { stateReason: reason, transition: reason.code });
        books.write(item.facts.id, { endedAt: clock.now(), endedBy: 'failed-launch' });
        return finish(item);
      }
      case 'terminated':
        return finish(item);
      case 'stopped':
        return enter(item, 'stopped', { checks: NOT_APPLICABLE, crashed: undefined });
      case 'reclaim':
        return end(item, 'spot', SPOT_TERMINATION);
      case 'fade':
        // EC2 API Reference, TerminateInstances: tags and volumes are gradually disassociated.
        return state.change(item, clock.now(), { tags: {}, volumeTags: {}, interfaceTags: {} });
      case 'release':
        return state.releaseAddress(item);
      case 'forget':
        return state.forget(item);
    }
  };

  const stop = (item: StoredInstance, reason: Reason = USER_INITIATED_REASON) => {
    enter(item, 'stopping', {
      stateReason: reason,
      transition: reason === USER_INITIATED_REASON ? userInitiated() : '',
      checks: NOT_APPLICABLE,
      impairedSince: undefined,
    });
    later(item, haltMs(item, timing.stoppingMs), 'stopped');
  };

  return {
    begin: (item, { bootMs, death }) => {
      if (death) {
        tell(item, instanceStateChangeEvent('pending'));
        later(item, death.afterMs, 'die', false, { code: death.code, message: death.message });
      } else boot(item, bootMs);
    },
    end,
    hasten,
    crash: (item, check) => {
      state.change(item, clock.now(), { crashed: check });
      for (const listener of crashListeners) listener(item);
      if (timing.deadCheckMs === 0) failChecks(item);
      else later(item, timing.deadCheckMs, 'impair');
      if (check === 'system' && timing.recoveryMs > 0) later(item, timing.recoveryMs, 'recover');
    },
    stop: (item) => stop(item),
    shutDown: (item) => {
      const { shutdownBehavior, spotRequest } = item.facts;
      // A Spot instance from a one-time request cannot be stopped.
      if (shutdownBehavior === 'terminate' || spotRequest !== undefined)
        end(item, 'itself', INSTANCE_INITIATED);
      else stop(item, INSTANCE_INITIATED);
    },
    start: (item) => {
      state.change(item, clock.now(), {
        state: 'pending',
        launchedAt: clock.now(),
        stateReason: PENDING,
        transition: '',
        scheduled: undefined,
        checks: NOT_APPLICABLE,
      });
      books.write(item.facts.id, { state: 'pending' });
      boot(item, faults.bootMs() ?? timing.bootMs);
    },
    interrupt: (item) => {
      tell(item, spotInterruptionEvent);
      later(item, SPOT_NOTICE_MS, 'reclaim', true);
    },
    recommendRebalance: (item) => tell(item, rebalanceRecommendationEvent),
    due: () => [...tasks.keys()],
    restore: (kept) => {
      for (const task of kept) schedule(task);
    },
    onBoot: (listener) => {
      bootListeners.push(listener);
    },
    onCrash: (listener) => {
      crashListeners.push(listener);
    },
    onHalt: (listener) => {
      haltListeners.push(listener);
    },
    onEnd: (listener) => {
      endListeners.push(listener);
    },
  };
}
