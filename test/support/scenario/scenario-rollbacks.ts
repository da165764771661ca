import type { SpecDocument } from '../../../lib/app/api-types.js';
import type { Json } from '../../../lib/core/base/json.js';
import { AWS_TIMINGS } from '../aws-timings.js';
import type { World } from '../world.js';
import { ID } from './scenario-rollouts.js';
import { cattle } from './scenario-specs.js';

export const [OLD, NEW, BAD] = ['ami-0abc', 'ami-0def', 'ami-0bad'];

/** Status checks take as long as on AWS. */
export const AS_ON_AWS = { alone: true, cloud: { timing: { checksMs: AWS_TIMINGS.checksMs } } } as const;

/** The old image runs on a type of its own, which can lack capacity alone. */
export const release = (ImageId: string, more: Readonly<Record<string, Json>> = {}, size = 2): SpecDocument =>
  cattle(ID, size, {
    run: { ImageId, InstanceType: ImageId === OLD ? 't3.micro' : 't3.small' },
    properties: { ...more, Updating: { HealthTimeout: '5m', ...Object(more.Updating) } },
  });

export const deploy = async (world: World, ...specs: readonly SpecDocument[]): Promise<void> => {
  for (const spec of specs) {
    await world.commit(spec, { Confirm: true });
    await world.settle(ID, 3_600);
  }
};

export const running = (world: World, image: string): readonly string[] =>
  world.members(ID).flatMap(({ id, imageId }) => (imageId === image ? id : []));

/** Instances that boot from this image from now on fail their status checks. */
export const breakImage = (world: World, image: string): void =>
  world.cloud.ec2.changeWorld((known) => ({
    ...known,
    images: known.images.map((it) => (it.id === image ? { ...it, checksEndAs: 'impaired' } : it)),
  }));
