import type { JsonObject } from '../../../lib/core/base/json.js';
import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import { models, type SimulatedMachines } from '../../../lib/local/models/index.js';
import { AWS_TIMINGS } from '../../support/aws-timings.js';
import { startWorld, type World } from '../../support/world.js';
import { holdfast } from '../command-line.js';
import { ID } from '../story.js';
import { documentOf, FIRST_SETTINGS, IMAGES, type Kind, type Settings } from './kinds.js';
import { backgroundStack } from './stack.js';

/** A converged group at AWS's timings, and the way in which its owner changes it. */
export interface Scene {
  readonly world: World;
  readonly nodes: SimulatedMachines;
  readonly kind: Kind;
  /** A deployment goes on meanwhile, so use this instead of the world's. */
  advance(seconds: number): Promise<void>;
  /** Commits the owner's document with these changes, or begins its deployment. @returns the reason of a refusal. */
  change(settings: Partial<Settings>): Promise<string | undefined>;
  /** Changes only the owner's copy of the document, as after a rollback. */
  edit(settings: Partial<Settings>): void;
  settings(): Settings;
  /** CloudFormation accepts no other update meanwhile. */
  isDeploying(): boolean;
  /** The reason of a deployment that has failed since the last call. */
  takeFailure(): string | undefined;
  volumeOf(instance: string): ReturnType<World['cloud']['ec2']['volumes']>[number] | undefined;
  members(): readonly TrueInstanceState[];
}

export const startMatrixWorld = (): Promise<World> =>
  startWorld({
    alone: true,
    // Other tests check the policies, which would double the time of a cell.
    allows: () => true,
    cloud: { pages: 'real', timing: { checksMs: AWS_TIMINGS.checksMs } },
  });

export const startScene = async (world: World, kind: Kind, updating?: JsonObject): Promise<Scene> => {
  const { cloud, faults } = world;
  const nodes = models(cloud, { faults, timing: { installMs: AWS_TIMINGS.installMs } });
  cloud.ssm.useNodes(nodes);
  cloud.ec2.changeWorld((it) => ({
    ...it,
    images: [
      ...it.images,
      ...it.images.slice(0, 1).map((image) => ({ ...image, id: IMAGES.other, name: 'other' })),
    ],
  }));
  let settings = FIRST_SETTINGS;
  const first = documentOf(kind, settings, updating);
  const stack = kind.inStack && (await backgroundStack(world, first));
  if (!stack) await world.commit(first);
  await world.settle(ID, 2_400);
  // Volumes are marked, and the alarms have their first data.
  await world.advance(360);
  return {
    world,
    nodes,
    kind,
    advance: stack ? stack.advance : world.advance,
    change: async (changes) => {
      settings = { ...settings, ...changes };
      const document = documentOf(kind, settings, updating);
      if (stack) return void (await stack.deploy(document));
      const { exitCode, err } = await holdfast(world, 'group commit - --yes', {
        stdin: JSON.stringify(document),
      });
      return exitCode === 0 ? undefined : err;
    },
    edit: (changes) => {
      settings = { ...settings, ...changes };
    },
    settings: () => settings,
    isDeploying: () => stack?.isDeploying() ?? false,
    takeFailure: () => stack?.takeFailure(),
    volumeOf: (id) => cloud.ec2.volumes().find(({ attachment }) => attachment?.instance === id),
    members: () => world.members(ID),
  };
};
