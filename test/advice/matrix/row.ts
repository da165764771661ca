import type { Simulation } from '../../simulation/simulation.js';
import { listedReason } from './listed.js';

/** The laws that a cell breaks, each with its reason if it is listed. */
type Facts = readonly string[];

/** The other simulations do not load the command line. */
const load = async () => ({ ...(await import('./cells.js')), ...(await import('./play-cell.js')) });

export const outages: Simulation<Facts> = {
  about: 'an operator who follows status meets each outage with each obstacle',
  named: {
    names: async () => (await load()).CELLS.map(({ name }) => name),
    play: async (name, { trace }) => {
      const { cellOf, LAWS, playCell, summaryOf } = await load();
      const played = await playCell(cellOf(name), trace);
      const broken = played.broken.map((law) => ({ law, reason: listedReason(name, law, played) }));
      return {
        violations: broken
          .filter(({ reason }) => reason === undefined)
          .map(({ law }) => ({ rule: law, message: `${LAWS[law]}: ${summaryOf(played)}` })),
        lines: [...played.lines, summaryOf(played)],
        facts: broken.map(({ law, reason }) => (reason === undefined ? law : `${law} (listed: ${reason})`)),
      };
    },
  },
  mutants: [
    {
      name: 'name no dead server of a lost quorum',
      file: 'lib/core/state/cluster-problems.ts',
      find: ', ...deadServersAmong(members, cluster)',
      replace: '',
      rule: 'service',
      story: 'etcd3/mostServers/none',
    },
    {
      name: 'hide why the successors of a cluster that is down fail',
      file: 'lib/core/problem/obstacles.ts',
      find: 'outages.every((outage) => blocksReturn(it, outage))',
      replace: 'false',
      rule: 'service',
      story: 'etcd3/noMount/none',
    },
  ],
  summarize: (played) => {
    const laws = played.flatMap(({ facts }) => facts).sort();
    const failed = played.filter(({ facts }) => facts.length > 0).length;
    const countOf = (law: string) => String(laws.filter((it) => it === law).length).padStart(4);
    return {
      lines: [
        `${failed} of ${played.length} cells break a law`,
        ...[...new Set(laws)].map((it) => `${countOf(it)} ${it}`),
      ],
    };
  },
};
