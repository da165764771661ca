/**
 * The rule `service`: whenever a new instance would work, cattle make up for each lost instance within a fixed time. The witness reads
 * the cloud and the users' requests. It reads neither the table nor `describe`, and knows no breaker, probe or stand-in. The rule `spare`
 * uses the same observations.
 */

import { parseDuration } from '../../../lib/core/base/duration.js';
import type { Json } from '../../../lib/core/base/json.js';
import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import type { FaultKind } from '../../../lib/local/faults/fault-rule.js';
import type { RuleBasedFaultInjector } from '../../../lib/local/faults/faults.js';
import type { LocalCloud } from '../../../lib/local/local-cloud.js';
import type { SimulatedMachines } from '../../../lib/local/models/index.js';
import { SCARCE_TYPE, specOf, TARGET_GROUP } from '../generators/spec-of.js';
import type { Action, PlaneName } from '../generators/story.js';
import { STACKS } from '../runner/plane.js';
import { allowanceOf } from './budget.js';
import type { Checks } from './checks.js';
import { Declarations } from './declarations.js';
import type { SERVICE_LIMITS } from './service-limits.js';
import type { Trouble } from './trouble.js';

const MINUTE_MS = 60_000;
/** Three minutes to notice a failure, and the bench's target of two boots plus three minutes. */
const backMs = ({ bootMs }: Parts): number => 6 * MINUTE_MS + 2 * bootMs;
/** The delay that the known limits allow beyond the grace, once a new instance has failed. */
const RETRY_MS = 25 * MINUTE_MS;
/** A replacement counts as new for this long beyond the grace. */
const YOUNG_MS = 20 * MINUTE_MS;
/** Holdfast notices a failure within three minutes, and its plan may be a minute old. */
const UNNOTICED_MS = 4 * MINUTE_MS;
const NEVER = Number.NEGATIVE_INFINITY;

/** These hinder only the control plane, and `Trouble` says when they do. Under any other fault, a new instance may not work. */
const OF_CALLS: ReadonlySet<FaultKind> = new Set([
  'read-lag',
  'stale-read',
  'throttle',
  'outage',
  'answer-lost',
  'crash',
  'empty-page',
  'events',
]);

interface Parts extends Checks {
  readonly cloud: LocalCloud;
  readonly models: SimulatedMachines | undefined;
  readonly faults: RuleBasedFaultInjector;
  readonly trouble: Trouble;
  readonly bootMs: number;
  /** In the story, only a failure, a size or a rollout removes an instance. */
  readonly heals: boolean;
}

interface Group {
  readonly plane: PlaneName;
  readonly id: string;
  readonly declared: Declarations;
  /** The instances that were in service at the last observation, and at any. */
  serving: ReadonlySet<string>;
  readonly served: Set<string>;
  /** When instances left the service, for whatever reason. */
  readonly losses: number[];
  /** When each instance that the story has harmed last left the service. */
  readonly failedAt: Map<string, number>;
  /** When the rule last did not apply. */
  exemptAt: number;
  newFailedAt: number;
  /** When all instances last had the declared config. */
  uniformAt: number;
  /** When one last had another config. Growth that waited for the rollout counts as a loss at that time. */
  mixedAt: number;
}

