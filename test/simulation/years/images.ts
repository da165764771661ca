import type { Instant } from '../../../lib/core/base/ids.js';
import { publish } from '../../support/scenario/scenario-images.js';
import type { World } from '../../support/world.js';

/** `broken` never becomes healthy, and EC2 refuses to launch `refused`. */
export type Quality = 'good' | 'broken' | 'refused';

const FIRST = 'ami-0def';
const KEPT = 5;

/** An image pipeline, which moves one alias. */
export class Pipeline {
  readonly #world: World;
  readonly #alias: string;
  readonly #prefix: string;
  /** Oldest first. */
  readonly #published: { readonly id: string; readonly at: Instant }[] = [];
  readonly #deregistered = new Set<string>();

  constructor(world: World, alias: string, prefix: string) {
    [this.#world, this.#alias, this.#prefix] = [world, alias, prefix];
    this.publish();
  }

  publish(quality: Quality = 'good'): void {
    const id = `${this.#prefix}${String(this.#published.length).padStart(3, '0')}`;
    publish(this.#world, id, quality === 'broken' ? 'ami-0bad' : FIRST);
    this.#published.push({ id, at: this.#world.now() });
    this.#world.cloud.ec2.changeWorld((it) => ({
      ...it,
      publicParameters: { ...it.publicParameters, [this.#alias]: id },
    }));
    if (quality === 'refused') this.#deregister(id);
  }

  /** Deregisters all but the newest images and those in `spared`. */
  prune(spared: readonly string[]): void {
    for (const { id } of this.#published.slice(0, -KEPT))
      if (!spared.includes(id) && !this.isDeregistered(id)) this.#deregister(id);
  }

  isDeregistered(image: string): boolean {
    return this.#deregistered.has(image);
  }

  /** How many images are newer. */
  ageOf(image: string): number {
    return this.#published.length - 1 - this.#published.findIndex(({ id }) => id === image);
  }

  supersededAt(image: string): Instant | undefined {
    return this.#published[this.#published.length - this.ageOf(image)]?.at;
  }

  #deregister(id: string): void {
    this.#deregistered.add(id);
    this.#world.faults.add({ kind: 'deleted', id });
  }
}
