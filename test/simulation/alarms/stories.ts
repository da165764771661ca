import type { SpecDocument } from '../../../lib/app/api-types.js';
import type { Json } from '../../../lib/core/base/json.js';
import { cattle, pets } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';

export const ID = 'app';

export interface Scene {
  readonly world: World;
  /** The members before the incident. */
  readonly ids: readonly string[];
  readonly grace: number;
  /** Runs a step this many minutes into the incident. */
  at(minute: number, step: () => unknown): void;
  scale(size: number): Promise<unknown>;
  /** Commits a new image. The rollout's budget is one instance. */
  release(): Promise<unknown>;
}

export interface Story {
  readonly size: number;
  readonly arePets?: true;
  readonly properties?: Readonly<Record<string, Json>>;
  /** Causes the incident. Its faults are cleared after the time that `run-story.ts` gives it. */
  readonly begin: (scene: Scene) => unknown;
  /** Ends the incident without a launch that works. */
  readonly end?: (scene: Scene) => unknown;
  /** The group is never short for long. Its fault has to raise this alarm nevertheless, or none. */
  readonly raises?: string | false;
  /** That alarm does not clear and return. */
  readonly staysRaised?: true;
}

export const documentOf = (
  { size, arePets, properties: own }: Story,
  grace: number,
  ImageId: string,
): SpecDocument => {
  const more = {
    run: { ImageId },
    properties: { Alarm: true, ...own, Repair: { Grace: `${grace}m`, ...Object(own?.Repair) } },
  };
  return arePets ? pets(ID, [...'abcdef'].slice(0, size), more) : cattle(ID, size, more);
};

export const faultMinutes = (grace: number): number => 5 * grace + 20;

const failBoots = ({ world }: Scene) => world.faults.add({ kind: 'checks-never-pass', status: 'impaired' });

const withoutSuccessor = (harm: 'terminate' | 'impair' | 'stop') => (scene: Scene) => {
  failBoots(scene);
  scene.world.others[harm](scene.ids[0] ?? '');
};

/** One member is down for five of each 13 minutes, and recovers for the last time just before the fault's end. */
const flapping = (failures: number): Story => ({
  size: 3,
  properties: { Repair: { UnhealthyTimeout: '10m' } },
  begin: ({ world, ids: [id = ''], grace, at }) => {
    for (let n = 0; n < failures; n += 1) {
      const recoversAt = faultMinutes(grace) - 1 - 13 * n;
      at(recoversAt - 5, () => world.others.impair(id));
      at(recoversAt, () => world.others.heal(id));
    }
  },
  raises: 'GroupsDivergent',
  staysRaised: true,
});

