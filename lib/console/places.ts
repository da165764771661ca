import type { InstanceCell } from './protocol-views.js';

/** One square in a group's grid: a cell, and at most one other that shares the square. */
export interface GridSquare {
  readonly cell: InstanceCell;
  /** The second instance in this square: the one that the main instance replaces, or its replacement. */
  readonly beside?: InstanceCell;
}

/**
 * Lays out a group's cells with one square for each declared instance. During a rollout or repair, a leaving instance shares its
 * square with its replacement, and an extra new instance with an old one that it will replace. An instance without a replacement,
 * as in a scale-in, keeps its own square.
 */
export const assignCellsToSquares = (
  cells: readonly InstanceCell[],
  declared: number,
): readonly GridSquare[] => {
  const hostOf = new Map<InstanceCell, InstanceCell>();
  const beside = new Map<InstanceCell, InstanceCell>();
  let excess = cells.length - declared;
  const join = (
    guests: readonly InstanceCell[],
    hosts: Hosts,
    fits: (host: InstanceCell, guest: InstanceCell) => boolean,
  ) => {
    for (const guest of guests) {
      if (excess <= 0) return;
      const host = hosts.take(guest, fits);
      if (host === undefined) continue;
      hostOf.set(guest, host);
      beside.set(host, guest);
      excess -= 1;
    }
  };
  if (excess > 0) {
    const followers = hostsAmong(cells.filter(isFollower));
    join(
      cells.filter(({ bucket }) => bucket === 'terminating'),
      followers,
      isYounger,
    );
    join(cells.filter(isReplaced), followers, isYounger);
    join(
      // A square holds two instances at most.
      cells.filter((cell) => isStandIn(cell) && !beside.has(cell)),
      hostsAmong(cells.filter(({ bucket }) => bucket === 'outdated')),
      () => true,
    );
  }
  return cells
    .filter((cell) => !hostOf.has(cell))
    .map((cell) => {
      const other = beside.get(cell);
      return other === undefined ? { cell } : { cell, beside: other };
    });
};

const STARTING: readonly InstanceCell['bucket'][] = ['launching', 'booting', 'waiting'];

/** Whether a cell may be the replacement of another instance. */
const isFollower = ({ bucket }: InstanceCell): boolean =>
  [...STARTING, 'healthy', 'unhealthy', 'unknown', 'absent', 'missing'].includes(bucket);

/** Whether a leaving instance is being replaced. One that leaves while it is healthy and up to date is scaled in instead. */
const isReplaced = ({ bucket, upToDate, health }: InstanceCell): boolean =>
  bucket === 'leaving' && !(upToDate === true && health === 'healthy');

const isStandIn = ({ bucket, upToDate }: InstanceCell): boolean =>
  STARTING.includes(bucket) && upToDate !== false;

const isYounger = (host: InstanceCell, guest: InstanceCell): boolean =>
  (host.launchedAt ?? Number.POSITIVE_INFINITY) > (guest.launchedAt ?? 0);

interface Hosts {
  /**
   * Picks the cell whose square `guest` will share: the youngest that fits, preferably in the guest's zone. Each cell is picked
   * once, and a pet shares only with an instance of the same logical ID.
   */
  readonly take: (
    guest: InstanceCell,
    fits: (host: InstanceCell, guest: InstanceCell) => boolean,
  ) => InstanceCell | undefined;
}

const hostsAmong = (cells: readonly InstanceCell[]): Hosts => {
  const free = new Map<string, InstanceCell[]>();
  const age = ({ launchedAt = Number.POSITIVE_INFINITY }: InstanceCell) => launchedAt;
  for (const cell of [...cells].sort((a, b) => (age(a) < age(b) ? -1 : 1))) {
    const kept = free.get(poolOf(cell)) ?? [];
    kept.push(cell);
    free.set(poolOf(cell), kept);
  }
  return {
    take: (guest, fits) => {
      const own = poolOf(guest);
      const others =
        guest.logicalId === undefined ? [...free.keys()].filter((pool) => !pool.startsWith(SLOT)) : [];
      for (const pool of [own, ...others]) {
        const host = free.get(pool)?.at(-1);
        if (host !== undefined && fits(host, guest)) return free.get(pool)?.pop();
      }
      return undefined;
    },
  };
};

const SLOT = 'slot ';

const poolOf = ({ logicalId, zone = '' }: InstanceCell): string =>
  logicalId === undefined ? `zone ${zone}` : `${SLOT}${logicalId}`;
