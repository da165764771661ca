import type { Simulation } from '../simulation.js';
import { CELLS, nameOf } from './cells.js';
import { playCell } from './play-cell.js';
import { expectedOf } from './rules.js';

export const clusters: Simulation<string> = {
  about: 'each operation on a cluster meets each fault',
  named: {
    names: () => CELLS.map(nameOf),
    play: async (name) => {
      const cell = CELLS.find((it) => nameOf(it) === name);
      if (cell === undefined) throw new Error(`no cell "${name}"`);
      const expected = expectedOf(cell);
      const { failure, lines = [] } = expected.kind === 'does not apply' ? {} : await playCell(cell);
      return failure === undefined
        ? { violations: [], lines, facts: Object.values(expected).join(': ') }
        : { violations: [{ rule: 'outcome', message: failure }], lines, facts: 'failed' };
    },
  },
  mutants: [],
  summarize: (played) => {
    const outcomes = played.map(({ facts }) => facts).sort();
    const countOf = (outcome: string) => String(outcomes.filter((it) => it === outcome).length);
    return { lines: [...new Set(outcomes)].map((it) => `${countOf(it).padStart(4)} ${it}`) };
  },
};
