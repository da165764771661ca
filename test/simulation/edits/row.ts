import type { Finding, Outcome, Simulation } from '../simulation.js';
import { EXAMPLES, type Example } from './examples.js';
import { sweepExample } from './play-edits.js';
import { withKey } from './schema-edits.js';

/** Nobody approves a checkpoint here, so a rollout would never reach the members after it. */
const withoutCheckpoints = ({ group: { ID, Properties }, ...example }: Example): Example => ({
  ...example,
  group: {
    ID,
    Properties: { ...Properties, Updating: withKey(Properties.Updating, 'Checkpoints', undefined) },
  },
});

const RULES = {
  loss: 'no commit that is accepted without `Abandon` loses data',
  converged: 'more than three of four accepted edits converge, because a sweep proves little otherwise',
} as const;

const sweep = async (name: string): Promise<Outcome> => {
  const example = EXAMPLES.find((it) => it.name === name);
  if (example === undefined) throw new Error(`no example "${name}"`);
  const { counts, violations: losses } = await sweepExample(withoutCheckpoints(example));
  const message = JSON.stringify(counts);
  const violations: Finding[] = losses.map((loss) => ({ rule: 'loss', message: loss }));
  if (counts.converged <= 3 * counts.unconverged) violations.push({ rule: 'converged', message });
  return { violations, lines: [message] };
};

export const edits: Simulation = {
  about: 'each key of each example with data is edited',
  rules: RULES,
  named: { names: () => EXAMPLES.map(({ name }) => name), play: sweep },
  mutants: [],
};
