import type { Wanted } from '../generators/story.js';
import type { Cell } from './cells.js';
import { type ClusterUnderTest, ID } from './cluster-under-test.js';

interface Operation {
  /** The commits before the operation. The group converges after each. */
  readonly history: readonly Partial<Wanted>[];
  begin(it: ClusterUnderTest): Promise<unknown>;
  /** The moment of a fault "during" the operation, when the cluster is weakest. `old` are the instances from before. */
  isUnderWay(it: ClusterUnderTest, old: ReadonlySet<string>, cell: Cell): boolean;
  /** What the operation must achieve besides convergence. */
  isDone?(it: ClusterUnderTest, old: ReadonlySet<string>, cell: Cell): boolean;
}

export const ZONE = 'eu-west-1a';

const hasLaunched: Operation['isUnderWay'] = ({ members }, old) => members().some(({ id }) => !old.has(id));
const REPLACES_ALL: Omit<Operation, 'begin'> = {
  history: [{}],
  isUnderWay: hasLaunched,
  isDone: ({ members }, old) => members().every(({ id }) => !old.has(id)),
};

/** A user repeats a restore that has failed or not finished, for ten minutes. */
const restore = async ({ ask, world }: ClusterUnderTest): Promise<void> => {
  const params = { ID, Confirm: ID, From: 's3://backups/20260101T000000Z.1a.db' };
  for (let tries = 20; ; tries -= 1) {
    try {
      if ((await ask('Flavor.Restore', params)).Resume === undefined) return;
      throw new Error('the restore does not finish');
    } catch (error) {
      if (tries === 0) throw error;
      await world.clock.advance(30_000);
    }
  }
};

export const OPERATIONS: Readonly<Record<Cell['operation'], Operation>> = {
  found: {
    history: [],
    begin: ({ commit }) => commit({}),
    isUnderWay: ({ members, models }) =>
      members().some(({ id }) => models.serves(id)) && members().every(({ state }) => state === 'running'),
  },
  grow: { history: [{}], begin: ({ commit }) => commit({ size: 5 }), isUnderWay: hasLaunched },
  shrink: {
    history: [{ size: 5 }],
    begin: ({ commit }) => commit({ size: 3 }),
    isUnderWay: ({ cluster }) => cluster()?.members.length === 4,
  },
  roll: { ...REPLACES_ALL, begin: ({ commit }) => commit({ version: 1 }) },
  rollback: {
    ...REPLACES_ALL,
    history: [{}, { version: 1 }],
    begin: ({ ask }) => ask('Group.Rollback', { ID }),
  },
  restart: { ...REPLACES_ALL, begin: ({ ask }) => ask('Group.Restart', { ID }) },
  encrypt: {
    ...REPLACES_ALL,
    history: [{ encryption: 'none' }],
    begin: ({ commit }) => commit({ encryption: 'allowed' }),
  },
  // Pets with an address stay in their zone.
  evacuate: {
    history: [{}],
    begin: ({ ask }) => ask('Group.Evacuate', { Zone: ZONE, Reason: 'a test', For: '6h' }),
    isUnderWay: (it, old, cell) => cell.flavor !== 'swarm' || hasLaunched(it, old, cell),
    isDone: ({ members }, _, { flavor }) =>
      flavor !== 'swarm' || members().every(({ zone }) => zone !== ZONE),
  },
  // One member has the data, and the others have yet to get it.
  restore: { history: [{}], begin: restore, isUnderWay: () => true },
};
