import { expect, it } from 'vitest';
import { flavorScript, runFunctions } from './run-functions.js';

it.each([
  ['changes nothing if all nodes have connected', '', 61, '', 0],
  ['waits for a node that may still be joining', 'n1', 60, '', 1],
  ['removes an older one without force', 'n1', 61, 'rm n1', 0],
  ['demotes an unreachable voter first', 'n1 Unreachable', 61, 'demote n1\nrm n1', 0],
  ['never demotes a reachable voter', 'n1 Reachable', 61, 'rm n1', 0],
])('the removal of unfinished joins %s', (_, listed, age, stderr, status) => {
  const run = `date() { echo ${1000 + age}; }
    engine() { case $2 in ls) printf '\\n${listed}\\n\\n' ;; inspect) echo 1000 ;; *) echo "\${*:2}" >&2 ;; esac; }
    remove_unfinished_joins`;
  expect(runFunctions(flavorScript('swarm/swarm.sh'), run)).toMatchObject({ stderr, status });
});
