import { expect, it } from 'vitest';
import { chooseMutants, chooseTask, chooseTasks } from './choose.js';
import { parseOptions } from './options.js';
import { commandOf, labelOf } from './task.js';

const parse = (line: string) => parseOptions(line.split(' '));

const chosen = async (line: string): Promise<readonly string[]> => {
  const options = parse(line);
  const one = await chooseTask(options);
  const tasks = one ? [one] : await Promise.all(options.modes.map((mode) => chooseTasks(mode, options)));
  return tasks.flat().map((task) => `${task.mode} ${labelOf(task)}`);
};

it.each([
  ['--keys --from 7 --seeds 2', ['keys seed 7', 'keys seed 8']],
  ['--leader --leader-data --seeds 1', ['leader seed 1', 'leader-data seed 1']],
  ['--leader --seed 3', ['leader seed 3']],
  ['--leader-data --seed 3', ['leader-data seed 3']],
  ['--alarms termination.is.denied --seeds 1', ['alarms a termination is denied, seed 0']],
  ['--clusters etcd/root/roll/cut-off --every 2', ['clusters etcd/root/roll/cut-off/before']],
])('chooses the stories of %s', async (line, stories) => {
  expect(await chosen(line)).toEqual(stories);
});

it.each([
  ['--clusters --seeds 2', 'clusters has no random stories'],
  ['--last-copy nothing', 'no story of last-copy matches "nothing"'],
  ['--story nothing', 'plain has no story "nothing"'],
  ['--leader --seed 1 --json', 'the stories of leader are code'],
  ['--seed 1 --mutant nothing', 'no mutant "nothing"'],
])('refuses %s', async (line, message) => {
  await expect(chosen(line)).rejects.toThrow(message);
});

it('runs the mutants of every simulation, or those of the chosen one', () => {
  const modesOf = (line: string) => [...new Set(chooseMutants(parse(line)).map(({ mode }) => mode))];
  expect(modesOf('--only-mutants')).toEqual(
    expect.arrayContaining(['keys', 'leader-data', 'alarms', 'last-copy']),
  );
  expect(modesOf('--plugins --mutants')).toEqual(['plugins']);
  expect(modesOf('--plugins')).toEqual([]);
});

it('prints a command that chooses the same story again', async () => {
  const task = { mode: 'plugins', story: 'list-fails', steps: [0, 2], trace: true };
  expect(await chooseTask(parse(commandOf(task).replace('npm run simulate -- ', '')))).toEqual(task);
});
