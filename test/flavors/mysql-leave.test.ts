import { expect, it } from 'vitest';
import { flavorScript, runFunctions } from './run-functions.js';

// An unset SECONDS becomes an ordinary variable, which only `sleep` advances.
const SETTINGS = `Old='10.0.1.5 10.0.1.6 10.0.1.7' Leaving=10.0.1.20
  unset SECONDS; SECONDS=0; sleep() { SECONDS=$((SECONDS + $1)); }; status() { :; }`;

const leave = (stubs: string) => runFunctions(`${SETTINGS}; ${stubs}`, flavorScript('mysql/leave.sh')).status;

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

it.each([
  ['it is the first', 20, 99, 99, 0],
  ['the member ahead has left, and the view has changed', 21, 3, 9, 9],
  ['the member ahead never leaves', 21, 99, 99, 20],
  ['two members ahead never leave', 22, 99, 99, 35],
])('a Galera server waits for its turn, and stops when %s', (_, own, leftAt, agreedAt, stopsAt) => {
  const stubs = `Leaving=10.0.1.${own}
    ss() { for n in 5 6 7 21 22 $((SECONDS < ${leftAt} ? 20 : 5)); do [ $n = ${own} ] || echo "0 0 $Leaving:4567 10.0.1.$n:40000"; done; }
    status() { echo $((SECONDS < ${agreedAt} ? 6 : 5)); }
    stop() { exit $SECONDS; }`;
  expect(leave(stubs)).toBe(stopsAt);
});
