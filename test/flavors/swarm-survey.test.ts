import { expect, it } from 'vitest';
import { flavorScript, runFunctions } from './run-functions.js';

/** A line as the engine prints it. Nodes are older the earlier their name comes in the alphabet. */
const node = (
  name: string,
  { state = 'ready', votes = false, at = name, binding = '', label = 'i-1' } = {},
) =>
  `${name} ${votes ? 'manager' : 'worker'} ${state} active ${votes ? `reachable =${at}%3A2377` : `- =${at}`} ${1_800_000_000 + name.charCodeAt(0)} =${binding} =${label}`;
const binding = 'i-1';

it.each([
  ['binds a new node', [node('a')], 'node a i-1, bind a i-1'],
  [
    'ignores the claim of an older member',
    [node('a', { binding: 'i-2' }), node('b', { binding })],
    'node a i-2, claim a i-1, node b i-1',
  ],
  [
    'lets no other machine stand in for a dead node',
    [node('a'), node('b', { binding, state: 'down' })],
    'node a -, bind a not-i-1, claim a i-1, node b i-1',
  ],
  ['lets no claimant inherit an ID', [node('a', { binding: 'not-i-1' })], 'node a -, claim a i-1'],
  ['accepts a corrected label', [node('a', { binding: 'not-i-2' })], 'node a i-1, bind a i-1'],
  [
    'prefers a voter if neither is bound',
    [node('a'), node('b', { votes: true })],
    'node a -, bind a not-i-1, claim a i-1, node b i-1, bind b i-1',
  ],
  [
    'prefers the older of two workers',
    [node('b'), node('a')],
    'node b -, bind b not-i-1, claim b i-1, node a i-1, bind a i-1',
  ],
  [
    'ignores a second engine on the same machine',
    [node('a', { binding }), node('b', { at: 'a' })],
    'node a i-1, node b -, claim b i-1',
  ],
  [
    'lists both nodes of a machine that has joined again',
    [node('a', { binding, state: 'down' }), node('b', { at: 'a', votes: true })],
    'node a i-1, node b i-1, bind b i-1',
  ],
  [
    'lists nodes with malformed labels',
    [
      node('a', { binding, label: 'x%0Ay' }),
      node('b', { label: `i-${'0'.repeat(41)}` }),
      node('c', { label: '' }),
    ],
    'node a i-1, node b -, node c -',
  ],
])("the survey of a swarm's nodes %s", (_, nodes, expected) => {
  const run = `engine() { echo '${nodes.join('\n')}'; }; survey | cut -d ' ' -f -3`;
  expect(runFunctions(flavorScript('swarm/speak.sh'), run).stdout.split('\n').join(', ')).toBe(expected);
});
