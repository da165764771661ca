import type { World } from '../world.js';

export const ALIAS = 'resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64';
const DAY_MS = 86_400_000;

/** The newest image of its architecture is what the alias stands for. */
export const publish = (world: World, id: string, like = 'ami-0abc'): void =>
  world.cloud.ec2.changeWorld((known) => {
    if (known.images.some((one) => one.id === id)) return known;
    const image = known.images.find((one) => one.id === like);
    return image === undefined ? known : { ...known, images: [...known.images, { ...image, id }] };
  });

/** As if its images had been looked up so many days before. */
export const age = async (world: World, id: string, days: number): Promise<void> => {
  const { id: group, intent, lookedUp } = await world.record(id);
  if (lookedUp === undefined) throw new Error(`nothing was looked up for "${id}"`);
  const { at, found } = lookedUp;
  await world.plane.store.command(group, { lookedUp: { at: at - days * DAY_MS, found } }, { intent });
};

/** Publishes an image under a new ID, and returns that. */
export const publishImage = (world: World, isBroken = false): string => {
  const id = `ami-0f${world.cloud.ec2.world().images.length}`;
  publish(world, id, isBroken ? 'ami-0bad' : undefined);
  return id;
};
