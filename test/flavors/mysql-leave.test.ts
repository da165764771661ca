import { expect, it } from 'vitest';
import { flavorScript, runFunctions } from './run-functions.js';

const leave = (stubs: string) =>
  runFunctions(`Old='10.0.1.5 10.0.1.6 10.0.1.7'; ${stubs}`, flavorScript('mysql/leave.sh')).status;

it.each([
  ['no member', [], 0],
  ['three old members and a new one', [5, 6, 7, 21], 0],
  ['three old members and two new ones', [5, 6, 7, 21, 22], 65],
  ['one old member, twice', [5, 5], 65],
  ['members whose addresses begin like old ones', [50, 60, 70], 65],
])('a hanging Galera server that is connected to %s (%j) exits with %i', (_, peers, status) => {
  const lines = peers.map((peer, index) => `0 0 10.0.1.20:4567 10.0.1.${peer}:4000${index}`).join('\n');
  expect(leave(`stop() { false; }; ss() { echo '${lines}'; }`)).toBe(status);
});

it('a Galera server whose connections cannot be read leaves only by stopping', () => {
  expect(leave('stop() { false; }; ss() { false; }')).toBe(65);
  expect(leave('stop() { true; }; ss() { false; }')).toBe(0);
});
