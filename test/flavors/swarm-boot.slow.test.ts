import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { shellFile } from '../../lib/flavors/shell-file.js';

const BOOT = shellFile(import.meta.url, '../../lib/flavors/swarm/boot.sh');
const FUNCTIONS = BOOT.slice(BOOT.indexOf('is_first()'), BOOT.indexOf('{ Id=$(metadata'));

/** What a node does that has asked to join swarm `ours`, by what its engine then says and its disk has. */
const joins = (state: string, swarm: string, hasLog: boolean, more = '') => {
  const input = `${FUNCTIONS}
    Root=$(mktemp -d) || exit; trap 'rm -r "$Root"' EXIT
    State=inactive Swarm='' Log=$Root/swarm/raft/wal-v3-encrypted
    state() { echo "$State"; }
    own_swarm() { echo "$Swarm"; }
    parameters_under() { echo 'i-1 10.0.0.1'; }
    request() { State='${state}' Swarm=${swarm}; ! ${hasLog} || { mkdir -p "$Log" && touch "$Log/0.wal"; }; }
    timeout() { echo "$4"; }
    for name in lookup answers say; do eval "$name() { :; }"; done
    ${more}
    join ours && echo joined`;
  return spawnSync('bash', ['-s'], { input, encoding: 'utf8' }).stdout.trim();
};

it.each([
  ['has joined as a worker', 'active', 'ours', false, 'joined'],
  ['keeps the log of its swarm when the quorum is lost at that moment', '', 'ours', true, 'joined'],
  ['leaves nothing while its engine does not answer', '', 'ours', false, ''],
  ['gives up a try that hangs', 'pending', 'ours', false, 'leave'],
  ['leaves another swarm', 'active', 'theirs', true, 'leave'],
])('a node %s', (_, state, swarm, hasLog, expected) => {
  expect(joins(state, swarm, hasLog)).toBe(expected);
});

it('a manager copies its Raft log aside before it leaves a swarm', () => {
  const leaves = `timeout() { rm -r "$Root/swarm"; cd "$Root" && echo swarm*/raft/*/*.wal; }`;
  expect(joins('active', 'theirs', true, leaves)).toMatch(
    /^swarm\.old-\d{8}T\d{6}Z\/raft\/wal-v3-encrypted\/0\.wal$/,
  );
});

it('a manager stays in its swarm when the Raft log cannot be copied', () => {
  expect(joins('active', 'theirs', true, 'cp() { false; }')).toBe('');
});

/** The options of `docker swarm init`, in a VPC with these blocks. */
const founds = (blocks: string, resolver: string, pool: string) => {
  const input = `${FUNCTIONS}
    Pool='${pool}' Address=here
    state() { echo inactive; }
    metadata() { case $1 in mac) echo 02:00 ;; network/interfaces/macs/02:00/vpc-ipv4-cidr-blocks) printf '%s\\n' ${blocks}; [ -n '${blocks}' ] ;; esac; }
    sed() { echo ${resolver}; }
    timeout() { echo "\${*:4}" >&3; }
    for name in say share_tokens announce create_parameter own_swarm; do eval "$name() { :; }"; done
    found 3>&1`;
  return spawnSync('bash', ['-s'], { input, encoding: 'utf8' }).stdout.trim();
};

it.each([
  ['10.0.0.0/16', '10.0.0.2', '', ' --default-addr-pool 10.255.0.0/16'],
  ['10.255.8.0/24 100.64.0.0/16 10.254.0.0/16', '127.0.0.53', '', ' --default-addr-pool 10.253.0.0/16'],
  ['172.31.0.0/16', '10.255.0.2', '', ' --default-addr-pool 10.254.0.0/16'],
  ['172.31.0.0/16', '172.31.0.2', '', ''],
  ['10.0.0.0/16', '10.0.0.2', '10.128.0.0/12', ' --default-addr-pool 10.128.0.0/12'],
])(
  'a swarm in %s with the resolver %s and AddressPool "%s" is founded with "%s"',
  (blocks, resolver, pool, option) => {
    expect(founds(blocks, resolver, pool)).toBe(`init --advertise-addr here${option}`);
  },
);

it('no swarm is founded while the ranges of the VPC are unknown', () => {
  expect(founds('', '10.0.0.2', '')).toBe('');
});
