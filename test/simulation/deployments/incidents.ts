import type { Json } from '../../../lib/core/base/json.js';
import { getAtPath, type KeyPath, setAtPath } from '../../../lib/core/base/json-path.js';
import type { FaultRule } from '../../../lib/local/faults/fault-rule.js';
import type { ShardedStore } from '../../support/sharded-store.js';
import { ApiError, START, type World } from '../../support/world.js';
import { type GroupName, IMAGES, OLD_TYPE, WINDOW_MINUTES } from './app.js';
import type { Incident } from './stories.js';

/** The size to which a user enlarges volumes by hand. */
export const LARGER_GIB = 60;
export const COPY_MINUTES = 0.2;
/** A slow move that has begun takes this long, even if its incident ends meanwhile. */
export const SLOW_COPY_MINUTES = 20;

const PROPERTIES = ['Instance', 'Properties'];
const LOGICAL_IDS = ['Allocation', 'LogicalIDs'];

/** Plays the incidents of a story, and ends their faults. */
export class Incidents {
  readonly played = new Set<Incident>();
  readonly #world: World;
  readonly #group: GroupName;
  readonly #store: ShardedStore | undefined;
  readonly #ends: (() => unknown)[] = [];
  #removed: Json = null;

  constructor(world: World, group: GroupName, store: ShardedStore | undefined) {
    this.#world = world;
    this.#group = group;
    this.#store = store;
  }

  /** @returns the refusal of a user's command. */
  async play(incident: Incident): Promise<string | undefined> {
    try {
      await this.#play(incident);
      this.played.add(incident);
      return undefined;
    } catch (error) {
      if (error instanceof ApiError) return error.message;
      throw error;
    }
  }

  async end(): Promise<void> {
    for (const end of this.#ends.splice(0)) await end();
  }

  async #play(incident: Incident): Promise<unknown> {
    const [world, ID] = [this.#world, this.#group];
    switch (incident) {
      case 'a member is down':
        for (const { id, zone } of world.members(ID).slice(0, 1)) {
          this.#fault({ kind: 'no-capacity', ...(ID === 'kv' && { zone }) });
          world.others.terminate(id);
        }
        return world.advance(180);
      case 'the quorum is lost':
        this.#fault({ kind: 'no-capacity' });
        for (const { id } of world.members(ID).slice(1)) world.others.terminate(id);
        return world.advance(180);
      case 'two zones have no capacity':
        return ['b', 'c'].map((it) => this.#fault({ kind: 'no-capacity', zone: `eu-west-1${it}` }));
      case 'capacity returns':
        return this.end();
      case 'the old type has no capacity':
        return this.#fault({ kind: 'no-capacity', instanceType: OLD_TYPE });
      case 'the old image is deleted':
        return this.#fault({ kind: 'deleted', id: IMAGES.old });
      case 'the window closes':
        return world.advance(Math.max(0, (START - world.now()) / 1000 + WINDOW_MINUTES * 60 + 30));
      case 'shards move slowly': {
        const { settings = { copyMinutes: 0 } } = this.#store ?? {};
        // A new member gets its shards first.
        await world.advance(120);
        settings.copyMinutes = SLOW_COPY_MINUTES;
        return this.#ends.push(() => Object.assign(settings, { copyMinutes: COPY_MINUTES }));
      }
      case 'a user freezes':
        await world.api('Group.Freeze', { ID, Reason: 'incident' });
        return this.#ends.push(() => world.api('Group.Thaw', { ID }).catch(unlessGone));
      case 'a user rolls back':
        return world.api('Group.Rollback', { ID });
      case 'a user scales':
        return world.api('Group.SetSize', { ID, Size: 5 });
      case 'a user changes the type':
        await this.#edit([...PROPERTIES, 'RunInstancesInput', 'InstanceType'], () => 't3.large');
        return world.advance(120);
      case 'a user enlarges the volumes':
        return this.#edit([...PROPERTIES, 'Volumes', 'data', 'Ebs', 'VolumeSize'], () => LARGER_GIB);
      case 'a user removes the last member':
        return this.#edit(LOGICAL_IDS, (ids) => {
          this.#removed = Object(ids).at(-1);
          return Object(ids).slice(0, -1);
        });
      case 'a user takes the removal back':
        return this.#edit(LOGICAL_IDS, (ids) => [...Object(ids), this.#removed]);
    }
  }

  #fault(rule: FaultRule): void {
    const added = this.#world.faults.add(rule);
    this.#ends.push(() => this.#world.faults.remove(added));
  }

  async #edit(path: KeyPath, change: (value: Json | undefined) => Json): Promise<void> {
    const { ID, Properties } = (await this.#world.api('Group.Inspect', { ID: this.#group })).Spec;
    const edited = setAtPath(Properties, path, change(getAtPath(Properties, path)));
    await this.#world.commit({ ID, Properties: edited }, { Confirm: true });
  }
}

/** For `catch`: a group that a stack has deleted is no error. */
export const unlessGone = (error: unknown): undefined => {
  if (error instanceof ApiError && Object(error.data).name === 'NotFound') return undefined;
  throw error;
};
