import { type Pets, petsIn } from './pet-data.js';
import { scenario } from './scenario.js';

export const petStory = (
  title: string,
  play: (pets: Pets) => Promise<void>,
  options: Parameters<typeof scenario>[2] = {},
) => scenario(title, (world) => play(petsIn(world)), { alone: true, models: true, ...options });
