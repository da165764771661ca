import type { InstanceHistory } from '../../../lib/local/ec2/ground-truth.js';
import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import type { LocalCloud } from '../../../lib/local/local-cloud.js';
import { bootDisks } from '../../../lib/local/models/disks.js';
import type { SimulatedMachines, TrueClusterState } from '../../../lib/local/models/index.js';
import { BY_HAND } from '../generators/request-of.js';
import type { Exceptions } from './exceptions.js';
import { Signals } from './signals.js';
import type { SoftwareCheck } from './software-checks.js';

const LIVE: ReadonlySet<string> = new Set(['pending', 'running', 'stopping', 'stopped']);

/** No pass has launched it, so it is a member only after an adoption. */
export const isUnordered = ({ foreign, tagsAtLaunch }: InstanceHistory): boolean =>
  foreign || BY_HAND in tagsAtLaunch;

/** The state of the world by the cloud's own records. Whatever comes from the control plane's writes is in `exceptions`. */
export class Truth {
  readonly exceptions: Exceptions;
  readonly #cloud: LocalCloud;
  readonly #models: SimulatedMachines | undefined;
  /** Since when each instance has been available or unavailable, as far as it was observed. */
  readonly #since = new Map<string, { readonly available: boolean; readonly at: number }>();
  /** Instances with an interruption warning or a rebalance recommendation. */
  readonly leaving = new Set<string>();
  readonly taken = new Set<string>();
  /** When each instance got its first rebalance recommendation. */
  readonly advised = new Map<string, number>();
  /** Instances that have shut themselves down without finishing a job. */
  readonly halted = new Set<string>();
  /** Instances that were launched while their group had its size already. */
  readonly launchedBeyondSize = new Set<string>();
  /** Runners that have done their job and shut themselves down. */
  readonly finished = new Set<string>();
  /** Groups, as `stack id`, that have been converged with all instances up to date and in service. */
  readonly hadGoodRevision = new Set<string>();
  /** For how long each rollout has run outside of freezes and closed windows. */
  readonly workedMs = new Map<string, number>();
  /** When each instance, and any instance of each group, last changed its state. */
  readonly #changedAt = new Map<string, number>();
  /** Which of the two tags somebody last removed from an instance, and when. */
  readonly untagged = new Map<string, { readonly tag: string; readonly at: number }>();
  readonly signals = new Signals();
  /** When EC2 announced that it reclaims each instance that was still booting. */
  readonly reclaimedBoots = new Map<string, number>();
  /** Instances that a user has named in `Instance.Destroy`. */
  readonly endedByHand = new Set<string>();
  /** The messages of all revisions, as `group message`. */
  readonly messages = new Set<string>();
  /** When a user last asked for an emergency, and when a node was last told to make a backup. */
  emergencyAt = Number.NEGATIVE_INFINITY;
  backedUpAt = Number.NEGATIVE_INFINITY;
  /** When the story took its last step. */
  steppedAt = Number.NEGATIVE_INFINITY;
  /** When each instance was last seen out of service after it had been in service. */
  readonly #failedAt = new Map<string, number>();
  readonly #software: SoftwareCheck;
  /** When each instance was first in service. */
  readonly #servedAt = new Map<string, number>();
  /** When members that were stopped, and not warm, were started again. */
  readonly #startedAt = new Map<string, number>();
  /** Groups whose members form a cluster. */
  readonly #clustered = new Set<string | undefined>();
  /** Volumes that each instance boots for. */
  readonly #disks = new Map<string, readonly string[]>();