export const STORIES = {
  'replacements fail': { size: 2, begin: withoutSuccessor('terminate') },
  'stand-ins fail': { size: 3, begin: withoutSuccessor('impair') },
  "a pet's successors fail": { size: 2, arePets: true, begin: withoutSuccessor('impair') },
  'the host of a pet with a waived check fails': {
    size: 1,
    arePets: true,
    begin: (scene) => {
      const { world, at, grace } = scene;
      const properties = { Repair: { Grace: `${grace}m` }, Updating: { Strategy: 'opportunistic' } };
      const commit = (ImageId: string, flavor = {}) =>
        world.commit(pets(ID, ['a'], { run: { ImageId }, flavor, properties }));
      at(4, () => withoutSuccessor('impair')(scene));
      // No node answers a check in this simulation, so the fix is a release without one.
      at(faultMinutes(grace), () => commit('ami-0abc'));
      return commit('ami-0def', { HealthCheck: { HTTP: { Port: 80 } } });
    },
  },
  "a pet's release and its fallbacks fail their check": {
    size: 1,
    arePets: true,
    begin: ({ world, at, grace }) => {
      const properties = { Repair: { Grace: `${grace}m` }, Updating: { HealthTimeout: '5m' } };
      const commit = (ImageId: string, flavor = {}) =>
        world.commit(pets(ID, ['a'], { run: { ImageId }, flavor, properties }));
      const flavor = { HealthCheck: { HTTP: { Port: 80 } } };
      let brokenSince = Number.POSITIVE_INFINITY;
      const works = (id: string) => (world.books.get(id)?.launchedAt ?? 0) < brokenSince;
      world.cloud.ssm.useNodes({
        managed: () => world.members(ID).map(({ id }) => ({ instanceId: id, pingStatus: 'Online' })),
        runOnNode: async (id) => ({
          exitCode: 0,
          stdout: `check ${works(id) ? 'passes 0' : 'fails 9 connection refused'}\nend 1\n`,
          stderr: '',
        }),
      });
      at(8, () => {
        brokenSince = world.now();
        return commit('ami-0abc', flavor);
      });
      at(faultMinutes(grace), () => commit('ami-0def'));
      return commit('ami-0def', flavor);
    },
    raises: 'GroupsDivergent',
  },
  'capacity returns, and boots fail': {
    size: 2,
    begin: (scene) => {
      scene.world.faults.add({ kind: 'no-capacity', forMs: 17 * 60_000 });
      withoutSuccessor('terminate')(scene);
    },
  },
  'members fail one after another': {
    size: 6,
    properties: { Repair: { LaunchFirst: false, MaxUnhealthy: '100%' } },
    begin: ({ world, ids, grace, at }) => {
      for (const [index, id] of ids.entries()) at(index * (grace - 1), () => world.others.impair(id));
    },
  },
  'a stopped member returns': {
    size: 2,
    begin: withoutSuccessor('stop'),
    end: ({ world, ids }) => world.others.start(ids[0] ?? ''),
  },
  'a failing scale-out is undone': {
    size: 1,
    begin: (scene) => {
      failBoots(scene);
      return scene.scale(3);
    },
    end: ({ scale }) => scale(1),
  },
  'a termination is denied': {
    size: 2,
    properties: { Scaling: { Min: 1, Max: 2 } },
    begin: ({ world, scale }) => {
      world.faults.add({ kind: 'deny', operation: 'TerminateInstances' });
      return scale(1);
    },
    raises: 'GroupsDivergent',
  },
  'warm instances keep dying': {
    size: 1,
    properties: { Warm: { Size: 1, Ready: '3m' } },
    begin: ({ world, at, grace }) => {
      for (let minute = 0; minute < 3 * grace + 20; minute += 1)
        at(minute, () => {
          for (const { id, tags } of world.members(ID)) if (tags['holdfast.warm']) world.others.terminate(id);
        });
    },
    raises: 'GroupsDivergent',
  },
  'a member keeps failing': flapping(4),
  'a member fails three times': flapping(3),
  'Step Functions has an outage': {
    size: 2,
    begin: ({ world, release }) => {
      world.faults.add({ kind: 'outage', service: 'SFN', forMs: 300_000 });
      return release();
    },
    raises: 'StartRolloutDeadLetters',
  },
  'the group grows every minute': {
    size: 1,
    begin: ({ at, scale, grace }) => {
      for (let minute = 0; minute < 2 * grace + 9; minute += 1) at(minute, () => scale(2 + minute));
    },
    raises: false,
  },
  'a user stops a rollout, and freezes the group': {
    size: 3,
    begin: ({ world, at, release }) => {
      at(1, () => world.api('Group.StopUpdate', { ID }));
      at(20, () => world.api('Group.Freeze', { ID, Reason: 'audit' }));
      return release();
    },
    raises: false,
  },
  'a pet is in standby': {
    size: 2,
    arePets: true,
    begin: ({ world, ids }) =>
      world.api('Group.SetAside', { ID, Instance: ids[0] ?? '', As: 'standby', Reason: 'debugging' }),
    raises: false,
  },
} as const satisfies Record<string, Story>;

export type StoryName = keyof typeof STORIES;
