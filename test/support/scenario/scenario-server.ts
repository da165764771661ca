/** A group of servers with a volume and short timeouts, and what its users can see of it. */

import type { SpecDocument } from '../../../lib/app/api-types.js';
import type { World } from '../world.js';
import { cliIn } from './scenario-cli.js';
import { deploy, type Fields, ID, members, volume } from './scenario-losses.js';

export const [OLD, NEW, BROKEN] = ['ami-0abc', 'ami-0def', 'ami-0bad'];
export const INIT = { Init: ['#!/bin/sh', 'dnf install -y app'] };

export interface Server {
  readonly image?: string;
  readonly names?: readonly string[];
  readonly flavor?: Fields;
  readonly Updating?: Fields;
  readonly properties?: Fields;
}

export const server = ({
  image = OLD,
  names = ['a'],
  flavor,
  Updating,
  properties,
}: Server = {}): SpecDocument =>
  members('vanilla', {
    names,
    run: { ImageId: image },
    volumes: { data: volume('/srv') },
    flavor: flavor ?? { ...INIT, HealthCheck: { TCP: { Port: 80 } } },
    properties: {
      Updating: { HealthTimeout: '3m', ...Updating },
      Repair: { Grace: '2m', UnhealthyTimeout: '1m' },
      ...properties,
    },
  });

export const startServer = async (world: World, more: Server = {}): Promise<void> => {
  await deploy(world, server(more));
  await world.advance(90);
};

export const minutes = (world: World, count: number): Promise<void> => world.advance(count * 60);

/** The ID of a pet's live instance. */
export const instanceOf = (world: World, name = 'a'): string =>
  world.members(ID).find(({ tags }) => tags['infrakit.logical_id'] === name)?.id ?? '';

/** The images of the instances that serve, in the order of their logical IDs. */
export const servingImages = (world: World): readonly string[] =>
  world
    .members(ID)
    .filter(({ id }) => world.software().serves(id))
    .map(({ tags, imageId }) => `${tags['infrakit.logical_id']} ${imageId}`)
    .sort()
    .map((line) => line.replace(/^\S+ /, ''));

export const untilServing = (world: World, images: readonly string[], limitMinutes: number): Promise<void> =>
  world.until(`service by ${images}`, () => `${servingImages(world)}` === `${images}`, limitMinutes * 60);

/** Returns a list that gets the image of every instance that boots from now on. */
export const bootedImages = (world: World): readonly string[] => {
  const images: string[] = [];
  world.cloud.ec2.onBoot(({ imageId }) => void images.push(imageId));
  return images;
};

export const holdfast = (world: World, line: string) => cliIn(world, '.')(line.split(' '));

/** The problem that `status` shows first, with its steps as text. */
export const firstProblem = async (world: World) => {
  const [problem] = (await world.view(ID)).State.Problems;
  const steps = problem?.Steps.map((step) => step.Command ?? step.Does) ?? [];
  return { name: problem?.Name, why: problem?.Cause, kind: problem?.Diagnosis?.Kind, steps };
};