  constructor(
    cloud: LocalCloud,
    models: SimulatedMachines | undefined,
    exceptions: Exceptions,
    software: SoftwareCheck,
  ) {
    this.#software = software;
    this.#cloud = cloud;
    this.#models = models;
    this.exceptions = exceptions;
    cloud.ec2.books.onChange(({ id, state, tagsAtLaunch }, before) => {
      if (state !== before?.state)
        for (const key of [id, `${tagsAtLaunch['holdfast.stack']} ${tagsAtLaunch['infrakit.group']}`])
          this.#changedAt.set(key, cloud.clock.now());
      if (cloud.ec2.instance(id)?.instanceProfile?.includes('/app-') === false)
        this.#clustered.add(tagsAtLaunch['infrakit.group']);
      if (before !== undefined && LIVE.has(before.state) && !LIVE.has(state))
        exceptions.unheard.set(id, cloud.clock.now());
      if (
        before?.state === 'stopped' &&
        state === 'pending' &&
        this.tagsOf(id)?.['holdfast.warm'] === undefined
      )
        this.#startedAt.set(id, cloud.clock.now());
    });
  }

  /**
   * Members that were in service and are terminated, which the control plane cannot know yet: the event is late or lost, and reads lag.
   */
  endedUnheard(stack: string, group: string, blindMs: number): readonly TrueInstanceState[] {
    const since = this.#cloud.clock.now() - blindMs;
    return this.#cloud.ec2.instances().filter(({ id, tags }) => {
      const endedAt = this.exceptions.unheard.get(id) ?? Number.NEGATIVE_INFINITY;
      return endedAt >= since && this.#servedAt.has(id) && this.#isOurs(id, stack, group, tags);
    });
  }

  /** Call this often. A change between two calls is noticed at the second, or when the instance is queried. */
  look(): void {
    const clusters = this.#clusters();
    for (const sight of this.#cloud.ec2.instances()) this.#note(sight, clusters);
  }

  /** Newest first: the cluster from before a recovery still lists its survivor. */
  #clusters(): readonly TrueClusterState[] {
    return [...(this.#models?.clusters() ?? [])].reverse();
  }

  #note(sight: TrueInstanceState, clusters = this.#clusters()): void {
    const available = this.#isAvailable(sight, clusters);
    if (available) this.#servedAt.set(sight.id, this.#servedAt.get(sight.id) ?? this.#cloud.clock.now());
    else if (this.#servedAt.has(sight.id) && LIVE.has(sight.state))
      this.#failedAt.set(sight.id, this.#cloud.clock.now());
    if (this.#since.get(sight.id)?.available !== available)
      this.#since.set(sight.id, { available, at: this.#cloud.clock.now() });
  }

  /** A user has restarted the instance so recently that its stand-in may still be launched. */
  isBackWithin(id: string, ms: number): boolean {
    return this.#cloud.clock.now() - (this.#startedAt.get(id) ?? Number.NEGATIVE_INFINITY) <= ms;
  }

  changedAt(id: string): number {
    return this.#changedAt.get(id) ?? Number.NEGATIVE_INFINITY;
  }

  groupChangedAt(stack: string, group: string): number {
    return this.changedAt(`${stack} ${group}`);
  }

  /** Observes one instance now. */
  lookAt(id: string): void {
    const sight = this.#cloud.ec2.instance(id);
    if (sight !== undefined) this.#note(sight);
  }

  /** Milliseconds for which a live instance has lacked a tag that somebody removed; `undefined` while it has both. */
  untaggedFor(id: string): number | undefined {
    const [removed, tags] = [this.untagged.get(id), this.tagsOf(id)];
    if (removed === undefined || tags === undefined || removed.tag in tags) return undefined;
    return this.#cloud.clock.now() - removed.at;
  }

  zoneOfSubnet(subnet: string): string | undefined {
    return this.#cloud.ec2.world().subnets.find(({ id }) => id === subnet)?.zone;
  }

  /** The instance lost its tag while its group was unwatched, so it was not adopted again. It is reported as foreign once it is listed. */
  isLeft(id: string, stack: string, group: string): boolean {
    return (
      this.exceptions.freed.has(id) && this.untagged.has(id) && !this.exceptions.isOnRecord(stack, group, id)
    );
  }

  /** A user has detached the instance, and its control plane has released it. */
  isDetached(id: string): boolean {
    if (this.untagged.get(id)?.tag === 'holdfast.stack') return false;
    const tags = this.exceptions.stoodBy.has(id) ? this.tagsOf(id) : undefined;
    return tags !== undefined && tags['holdfast.stack'] === undefined;
  }

  /** Live instances of a group that are not warm: launched by us under its tags, or adopted. */
  members(stack: string, group: string): readonly TrueInstanceState[] {
    return this.#ofGroup(stack, group).filter(({ tags }) => tags['holdfast.warm'] === undefined);
  }

  /** The group's warm members. */
  waiting(stack: string, group: string): readonly TrueInstanceState[] {
    return this.#ofGroup(stack, group).filter(({ tags }) => tags['holdfast.warm'] !== undefined);
  }

  /** The tags of a live instance. Those of a terminated one fade. */
  tagsOf(id: string): Readonly<Record<string, string>> | undefined {
    const sight = this.#cloud.ec2.instance(id);
    return sight !== undefined && LIVE.has(sight.state) ? sight.tags : undefined;
  }

  #ofGroup(stack: string, group: string): readonly TrueInstanceState[] {
    return this.#cloud.ec2
      .instances()
      .filter(({ id, state, tags }) => LIVE.has(state) && this.#isOurs(id, stack, group, tags));
  }

  /** The instances that were launched for a group, except those terminated more than `lagMs` ago, which no read shows any more. */
  shown(stack: string, group: string, lagMs: number): readonly InstanceHistory[] {
    const { clock, ec2 } = this.#cloud;
    return ec2.books
      .launchedWith('infrakit.group', group)
      .filter(({ tagsAtLaunch }) => tagsAtLaunch['holdfast.stack'] === stack)
      .filter(({ terminatedAt = Number.POSITIVE_INFINITY }) => terminatedAt > clock.now() - lagMs);
  }

  /**
   * The members that count against the maximum size. Cattle that are stopped or have an interruption warning do not: their stand-in comes first.
   * A pet outside the declared `places` does not count if it has ever lost its tag, since reads show late that the tag is back. Nor does one
   * that was adopted without a slot. Both are reported to an operator.
   */
  takingRoom(
    stack: string,
    group: string,
    places: readonly string[] | undefined,
  ): readonly TrueInstanceState[] {
    return this.members(stack, group).filter(({ id, state, tags }) => {
      const slot = tags['infrakit.logical_id'];
      if (this.exceptions.overruled.has(id)) return false;
      if (places === undefined) return (state !== 'stopped' && !this.taken.has(id)) || slot !== undefined;
      const lostTag = this.untagged.has(id) || this.exceptions.stoodBy.has(id);
      return slot !== undefined && (places.includes(slot) || !lostTag);
    });
  }

  #isOurs(id: string, stack: string, group: string, tags: Readonly<Record<string, string>>): boolean {
    const entry = this.#cloud.ec2.books.get(id);
    if (entry === undefined) return false;
    const isAdopted = () => this.exceptions.adopted.has(id) || this.exceptions.isOnRecord(stack, group, id);
    const launched = entry.foreign || (isUnordered(entry) && !isAdopted()) ? undefined : entry.tagsAtLaunch;
    if (launched !== undefined) {
      const isOfGroup = launched['holdfast.stack'] === stack && launched['infrakit.group'] === group;
      return isOfGroup && !this.isLeft(id, stack, group) && !this.isDetached(id);
    }
    const tagged = tags['holdfast.stack'] === stack && tags['infrakit.group'] === group;
    return tagged && isAdopted();
  }

  /** The instance runs with its disks, and its cluster reaches it and has a quorum. Without a cluster, it passes its status checks. */
  isAvailable(id: string): boolean {
    const sight = this.#cloud.ec2.instance(id);
    return sight !== undefined && this.#isAvailable(sight);
  }

  #isAvailable(sight: TrueInstanceState, clusters = this.#clusters()): boolean {
    const { id, state, checks, instanceProfile, tags } = sight;
    if (state !== 'running' || this.exceptions.unprepared.has(id)) return false;
    const group = this.#cloud.ec2.books.get(id)?.tagsAtLaunch['infrakit.group'] ?? '';
    if (this.exceptions.isReported(id, group)) return false;
    const works = this.#software(sight, group);
    if (works !== undefined) return works;
    for (const { members, decides } of clusters) {
      const member = members.find(({ instance }) => instance === id);
      if (member !== undefined) return member.reachable && decides && this.#hasDisks(id);
    }
    // Every profile but `app-…` is a cluster's. An unmanaged instance that a cluster's group adopts has none, and is never in service.
    if (instanceProfile?.includes('/app-') === false || this.#clustered.has(tags['infrakit.group']))
      return false;
    return checks.instance === 'ok' && checks.system === 'ok' && this.#hasDisks(id);
  }

  disksOf(id: string): readonly string[] {
    const disks =
      this.#disks.get(id) ?? bootDisks(this.#cloud.ec2.instance(id)?.userData).map(({ volume }) => volume);
    this.#disks.set(id, disks);
    return disks;
  }

  /** The snapshot that a volume was created from. */
  snapshotOf(volume: string): string | undefined {
    return this.#cloud.ec2.volumes().find(({ id }) => id === volume)?.snapshot;
  }

  /** An instance that was launched for a volume is not in service without it, unless it has served and the volume is no longer declared. */
  #hasDisks(id: string): boolean {
    const { ec2 } = this.#cloud;
    const wanted = this.disksOf(id).filter(
      (it) => !(this.exceptions.isUndeclared(it) && this.#servedAt.has(id)),
    );
    if (wanted.length === 0) return true;
    const held = ec2.volumes().filter(({ attachment }) => attachment?.instance === id);
    return wanted.every((volume) =>
      held.some((one) => one.id === volume && one.attachment?.state === 'attached'),
    );
  }

  /** The time of the first launch. EC2's launch time moves with each start. */
  launchedAt({ id, launchedAt }: TrueInstanceState): number {
    return this.#cloud.ec2.books.get(id)?.launchedAt ?? launchedAt;
  }

  /** When the instance first ran. */
  ranAt(id: string): number {
    return this.#cloud.ec2.books.get(id)?.ranAt ?? Number.POSITIVE_INFINITY;
  }

  /** The answer holds for as long as EC2 describes the instance. */
  isSpot(id: string): boolean {
    return this.#cloud.ec2.instance(id)?.spotRequest !== undefined;
  }

  /** Whether the instance was ever in service. */
  wasAvailable(id: string): boolean {
    return this.#servedAt.has(id);
  }

  /** Whether the instance was in service at the last observation. */
  wasLastAvailable(id: string): boolean {
    return this.#since.get(id)?.available === true;
  }

  /** When the instance last failed: it was out of service after it had been in service, or after its grace. */
  failedAt(
    {
      id,
      launchedAt,
      endedAt = this.#cloud.clock.now(),
    }: Pick<InstanceHistory, 'id' | 'launchedAt' | 'endedAt'>,
    graceMs: number,
  ): number {
    this.lookAt(id);
    const bootedAt = this.#servedAt.get(id) ?? endedAt;
    return this.#failedAt.get(id) ?? (bootedAt - launchedAt >= graceMs ? bootedAt : Number.NEGATIVE_INFINITY);
  }

  /** The number of instances that an order has ever launched. */
  launchedBy(token: string): number {
    return this.#cloud.ec2.books.byToken(token).length;
  }

  /** Milliseconds since the instance's availability last changed. */
  unchangedFor(id: string): number {
    this.lookAt(id);
    const since = this.#since.get(id);
    return since === undefined ? 0 : this.#cloud.clock.now() - since.at;
  }

  /** The cluster that an instance is a voter of. */
  clusterOf(id: string) {
    return this.#clusters().find(({ members }) =>
      members.some(({ instance, votes }) => instance === id && votes),
    );
  }
}
