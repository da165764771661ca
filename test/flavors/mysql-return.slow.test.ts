import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { shellFile } from '../../lib/flavors/shell-file.js';

const script = (name: string) => shellFile(import.meta.url, `../../lib/flavors/mysql/${name}.sh`);
const CHECKS = script('galera')
  .match(/^(?:has_uuid|is_on_full_disk)\(.*$/gm)
  ?.join('\n');
const RETURN = `${CHECKS}\n${script('history')}${script('return')}`;

interface Found {
  /** What the first and the third member have told. */
  readonly told?: readonly [string, string];
  readonly cluster?: string;
  readonly othersAnswer?: boolean;
  readonly grastate?: string;
  /** After a reboot: what a member has told that was added to the group since this one's launch. */
  readonly added?: string;
  /** The body of `sql`, for a server that runs. */
  readonly server?: string;
  /** A member that does not answer, although the others do. */
  readonly away?: string;
  readonly tries?: number;
  /** The position from before a start that has not ended. */
  readonly recorded?: string;
  readonly isInnodbBroken?: true;
  /** What runs instead of the attempts to return. */
  readonly run?: string;
}

/** What the second of three members does, whose disk has cluster `c1` up to write 10. */
const back = ({
  told = ['-', '-'],
  cluster = 'c1',
  othersAnswer = false,
  grastate = 'uuid: c1\nseqno: 10',
  added,
  server = 'false',
  away = '',
  tries = added === undefined ? 1 : 2,
  recorded,
  isInnodbBroken,
  run = 'is_back; '.repeat(tries),
}: Found) => {
  const input = `${RETURN}
    Data=$(mktemp -d) || exit; trap 'rm -r "$Data"' EXIT
    Belongs=$Data/belongs Waits=$Data/waits Path=p Address=10.0.0.2 Peers=10.0.0.1,10.0.0.2,10.0.0.3 Started='' Told=''
    echo c1 >"$Belongs"; echo '${grastate}' >"$Data/grastate.dat"
    declare -A Known=([p/cluster]=${cluster} [p/ids/10.0.0.1]='${told[0]}' [p/ids/10.0.0.3]='${told[1]}')
    Config=$Data/config Rebooted=${added === undefined ? '' : 'yes'}; touch "$Config"; Known[p/ids/10.0.0.4]='${added}'
    parameters_under() { printf 'p/ids/%s -\\n' ca.crt 10.0.0.{1..4}; }
    lookup() { echo "\${Known[$1]}"; }
    put_parameter() { Known[$1]=$2; }
    ${recorded === undefined ? '' : `echo '${recorded}' >"$Belongs.start"`}
    galera_recovery() { ${!isInnodbBroken} && echo --wsrep_start_position=c1:12,0-1-5; }
    others_answer() { ${othersAnswer}; }
    responds() { ${othersAnswer} && [ "$1" != '${away}' ]; }
    is_synced() { false; }
    sql() { ${server}; }
    for name in is_down say install make_data belong; do eval "$name() { :; }"; done
    for name in withdraw start found set_aside pkill find; do eval "$name() { echo $name; }"; done
    ${run}`;
  const { stdout, stderr } = spawnSync('bash', ['-s'], { input, encoding: 'utf8' });
  return `${stdout}${stderr}`.trim().replaceAll('\n', ' ');
};

const JOINING = 'Joining: receiving State Transfer';
const inState = (state: string) => `printf 'wsrep_local_state_comment\\t%s\\n' '${state}'`;
const CONNECTED = "printf 'wsrep_evs_state\\tOPERATIONAL\\n'";

it.each<[string, Found, string]>([
  ['joins those who serve', { othersAnswer: true, told: ['c1 1', 'c1 1'] }, 'withdraw start'],
  ['begins when it is furthest', { told: ['c1 9', 'c1 10'] }, 'withdraw found'],
  [
    'asks InnoDB after a crash',
    { told: ['c1 11', 'c1 11'], grastate: 'uuid: c1\nseqno: -1' },
    'withdraw found',
  ],
  ['leaves it to one that is further', { told: ['c1 9', 'c1 11'] }, ''],
  ['leaves it to the first of equals', { told: ['c1 10', 'c1 9'] }, ''],
  ['waits for one that has not told', { told: ['c1 9', '-'] }, ''],
  ['waits for a member that was added since its launch', { told: ['c1 9', 'c1 9'], added: '-' }, ''],
  ['leaves it to an added member that is further', { told: ['c1 9', 'c1 9'], added: 'c1 11' }, ''],
  [
    'begins when it is further than an added member',
    { told: ['c1 9', 'c1 9'], added: 'c1 9' },
    'withdraw found',
  ],
  ['believes nothing that was told of another cluster', { told: ['c1 9', 'c0 9'] }, ''],
  [
    'never begins with data that has no UUID',
    { told: ['c1 1', 'c1 1'], grastate: 'uuid: 0000\nseqno: -1' },
    '',
  ],
  ['moves data aside that is from before a recovery', { cluster: 'c1-5', othersAnswer: true }, 'set_aside'],
  ['keeps such data in place while nobody serves', { cluster: 'c1-5' }, ''],
  [
    'kills a server that has left the cluster during its transfer',
    { othersAnswer: true, server: inState(JOINING) },
    'pkill',
  ],
  ['keeps such a server while no other answers', { server: inState(JOINING) }, ''],
  [
    'keeps such a server while the first member is away',
    { othersAnswer: true, away: '10.0.0.1', server: inState(JOINING) },
    '',
  ],
  [
    'keeps such a server while the last member is away',
    { othersAnswer: true, away: '10.0.0.3', server: inState(JOINING) },
    '',
  ],
  [
    'kills such a server at most twice',
    { othersAnswer: true, server: inState(JOINING), tries: 4 },
    'pkill pkill',
  ],
  [
    'waits for a transfer that continues',
    { othersAnswer: true, server: `${inState(JOINING)}; ${CONNECTED}` },
    '',
  ],
  [
    'keeps a server that has left for another reason',
    { othersAnswer: true, server: inState('Inconsistent') },
    '',
  ],
  [
    'keeps a server whose status is cut off',
    { othersAnswer: true, server: `${inState(JOINING)}; [ "$1" = 'SELECT 1' ]` },
    '',
  ],
])('a Galera member with data %s', (_, found, expected) => {
  expect(back(found)).toBe(expected);
});

const NO_UUID = 'uuid: 0000\nseqno: -1';
const HALF = { grastate: NO_UUID, recorded: '10' };
const PUBLISH = `is_back; echo "\${Known[p/ids/10.0.0.2]:-nothing}"`;
const RECORD = 'before_start; echo "[$(cat "$Belongs.start")]"';

it.each<[string, Found, string]>([
  ['publishes less than its recorded position', { ...HALF, run: PUBLISH }, 'c1 9.5'],
  ['never starts the cluster, even if it is ahead', { ...HALF, told: ['c1 1', 'c1 1'] }, ''],
  ['loses a tie', { told: ['c1 9.5', 'c1 9'] }, 'withdraw found'],
  ['keeps the others waiting while it is ahead', { told: ['c1 10.5', 'c1 9'] }, ''],
  [
    'is deleted if InnoDB fails and a member answers',
    { ...HALF, isInnodbBroken: true, othersAnswer: true, run: 'before_start' },
    'find',
  ],
  ['is kept while no member answers', { ...HALF, isInnodbBroken: true, run: 'before_start' }, ''],
  ['is kept if InnoDB opens it', { ...HALF, othersAnswer: true, run: 'before_start' }, ''],
  ['keeps the position of its first start', { ...HALF, run: RECORD }, '[10]'],
])('half a copy of a Galera member %s', (_, found, expected) => {
  expect(back(found)).toBe(expected);
});

it.each<[string, Found, string]>([
  ['records its position before a start', { run: RECORD }, '[10]'],
  ['records -1 if it is empty', { run: `rm "$Data/grastate.dat"; ${RECORD}` }, '[-1]'],
  ['records no position after a crash in a schema change', { grastate: NO_UUID, run: RECORD }, '[]'],
  ['publishes none then', { grastate: NO_UUID, recorded: '', run: PUBLISH }, 'nothing'],
  [
    "reports InnoDB's position then",
    { grastate: NO_UUID, recorded: '', run: 'is_back; grep -o "up to write 12," "$Waits"' },
    'up to write 12,',
  ],
  [
    'never deletes such data',
    { grastate: NO_UUID, recorded: '', isInnodbBroken: true, othersAnswer: true, run: 'before_start' },
    '',
  ],
  [
    'never deletes data that has its UUID',
    { recorded: '10', isInnodbBroken: true, othersAnswer: true, run: 'before_start' },
    '',
  ],
])('a Galera member %s', (_, found, expected) => {
  expect(back(found)).toBe(expected);
});

/** What the watcher does in six rounds, in which `is_stuck` answers by `stuck`. Its calls are numbered in `$n`. */
const watched = (stuck: string, join = '') =>
  back({
    run: `Join=${join} n=0 rounds=0; sleep() { ((++rounds <= 6)); }; is_stuck() { ((++n)); ${stuck}; }
      undisturbed() { "$@"; }; pause() { echo pause; }; come_back() { echo come_back; }; watch_server`,
  });

it.each([
  ['stops a server that has found no cluster for a minute', 'true', '', 'pause come_back'],
  ['leaves a server that has found one meanwhile', '((n != 3))', '', ''],
  ['leaves a server that a recovery has started while it waited for the lock', '((n <= 4))', '', ''],
  ["leaves a joined cluster to Galera's own recovery", 'true', '10.0.0.9', ''],
])("a Galera member's watcher %s", (_, stuck, join, expected) => {
  expect(watched(stuck, join)).toBe(expected);
});

/** The calls of a drain on one of five members, whose disk has cluster `c1` up to write 10, and its exit code. */
const drain = (change: string, document = 'drain') => {
  const input = `${script('history')}
    Data=$(mktemp -d) || exit; trap 'rm -r "$Data"' EXIT
    export Belongs=$Data/belongs Allowed=$Data/allowed Majority=2
    echo c1 >"$Belongs"; touch "$Allowed"; printf 'uuid: c1\\nseqno: 10\\n' >"$Data/grastate.dat"
    (Path=p Address=10.0.0.2; declare -p Path Address) >"$Data/settings"
    timeout() { if [ "$2" = mariadb ]; then "\${@:2}"; else command timeout "\${Limit:-$1}" "\${@:2}"; fi; }
    mariadb() { printf 'wsrep_%s\\t%s\\n' cluster_size 5 cluster_status "\${Status:-Primary}" local_state_comment "\${State:-Synced}"; }
    too_many() { echo 'ERROR 1040 (HY000): Too many connections' >&2; false; }
    retry() { "\${@:2}" || "\${@:2}"; }
    undisturbed() { "$@"; }
    put_parameter() { [ ! -e "$Allowed" ] && echo "$1 $2"; }
    for name in is_down say stop; do eval "$name() { :; }"; done
    ${change}
    ${script('remove').replace('/usr/local/lib/holdfast/mysql', '"$Data/settings"')}
    ${script(document)}`;
  const { stdout, stderr, status } = spawnSync('bash', ['-s'], { input, encoding: 'utf8' });
  return [`${stdout}${stderr}`.trim(), status];
};

it.each([
  ['publishes its final position', '', 'p/ids/10.0.0.2 c1 10', 0],
  ['publishes it outside the primary component too', 'Status=non-Primary', 'p/ids/10.0.0.2 c1 10', 0],
  ['publishes nothing while its server runs', 'is_down() { false; }', '', 1],
  ['publishes nothing when it refuses to leave', 'Majority=5', '', 65],
  ['refuses to leave while it is a donor', 'State=Donor/Desynced', '', 65],
  ['stops a server that does not answer', 'Majority=5; mariadb() { false; }', 'p/ids/10.0.0.2 c1 10', 0],
  ['refuses to leave without a free connection', 'mariadb() { too_many; }', '', 65],
  ['leaves although Parameter Store fails', 'put_parameter() { false; }', '', 0],
  [
    'leaves although Parameter Store does not answer',
    'Limit=0.1; put_parameter() { sleep 3; echo late; }',
    '',
    0,
  ],
  ['leaves although its boot script stored no settings', 'rm "$Data/settings"', '', 0],
])('a drained Galera member %s', (_, change, published, code) => {
  expect(drain(change)).toEqual([published, code]);
});

it('an unhealthy Galera member leaves without a free connection, but not without a majority that it can see', () => {
  expect(drain('mariadb() { too_many; }', 'drain-unhealthy')).toEqual(['p/ids/10.0.0.2 c1 10', 0]);
  expect(drain('Majority=5', 'drain-unhealthy')).toEqual(['', 65]);
});

const withFree = (megabytes: number) => `df() { printf 'Avail\\n ${megabytes}\\n'; }`;

it.each([
  [0, 'with a UUID', 'its disk is full', 'uuid: c1\nseqno: -1'],
  [0, 'without a UUID', 'its disk is full', NO_UUID],
  [500, 'with a UUID', 'its own data is incomplete', 'uuid: c1\nseqno: -1'],
  [500, 'without a UUID', 'its own data is incomplete', NO_UUID],
])('with %i MB free and data %s that InnoDB cannot open, reports that %s', (free, _, words, grastate) => {
  const run = `${withFree(free)}; is_back; cat "$Waits"`;
  expect(back({ grastate, isInnodbBroken: true, run })).toBe(`no member is healthy, and ${words}`);
});

it('reports the position of data without a UUID that InnoDB opens on a full disk', () => {
  expect(back({ grastate: NO_UUID, run: `${withFree(0)}; is_back; cat "$Waits"` })).toContain('write 12,');
});

it('starts no cluster while the position of a member on a full disk is unknown', () => {
  const found = { grastate: 'uuid: c1\nseqno: -1', told: ['c1 1', 'c1 1'], isInnodbBroken: true } as const;
  expect(back({ ...found, run: `${withFree(0)}; ${PUBLISH}` })).toBe('nothing');
});

const RENAMES = 'renames';

it.each([
  ['refuses a stopped server on a full disk, and keeps the name of the cluster', 0, '', 'false', 'refuses'],
  ['accepts a full disk whose position is known', 0, 'its data goes up to write 12,', 'false', RENAMES],
  ['accepts a running server on a full disk', 0, '', 'true', RENAMES],
  ['accepts a stopped server with space', 500, '', 'false', RENAMES],
])('a recovery of Galera %s', (_, free, waits, server, expected) => {
  const run = `${withFree(free)}; echo '${waits}' >"$Waits"
    for name in metadata refuse_second note_wait; do eval "$name() { :; }"; done
    is_primary() { false; }; retry() { "\${@:2}"; }; undisturbed() { "$@"; }
    refuse() { echo refuses; exit; }; publish_cluster() { echo ${RENAMES}; exit; }
    ${script('recover')}`;
  expect(back({ server, run })).toBe(expected);
});