export class ServiceWitness {
  readonly #parts: Parts;
  readonly #groups = new Map<string, Group>();
  readonly #fleets = { one: new Declarations(), two: new Declarations() };
  /** Instances whose agent cannot answer, and instances that the story has harmed in any way. */
  readonly #silent = new Set<string>();
  readonly #harmed = new Set<string>();
  #launchesFailUntil = NEVER;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Notes a request to the API. @returns the function to call if it succeeds. */
  request(plane: PlaneName, method: string, params: unknown): (() => void) | undefined {
    const now = this.#parts.cloud.clock.now();
    const { ID, Spec, Specs = [Spec], Size, For, Shrink } = Object(params);
    if (/^Group\.(CommitGroups?|Update)$/.test(method)) {
      const commits = [...Specs].map((it) => this.#group(plane, it.ID).declared.commit(it.Properties, now));
      return () => {
        for (const confirm of commits) confirm();
      };
    }
    const declared = ID === undefined ? this.#fleets[plane] : this.#group(plane, ID).declared;
    if (method === 'Group.SetSize') return declared.scale(Size, now);
    if (method === 'Group.Watch') return () => declared.watch(now);
    if (method === 'Group.Rollback') declared.rollBack();
    if (Shrink || method === 'Group.DestroyInstances') declared.shrink(now);
    if (/^Group\.(Destroy|Unwatch|FreeGroup)$/.test(method)) declared.release(now);
    if (/^Group\.(Freeze|Evacuate)$/.test(method)) declared.hold(For, now);
    return undefined;
  }

  /** Notes the steps that are no requests to the API. */
  step(action: Action): void {
    const now = this.#parts.cloud.clock.now();
    if (action.do === 'upload') {
      const { plane, group, wanted } = action;
      this.#group(plane, group).declared.commit(specOf(plane, group, wanted).Properties, now);
    }
    if (action.do === 'roll-back-stack') this.#group(action.plane, action.group).declared.rollBack();
    if (['fail-zone', 'end-young', 'reclaim-boots', 'cut-off-launches'].includes(action.do) && 'ms' in action)
      this.#launchesFailUntil = Math.max(this.#launchesFailUntil, now + (action.ms ?? 0));
  }

  mishap(how: Action['do'], id: string): void {
    this.#harmed.add(id);
    if (how === 'cut-off' || how === 'fill-root-disk') this.#silent.add(id);
    if (how === 'reconnect') this.#silent.delete(id);
    const { cloud } = this.#parts;
    // An instance can end between two observations.
    const { tagsAtLaunch: tags = {} } = cloud.ec2.books.get(id) ?? {};
    const group = this.#groups.get(`${tags['holdfast.stack']} ${tags['infrakit.group']}`);
    if (group !== undefined && !group.served.has(id)) group.newFailedAt = cloud.clock.now();
  }

  /** Call this at least twice a minute. */
  look(): void {
    const { cloud, faults } = this.#parts;
    const now = cloud.clock.now();
    if (faults.list().some(({ rule }) => !OF_CALLS.has(rule.kind)))
      this.#launchesFailUntil = Math.max(this.#launchesFailUntil, now);
    for (const group of this.#groups.values()) {
      const { declared } = group;
      if (declared.isWatched && declared.documents(now).every((it) => isCovered(it, declared.leastSize(now))))
        this.#judge(group, now);
      else group.exemptAt = now;
    }
  }

  #judge(group: Group, now: number): void {
    const { cloud, trouble, check, skip } = this.#parts;
    const { plane, id, declared } = group;
    const documents = declared.documents(now).map((it) => Object(it));
    const members = cloud.ec2.instances().filter((it) => {
      const tags = { ...cloud.ec2.books.get(it.id)?.tagsAtLaunch, ...it.tags };
      const isOurs = tags['holdfast.stack'] === STACKS[plane] && tags['infrakit.group'] === id;
      return isOurs && it.tags['holdfast.warm'] === undefined && it.state !== 'terminated';
    });
    const graceMs = Math.max(...documents.map(longestGrace));
    const served = group.serving;
    this.#observe(group, members, graceMs);
    if (documents.some(cannotBoot)) group.newFailedAt = now;
    const versions = [
      ...documents.map((it) => it.Instance.Properties.Tags?.Version),
      ...members.map(({ tags }) => tags.Version),
      // A rollout can terminate its only member between two observations.
      ...[...served].flatMap((it) => cloud.ec2.instance(it) ?? []).map(({ tags }) => tags.Version),
    ];
    if (new Set(versions).size > 1) group.mixedAt = now;
    else if (group.serving.size >= declared.leastSize(now)) group.uniformAt = now;
    const limits: Partial<Record<keyof typeof SERVICE_LIMITS, boolean>> = {
      held: now < Math.max(declared.heldUntil, this.#fleets[plane].heldUntil),
      hindered: !trouble.isCalm,
      untagged: members.some(
        ({ tags, state }) => state !== 'shutting-down' && !(tags['holdfast.stack'] && tags['infrakit.group']),
      ),
      retry: now < Math.max(group.newFailedAt, this.#launchesFailUntil) + graceMs + RETRY_MS,
    };
    if (Object.values(limits).includes(true)) group.exemptAt = now;
    const removed = [...served].filter((it) => !group.serving.has(it) && !this.#harmed.has(it));
    if (this.#parts.heals && removed.length > 0) this.#judgeRemoval(group, members, removed, now);
    const since = now - backMs(this.#parts);
    const size = declared.leastSize(group.mixedAt > since ? Math.min(since, group.uniformAt) : since);
    const recent = group.losses.filter((at) => at > since).length;
    if (group.exemptAt > since) skip('service');
    else
      check(
        'service',
        group.serving.size + recent >= size ||
          group.serving.size + recent + this.#delayedByRollout(group, size, since) >= size,
        () =>
          `${STACKS[plane]} "${id}": ${group.serving.size} of ${size} are in service, and only ${recent} were lost in the last ${backMs(this.#parts) / MINUTE_MS} minutes`,
      );
  }

  /** The places that a rollout has delayed by terminating outdated instances, if it keeps its minimum available. */
  #delayedByRollout(group: Group, size: number, since: number): number {
    const { plane, id, declared, serving, served, failedAt } = group;
    const { clock, ec2 } = this.#parts.cloud;
    const documents = declared.documents(clock.now());
    if (documents.some((it) => serving.size < allowanceOf(it, size).floor)) return 0;
    const versions = documents.map((it) => Object(it).Instance.Properties.Tags?.Version);
    const outdated = ec2.books
      .all()
      .filter(
        ({ endedBy, tagsAtLaunch: tags }) =>
          endedBy === 'api' &&
          tags['holdfast.stack'] === STACKS[plane] &&
          tags['infrakit.group'] === id &&
          tags['holdfast.warm'] === undefined &&
          !versions.includes(tags.Version),
      );
    // The limit `booting`. Only one counts for each failed member, so a loop of launches and terminations is not excused.
    const booting = outdated
      .filter((it) => !served.has(it.id) && !this.#harmed.has(it.id))
      .slice(0, failedAt.size)
      .filter(({ endedAt = NEVER }) => endedAt > since);
    // The limit `draining`. A member that was not even terminated within the usual time is not excused.
    const drained = outdated.filter(({ id, endedAt = NEVER }) => {
      const failed = failedAt.get(id) ?? NEVER;
      return failed <= since && since < endedAt && endedAt < failed + backMs(this.#parts);
    });
    const isBalanced = documents.every((it) => Object(it).Instance.Properties.TargetGroupARNs?.length > 0);
    return booting.length + (isBalanced ? drained.length : 0);
  }

  /**
   * A working instance, such as a spare, leaves only when the others fill the group. A smaller size or a rollout explains a removal for
   * four minutes. A full quota or a failed refill explains it for as long as the limit `retry` applies.
   */
  #judgeRemoval(
    group: Group,
    members: readonly TrueInstanceState[],
    removed: readonly string[],
    now: number,
  ): void {
    const { cloud, check, skip } = this.#parts;
    const since = now - UNNOTICED_MS;
    if (Math.max(group.exemptAt, group.mixedAt) > since) {
      skip('spare');
      return;
    }
    const lastLaunch = Math.max(...members.map(({ id }) => cloud.ec2.books.get(id)?.launchedAt ?? NEVER));
    // The launch of a refill shows that Holdfast knows of a termination.
    const unnoticed = [...group.failedAt].filter(
      ([id, at]) =>
        at > since &&
        !group.serving.has(id) &&
        lastLaunch < (cloud.ec2.books.get(id)?.endedAt ?? Number.POSITIVE_INFINITY),
    );
    const size = group.declared.leastSize(since);
    check(
      'spare',
      group.serving.size + unnoticed.length >= size,
      () =>
        `${STACKS[group.plane]} "${group.id}": ${removed.join(', ')} left the service, and only ${group.serving.size} of ${size} remain in it`,
    );
  }

  #observe(group: Group, members: readonly TrueInstanceState[], graceMs: number): void {
    const { clock, ec2 } = this.#parts.cloud;
    const now = clock.now();
    const serving = new Set(members.filter(this.#serves(group)).map(({ id }) => id));
    for (const id of group.serving) {
      if (serving.has(id)) continue;
      const launchedAt = ec2.books.get(id)?.launchedAt ?? NEVER;
      const isReplacement = group.losses.some(
        (at) => at <= launchedAt + MINUTE_MS && at > launchedAt - graceMs - RETRY_MS,
      );
      // Holdfast may not have seen an instance healthy that fails in its first minutes.
      const youngMs = isReplacement ? graceMs + YOUNG_MS : this.#parts.bootMs + 2 * MINUTE_MS;
      if (this.#harmed.has(id) && now < launchedAt + youngMs) group.newFailedAt = now;
      if (this.#harmed.has(id)) group.failedAt.set(id, now);
      group.losses.push(now);
    }
    if (members.some(({ id, checksEndAs = 'ok' }) => checksEndAs !== 'ok' && !group.served.has(id)))
      group.newFailedAt = now;
    for (const id of serving) group.served.add(id);
    group.serving = serving;
  }

  /** A silent instance counts as in service, because nothing shows that it has failed. */
  #serves({ declared }: Group): (instance: TrueInstanceState) => boolean {
    const { cloud, models } = this.#parts;
    const documents = declared.documents(cloud.clock.now()).map((it) => Object(it));
    const isChecked = documents.every((it) => it.Flavor.Properties?.HealthCheck);
    const isBalanced = documents.every((it) =>
      it.Instance.Properties.TargetGroupARNs?.includes(TARGET_GROUP),
    );
    const exists = cloud.elb.targetGroups().some(({ arn }) => arn === TARGET_GROUP);
    const targets = isBalanced && exists ? cloud.elb.targets(TARGET_GROUP) : undefined;
    return ({ id, state, checks }) => {
      if (state !== 'running' || checks.instance === 'impaired' || checks.system === 'impaired') return false;
      if (this.#silent.has(id) || checks.instance === 'insufficient-data') return true;
      const works = isChecked ? models?.serves(id) === true : checks.instance === 'ok';
      return works && (targets?.some((it) => it.id === id && it.state === 'healthy') ?? true);
    };
  }

  #group(plane: PlaneName, id: string): Group {
    const key = `${STACKS[plane]} ${id}`;
    const group: Group = this.#groups.get(key) ?? {
      plane,
      id,
      declared: new Declarations(),
      serving: new Set(),
      served: new Set(),
      losses: [],
      failedAt: new Map(),
      exemptAt: this.#parts.cloud.clock.now(),
      newFailedAt: NEVER,
      uniformAt: NEVER,
      mixedAt: NEVER,
    };
    this.#groups.set(key, group);
    return group;
  }
}

/** The groups that are promised stand-ins, and whose service the cloud can see: a hook may keep any new instance out. */
const isCovered = (properties: Json, size: number): boolean => {
  const {
    Allocation,
    Flavor,
    Hooks,
    Repair: { Enabled = true, LaunchFirst = size > 1 } = {},
  } = Object(properties);
  return (
    Allocation?.Size !== undefined &&
    Flavor.Plugin === 'vanilla' &&
    Enabled &&
    LaunchFirst &&
    Hooks === undefined
  );
};

const cannotBoot = (properties: Json): boolean => {
  const { ImageId, InstanceType } = Object(properties).Instance.Properties.RunInstancesInput ?? {};
  return ImageId === 'ami-0bad' || InstanceType === SCARCE_TYPE;
};

const longestGrace = (properties: Json): number => {
  const { Grace = '10m', UnhealthyTimeout = Grace } = Object(properties).Repair ?? {};
  return Math.max(parseDuration(Grace) ?? 0, parseDuration(UnhealthyTimeout) ?? 0);
};
