import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { shellFile } from '../../lib/flavors/shell-file.js';
import { runFunctions } from './run-functions.js';

const file = (name: string) => shellFile(import.meta.url, `../../lib/flavors/mysql/${name}.sh`);
const CHECKS = file('galera')
  .match(/^(?:has_uuid|is_on_full_disk)\(.*$/gm)
  ?.join('\n');
const LOOK = `${CHECKS}\n${file('look')}`;

/** Whom a member lists whose status has two addresses, and whose table has three. */
const listed = (size: number, state: string) => {
  const input = `tell_ends() { :; }
    sql() {
      case $1 in
        SHOW*) printf 'wsrep_%s\\t%s\\n' cluster_status Primary cluster_size ${size} local_state_comment ${state} incoming_addresses 10.0.0.1:3306,10.0.0.2:3306 ;;
        *) printf 'wsrep_incoming_addresses\\t10.0.0.1:3306,10.0.0.2:3306,10.0.0.3:3306\\n' ;;
      esac
    }
    ${LOOK}`;
  return spawnSync('bash', ['-s'], { input, encoding: 'utf8' }).stdout.match(/^member /gm)?.length;
};

/** The exit code of a member whose server does not answer. */
const silent = (uuid: string, othersAnswer: boolean) => {
  const input = `Data=$(mktemp -d) || exit; trap 'rm -r "$Data"' EXIT
    Config=$Data/config
    echo 'uuid:    ${uuid}' >"$Data/grastate.dat"
    printf 'wsrep_cluster_address = gcomm://10.0.0.1,10.0.0.2\\nwsrep_node_address = 10.0.0.1\\n' >"$Config"
    for name in tell_ends say lookup lack; do eval "$name() { :; }"; done
    sql() { false; }
    others_answer() { [ "$Peers $Address" != '10.0.0.1,10.0.0.2 10.0.0.1' ] || ${othersAnswer}; }
    ${LOOK}`;
  return spawnSync('bash', ['-s'], { input }).status;
};

it('reports a lost quorum only when it has the data of a cluster and no other member answers', () => {
  const [cluster, none] = ['00a1b2c3-0000-0000-0000-000000000001', '00000000-0000-0000-0000-000000000000'];
  expect([silent(cluster, false), silent(cluster, true), silent(none, false)]).toEqual([67, 66, 66]);
});

it('reports the position of data without a UUID, and none for half a copy', () => {
  const dataOf = (waits: string) =>
    runFunctions(
      `Data=. Waits=waits; echo 'uuid: 00000000-0000' >grastate.dat; echo 'no member is healthy${waits}' >waits
      for name in tell_ends report_disk report_restore; do eval "$name() { :; }"; done
      sql() { false; }`,
      LOOK,
    ).stderr.split('\n')[0];
  expect(dataOf('; its data goes up to write 12, but has no UUID')).toBe('holdfast: data voter seqno=12');
  expect(dataOf(', and its own data is incomplete')).toBe('holdfast: data none');
});

it.each([
  ['voter', 'on a full disk', 0, ''],
  ['none', 'on a disk with space', 500, ''],
  ['none', 'that is half a copy on a full disk', 0, 'echo 10 >belongs.start'],
  ['none', 'that is from before a recovery', 0, "echo 'its data is from before a recovery' >waits"],
  ['none', 'that has no state file on a full disk', 0, 'rm grastate.dat'],
])('reports the role %s for unopened data without a UUID %s', (role, _, free, change) => {
  const { stderr } = runFunctions(
    `Data=. Waits=waits Belongs=belongs; echo 'uuid: 00000000-0000' >grastate.dat; ${change}
    for name in tell_ends report_disk report_restore lookup server_error pgrep; do eval "$name() { :; }"; done
    df() { printf 'Avail\\n ${free}\\n'; }
    sql() { false; }`,
    LOOK,
  );
  expect(stderr.split('\n')[0]).toBe(`holdfast: data ${role}`);
});

it('lists a member that joined while this one was copying its data', () => {
  expect(listed(3, 'Synced')).toBe(3);
});

it('queries no table while its status lists all members, or its tables are locked for a copy', () => {
  expect([listed(2, 'Synced'), listed(3, 'Donor/Desynced')]).toEqual([2, 2]);
});

it('reports a stall only when a previously Synced server hangs outside a state transfer', () => {
  const isStalled = (exitCode: number, syncedPid: number, transfers: boolean) =>
    runFunctions(
      `WasSynced=synced; echo ${syncedPid} >synced
      for name in tell_ends report_disk server_error lookup put_parameter; do eval "$name() { :; }"; done
      sql() { return ${exitCode}; }
      pgrep() { if [ "$1" = -x ]; then echo 77; else ${transfers}; fi; }`,
      LOOK,
    ).stderr.includes('holdfast: stalled');
  expect(isStalled(124, 77, false)).toBe(true);
  expect([isStalled(1, 77, false), isStalled(124, 7, false), isStalled(124, 77, true)]).toEqual([
    false,
    false,
    false,
  ]);
});
