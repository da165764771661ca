/** How much longer repairs and restores take in an account with many resources of others. */

import type { Figure, Measurement } from './figure.js';
import { type Shape, startServedGroup } from './served-group.js';

const FOREIGN = { snapshots: 50_000, volumes: 20_000, instances: 20_000, pageMs: 1_500 } as const;
const MAX_FACTOR = 1.2;

type Group = Awaited<ReturnType<typeof startServedGroup>>;

interface Case {
  readonly what: string;
  readonly shape: Shape;
  readonly seconds: (group: Group) => Promise<number>;
}

const PET: Shape = { kind: 'pet', size: 1, checked: true, more: { Repair: { UnhealthyTimeout: '2m' } } };
const after = (failure: 'terminated' | 'software dies') => async (group: Group) =>
  (await group.fail(failure)).seconds;

const CASES: readonly Case[] = [
  { what: 'repair with Volumes', shape: PET, seconds: after('software dies') },
  { what: 'repair without Volumes', shape: { ...PET, lacksVolumes: true }, seconds: after('software dies') },
  { what: 'replacement after a termination', shape: PET, seconds: after('terminated') },
  { what: 'restore from a named snapshot', shape: PET, seconds: (group) => group.restore() },
];

const secondsOf = async ({ shape, seconds }: Case, account: 'empty' | 'large'): Promise<number> => {
  const group = await startServedGroup(shape);
  try {
    if (account === 'large') group.faults.add({ kind: 'foreign-resources', ...FOREIGN });
    return await seconds(group);
  } finally {
    await group.stop();
  }
};

export const measureAccount: Measurement = {
  name: 'account',
  title: "A pet's time in a large account, over that in an empty one",
  run: async () => {
    const figures: Figure[] = [];
    for (const one of CASES) {
      const [empty, large] = [await secondsOf(one, 'empty'), await secondsOf(one, 'large')];
      const detail = `${large} s against ${empty} s`;
      figures.push({
        what: one.what,
        value: large / empty,
        unit: '×',
        limit: { atMost: MAX_FACTOR },
        detail,
      });
    }
    const { snapshots, volumes, instances, pageMs } = FOREIGN;
    return {
      figures,
      notes: [
        `After the pet has started, the account gets ${snapshots} foreign snapshots, ${volumes} volumes and ${instances} instances. A page then takes ${pageMs / 1000} s, and is cut before it is filtered.`,
      ],
    };
  },
};
