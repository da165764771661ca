import { seededRandom } from '../../../lib/local/seeded-random.js';
import { KINDS, type Kind } from './kinds.js';
import { OBSTACLES, type Obstacle } from './obstacles.js';
import { OUTAGES, type Outage } from './outages.js';

export interface Cell {
  /** Such as `etcd3/allHosts/soldOut`. */
  readonly name: string;
  readonly kind: Kind;
  readonly outage: Outage;
  readonly obstacle: Obstacle;
}

const random = seededRandom(1);

/** All cells in a seeded order, so that any part of the list is a sample. */
export const CELLS: readonly Cell[] = Object.entries(KINDS)
  .flatMap(([kindName, kind]) =>
    Object.entries(OUTAGES)
      // Where one member can serve, the cells of `most` would repeat those of `all`.
      .filter(([name]) => !name.startsWith('most') || (kind.size > 1 && !kind.hasLeader))
      .flatMap(([outageName, outage]) =>
        Object.entries(OBSTACLES)
          .filter(([, { meets }]) => meets?.test(outageName) ?? true)
          .map(([name, obstacle]) => ({ name: `${kindName}/${outageName}/${name}`, kind, outage, obstacle })),
      ),
  )
  .map((cell) => ({ cell, rank: random.fraction() }))
  .sort((one, other) => one.rank - other.rank)
  .map(({ cell }) => cell);

export const cellOf = (name: string): Cell => {
  const cell = CELLS.find((it) => it.name === name);
  if (cell === undefined) throw new Error(`no cell "${name}"`);
  return cell;
};

/** Few cells among which every kind, outage and obstacle occurs. */
export const coveringSample = (): readonly Cell[] => {
  const seen = new Set<string>();
  return [3, 2, 1].flatMap((least) =>
    CELLS.filter(({ name }) => {
      // Members and servers that are only started again meet few obstacles.
      const parts = /\/(stopped|mostServers)\//.exec(name)?.slice(1) ?? name.split('/');
      const fresh = parts.filter((part) => !seen.has(part));
      if (fresh.length < least) return false;
      for (const part of fresh) seen.add(part);
      return true;
    }),
  );
};
