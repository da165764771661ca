/** What a group serves, by the models of its machines. Nothing here reads a document or a record of the control plane. */

import { type BootDisk, diskServingPath } from '../../../lib/local/models/disks.js';
import type { World } from '../../support/world.js';

interface PetData {
  readonly disks: readonly BootDisk[];
  readonly dataFolder: string | undefined;
}

interface ServedData {
  /** The members whose boot script has mounted its volumes, by logical ID, or else by instance. */
  readonly pets: ReadonlyMap<string, PetData>;
  readonly members: number;
  /** The IDs of the clusters that the running members belong to. */
  readonly clusters: readonly string[];
}

export const servedData = (world: World, group: string): ServedData => {
  const running = world.members(group).filter(({ state }) => state === 'running');
  const ids = running.map(({ id }) => id);
  const { clusters, replication, storageOf } = world.software();
  const voting = clusters().filter(({ members }) => members.some((it) => ids.includes(it.instance)));
  const sets = ids.flatMap((id) => replication.replicas()[id]?.set ?? []);
  return {
    pets: new Map(
      running.flatMap(({ id, tags: { 'infrakit.logical_id': slot } }) => {
        const storage = storageOf(id);
        return storage === undefined ? [] : [[slot ?? id, storage] as const];
      }),
    ),
    members: ids.length,
    clusters: [...new Set([...voting.map(({ id }) => id), ...sets])].sort(),
  };
};

/** The volume that serves a path, and the path's place on it. */
const placeOf = ({ disks }: PetData, path: string | undefined): string => {
  const disk = path === undefined ? undefined : diskServingPath(disks, path);
  return disk === undefined ? ROOT_DISK : `${disk.volume}:${path?.slice(disk.mount.length) || '/'}`;
};
const ROOT_DISK = 'the root disk';

const petLosses = (slot: string, had: PetData, has: PetData): readonly string[] => {
  const paths = new Set([...had.disks, ...has.disks].map(({ mount }) => mount));
  return [
    ...[...paths].map((path) => [path, placeOf(had, path), placeOf(has, path)]),
    ['the data folder', placeOf(had, had.dataFolder), placeOf(has, has.dataFolder)],
  ].flatMap(([what, from, to]) =>
    from === ROOT_DISK || from === to ? [] : `${slot} has ${what} on ${to}, not on ${from}`,
  );
};

/**
 * The law: every remaining pet has its former volume at each path, and the cluster has its former identity. Outside a cluster, no pet
 * with a volume is exchanged for one that has not had it.
 */
export const lossesBetween = (had: ServedData, has: ServedData): readonly string[] => {
  const left = [...had.pets].filter(([slot, { disks }]) => disks.length > 0 && !has.pets.has(slot));
  const arrived = [...has.pets.keys()].filter((slot) => !had.pets.has(slot));
  const isExchanged = had.clusters.length === 0 && left.length > 0 && arrived.length > 0;
  const isOtherCluster =
    had.clusters.length > 0 && has.members > 0 && had.clusters.join() !== has.clusters.join();
  return [
    ...[...had.pets].flatMap(([slot, former]) => {
      const now = has.pets.get(slot);
      return now === undefined ? [] : petLosses(slot, former, now);
    }),
    ...(isExchanged ? [`${arrived} serves without the data of ${left.map(([slot]) => slot)}`] : []),
    ...(isOtherCluster
      ? [`the members are in ${has.clusters.join(' and ') || 'no cluster'}, not in ${had.clusters}`]
      : []),
  ];
};
