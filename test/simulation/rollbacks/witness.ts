import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import { ID } from '../../support/scenario/scenario-rollouts.js';
import type { World } from '../../support/world.js';
import type { Finding } from '../simulation.js';

export type Rule = 'target' | 'launches' | 'untouched' | 'max';

/** A config, by the version that its instances carry as a tag, and an image. */
export interface Release {
  readonly version: number;
  readonly image: string;
}

type Instance = Pick<TrueInstanceState, 'tags' | 'imageId'>;

export const nameOf = ({ version, image }: Release): string => `version ${version} on ${image}`;
const releaseOf = ({ tags, imageId }: Instance): string =>
  nameOf({ version: Number(tags.version), image: imageId });
export const runs = (instance: Instance, release: Release): boolean =>
  releaseOf(instance) === nameOf(release);

/**
 * An order that predates a rollback is settled as it was stored, since an earlier call may still succeed
 * (docs/internals/protocol/orders.md#one-pass). Its instance has to be terminated within this time, before it can serve.
 */
const SETTLED_ORDER_MS = 15_000;

/** Holds a rollback's promises. It reads the cloud and is told the user's commands, but never reads the control plane's records. */
export class Witness {
  readonly violations: Finding[] = [];
  readonly #world: World;
  readonly #ended = new Set<string>();
  /** The releases that have filled the group and that no rollback has withdrawn, oldest first. */
  #worked: Release[] = [];
  readonly #everWorked = new Set<Release>();
  /** The client tokens that EC2 had received before the last rollback. */
  #earlierTokens = new Set<unknown>();
  /** The instances of another release that those tokens have launched since. */
  readonly #late = new Set<string>();
  /**
   * The withdrawn release that was running in every place when a release interrupted the rollback's surge canary. It may fill places until
   * the group converges, or a later rollback has launched its target.
   */
  #serving: string | undefined;
  /** The release that the group has to end with. */
  wanted: Release;
  size: number;
  /** Set from a rollback until the next release. `failing` is the release that `OnFailure` withdraws. */
  rollback: { readonly failing?: Release } | undefined;

  constructor(world: World, first: Release, size: number) {
    this.#world = world;
    this.wanted = first;
    this.size = size;
    world.books.onChange((booked, before) => {
      const entry = { ...booked, tags: booked.tagsAtLaunch };
      const lifeMs = (entry.endedAt ?? world.now()) - entry.launchedAt;
      if (this.#late.has(entry.id) && lifeMs > SETTLED_ORDER_MS)
        this.fail('launches', `${entry.id} was ordered before the rollback, and ran for ${lifeMs} ms`);
      if (this.rollback === undefined) return;
      const { failing } = this.rollback;
      const isOfTarget = runs(entry, this.wanted);
      if (before === undefined && isOfTarget) this.#serving = undefined;
      const mayFill = failing !== undefined && (runs(entry, failing) || releaseOf(entry) === this.#serving);
      const isUnwanted = before === undefined && !isOfTarget && !mayFill;
      if (isUnwanted && this.#earlierTokens.has(entry.token)) this.#late.add(entry.id);
      else if (isUnwanted)
        this.fail(
          'launches',
          `${entry.id} gets ${releaseOf(entry)}, and the target is ${nameOf(this.wanted)}`,
        );
      if (!isOfTarget || entry.endedAt === before?.endedAt || this.#ended.has(entry.id)) return;
      // The end of a spare leaves no place empty.
      const others = world.members(ID).filter(({ id }) => id !== entry.id);
      if (others.length < this.size) this.fail('untouched', `${entry.id} runs the target, and is replaced`);
    });
  }

  fail(rule: Rule, message: string): void {
    this.violations.push({ rule, message });
  }

  /** The last other release that worked. */
  get target(): Release | undefined {
    return this.#worked.findLast((it) => nameOf(it) !== nameOf(this.wanted));
  }

  hasWorked(release: Release): boolean {
    return this.#worked.includes(release);
  }

  terminatedByUser(id: string): void {
    this.#ended.add(id);
  }

  released(release: Release): void {
    const members = this.#world.members(ID);
    const [first, ...others] = members.filter((it) => !runs(it, this.wanted)).map(releaseOf);
    const isTried = others.length + 1 >= this.size && members.some((it) => runs(it, this.wanted));
    if (this.rollback !== undefined) this.#serving = isTried ? first : undefined;
    this.wanted = release;
    this.rollback = undefined;
  }

  /** A rollback to another config withdraws this config with all its images. */
  rolledBack(target: Release, failing?: Release): void {
    const { version, image } = this.wanted;
    this.#worked = this.#worked.filter(
      (it) => it.version !== version || (version === target.version && it.image !== image),
    );
    // A user or a stack that names a withdrawn release reinstates it.
    if (this.#everWorked.has(target) && !this.hasWorked(target)) this.#worked.push(target);
    this.wanted = target;
    this.rollback = { failing };
    this.#earlierTokens = new Set(this.#world.seen.flatMap(({ input }) => Object(input).ClientToken ?? []));
  }

  /** The group has had time to converge. */
  settled(): void {
    const members = this.#world.members(ID);
    if (!members.every((it) => runs(it, this.wanted)))
      this.fail('target', `the group runs ${members.map(releaseOf).join(', ')}, not ${nameOf(this.wanted)}`);
    if (members.length < this.size) this.fail('max', `${members.length} of ${this.size} members are left`);
    this.#serving = undefined;
    this.#worked.push(this.wanted);
    this.#everWorked.add(this.wanted);
  }
}
