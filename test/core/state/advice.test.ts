import { expect, it } from 'vitest';
import { adviceStepView } from '../../../lib/app/views/problem-views.js';
import { CLI_COMMANDS } from '../../../lib/cli/commands/index.js';
import { readCommandLine } from '../../../lib/cli/program.js';
import { addStackFlagsToStepCommands } from '../../../lib/cli/target/address-steps.js';
import { ADVICE_BY_CAUSE, adviceForProblem } from '../../../lib/core/state/advice/steps-for.js';
import { storedCause } from './stored-causes.js';

const instance = 'i-0a1b2c3d4e5f60001';
const TARGETS = [
  { kind: 'stack', stack: 'prod' },
  { kind: 'local', url: 'http://127.0.0.1:4999' },
] as const;

/** The advice for every cause, on each kind of control plane. */
const CASES = Object.keys(ADVICE_BY_CAUSE).flatMap((kind) =>
  TARGETS.flatMap((target) =>
    [true as const, undefined].map((canRollBack) => {
      const cause = storedCause(kind, { resource: 'thing', instances: instance, count: 3 });
      const steps = adviceForProblem(
        { name: 'diverged', why: '', cause, instance, canRollBack },
        { group: 'web', now: 0 },
      );
      return {
        kind,
        target,
        steps: addStackFlagsToStepCommands(
          { choices: [target], stacks: [], io: { env: {} } },
          undefined,
          steps.map(adviceStepView),
        ),
      };
    }),
  ),
);

it('never begins with a step that can lose data, even for a client that shows only commands', () => {
  const risky = CASES.filter(
    ({ steps }) => steps.length === 0 || steps[0]?.Loses || steps.find(({ Command }) => Command)?.Loses,
  );
  expect(risky.map(({ kind }) => kind)).toEqual([]);
});

it('suggests only commands that exist, and none of the AWS CLI on the local cloud', () => {
  const commands = CASES.filter(({ target }) => target.kind === 'local').flatMap(({ steps }) =>
    steps.flatMap(({ Command }) => Command ?? []),
  );
  for (const command of new Set(commands)) {
    const [program, ...words] = command.split(' ');
    expect([program, readCommandLine(words, CLI_COMMANDS, { version: '', width: 80 }).kind], command).toEqual(
      ['holdfast', 'run'],
    );
  }
});

it('offers to replace a pet whose termination waits for a snapshot, and no pet of a late schedule', () => {
  const commandsFor = (instances?: string) =>
    adviceForProblem(
      { name: 'action refused', why: '', cause: { kind: 'snapshot-failing', instances } },
      { group: 'db', now: 0 },
    ).flatMap(({ risk, command }) => (risk ? command : []));
  expect(commandsFor(instance)).toEqual([
    `holdfast group destroy-instance db ${instance}`,
    'holdfast group edit db',
  ]);
  expect(commandsFor()).toEqual(['holdfast group edit db']);
});
