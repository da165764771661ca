import type { Simulation } from '../simulation.js';
import type { How } from './matrix.js';

/** Imported late, because it loads the CDK. */
const matrix = () => import('./matrix.js');

export const calls: Simulation = {
  about: 'each call of each function fails in each way',
  named: {
    names: async () => {
      const { allowedCalls, howsOf } = await matrix();
      return allowedCalls().flatMap((call) => howsOf(call).map((how) => `${call} ${how}`));
    },
    play: async (name) => {
      const [caller, action, how] = name.split(' ');
      const lines: string[] = [];
      const messages = await (await matrix()).playCell(`${caller} ${action}`, how as How, (it) =>
        lines.push(it),
      );
      return { violations: messages.map((message) => ({ rule: 'contained', message })), lines };
    },
  },
  mutants: [],
};
