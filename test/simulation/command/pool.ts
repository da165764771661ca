import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { compileMutants } from '../mutants/mutated.js';
import type { AnyMutant } from '../simulation.js';
import { withBundled } from './bundled.js';
import { forkedPlayer } from './forked-player.js';
import type { Play } from './task.js';

/** One player for each worker. A worker starts with its first task. */
export type Pool = readonly Play[];

interface PoolOptions {
  readonly workers: number;
  /** The mutants that tasks may name. */
  readonly mutants?: readonly AnyMutant[];
  /** The time limit of a story. There is none by default, since CI gives the workers only idle CPU time. */
  readonly mostMinutes?: number;
}

export const withPool = <T>(
  { workers, mutants = [], mostMinutes }: PoolOptions,
  use: (pool: Pool) => Promise<T>,
): Promise<T> =>
  withBundled('./command/worker.ts', async (program) => {
    const table = join(dirname(program), 'simulations.cjs');
    writeFileSync(table, await compileMutants(mutants));
    const players = Array.from({ length: workers }, () => forkedPlayer(program, [table], mostMinutes));
    try {
      return await use(players.map(({ play }) => play));
    } finally {
      for (const { stop } of players) stop();
    }
  });

/** Gives the items in order to the next free player. */
export const distribute = async <Player, Item>(
  players: readonly Player[],
  items: readonly Item[],
  work: (item: Item, play: Player) => Promise<void>,
): Promise<void> => {
  const queue = items.values();
  await Promise.all(
    players.map(async (play) => {
      for (const item of queue) await work(item, play);
    }),
  );
};
