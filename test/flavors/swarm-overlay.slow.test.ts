import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { shellFile } from '../../lib/flavors/shell-file.js';

const FUNCTIONS = shellFile(import.meta.url, '../../lib/flavors/swarm/overlay.sh');

it.each([
  ['keeps an engine whose agent runs', 'echo 1', true, 'done'],
  ['keeps an engine without an ingress network', 'return 1', true, 'done'],
  ['restarts an engine without peers', 'echo 0', true, 'restarted done'],
  ['restarts an engine whose gossip port is closed', 'return 1', false, 'restarted done'],
  ['restarts an engine whose networks hang', 'return 124', true, 'restarted done'],
])('a recovery %s', (_, inspect, listens, expected) => {
  const input = `${FUNCTIONS}
    engine() { case $1 in network) ${inspect} ;; esac; }
    answers() { ${listens}; }
    retry() { shift; "$@"; }
    restart_engine() { printf 'restarted '; }
    for name in say sleep; do eval "$name() { :; }"; done
    repair_overlay && printf done`;
  expect(spawnSync('bash', ['-s'], { input, encoding: 'utf8' }).stdout).toBe(expected);
});
