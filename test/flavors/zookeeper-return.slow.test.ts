import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { shellFile } from '../../lib/flavors/shell-file.js';

const SCRIPTS = [
  'node/node.sh',
  'node/secret.sh',
  'node/kept.sh',
  'node/certificates.sh',
  'zookeeper/member.sh',
  'zookeeper/supervise.sh',
  'zookeeper/return.sh',
].map((file) => shellFile(import.meta.url, `../../lib/flavors/${file}`));
const BOOT = shellFile(import.meta.url, '../../lib/flavors/zookeeper/boot.sh');
const STOP = shellFile(import.meta.url, '../../lib/flavors/zookeeper/stop.sh');

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'zookeeper-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

interface Disk {
  /** The ensemble that the disk's server belonged to. */
  readonly ensemble?: string;
  /** The ID of an ensemble that an interrupted recovery or restore has begun on the disk. */
  readonly unfinished?: string;
  /** What is under the ensemble's path. */
  readonly parameters: Readonly<Record<string, string>>;
  /** The configuration of those that serve; absent when nobody does. */
  readonly serving?: string;
  /** The server's role in its own configuration. */
  readonly role?: string;
  readonly isOnlyServer?: boolean;
}

/** A machine that gets the disk of server 2, at 10.0.0.2, whose data is `old`. */
const bootWith = ({
  ensemble = '',
  unfinished,
  parameters,
  serving = '',
  role = 'participant',
  isOnlyServer,
}: Disk) => {
  const known = Object.entries(parameters).map(([name, value]) => `[/holdfast/us/zk/${name}]=${value}`);
  const script = [
    ...SCRIPTS,
    `Home='${folder}/home' DataDir='${folder}/data' Path=/holdfast/us/zk Instance=i-new Address=10.0.0.2 Server=''`,
    `declare -A Known=(${known.join(' ')})`,
    `known() { [ -n "\${Known[$1]:-}" ] || return 3; }
     parameter() { echo "\${Known[$1]:-}"; }
     put_parameter() { Known[$1]=$2; }
     create_parameter() { [ -z "\${Known[$1]:-}" ] || return 3; Known[$1]=$2; }
     keep_trying() { shift; "$@" || { echo waits; exit; }; }
     has_disk() { Kept=$DataDir; }
     chown() { :; }
     peer() { [ -n "$Serving" ] && echo 10.0.0.1; }
     servers() { echo "$Serving"; }
     write_files() { cat >"$Home/zoo.cfg.dynamic"; echo "dynamicConfigFile=?" >"$Home/zoo.cfg.new"; }
     Serving='${serving}'`,
    'mkdir -p "$DataDir/member" "$DataDir/version-2"; echo old >"$DataDir/version-2/log.1"; cd "$DataDir/member" || exit',
    `printf 'server.%s=10.0.0.%s:2888:3888:participant;0.0.0.0:2181\\n' 1 1 2 2 3 3 >zoo.cfg.dynamic.5`,
    // ZooKeeper writes no final newline.
    'truncate -s -1 zoo.cfg.dynamic.5',
    `sed -i 2s/participant/${role}/ zoo.cfg.dynamic.5`,
    isOnlyServer ? "sed -i '1d; 3d' zoo.cfg.dynamic.5" : '',
    'echo "dynamicConfigFile=$Home/zoo.cfg.dynamic.5" >zoo.cfg; echo 2 >myid; echo i-old >instance',
    ensemble === '' ? '' : `echo ${ensemble} >cluster`,
    unfinished === undefined
      ? ''
      : `echo ${unfinished} >cluster.new; cp zoo.cfg zoo.cfg.old; grep ^server.2 zoo.cfg.dynamic.5 >zoo.cfg.dynamic.alone
         echo "dynamicConfigFile=$Home/zoo.cfg.dynamic.alone" >zoo.cfg`,
    'cd /; keep_home; echo "code $?"',
    'if [ -e "$Home/zoo.cfg" ]; then echo "server $(cat "$Home/myid") of $(own_file | sed "s#.*/##") on $(cat "$Home/instance")"; fi',
    '[ ! -e "$DataDir/version-2" ] || echo "has $(cat "$DataDir/version-2/log.1")"',
    '[ ! -e "$Home/cluster.new" ] || echo unfinished',
    'for one in "$DataDir"/version-2.old-*; do [ ! -e "$one" ] || echo "kept $(cat "$one/log.1") aside"; done',
    `for name in "\${!Known[@]}"; do echo "\${name#/holdfast/us/zk/} \${Known[$name]}"; done | grep -v token | sort`,
  ];
  const { stdout } = spawnSync('bash', ['-s'], { input: script.join('\n'), encoding: 'utf8' });
  return stdout.trimEnd().split('\n');
};

const LISTED = ['1 10.0.0.1 participant', '2 10.0.0.2 participant'].join('\n');
const BACK = ['code 0', 'server 2 of zoo.cfg.dynamic.5 on i-new', 'has old'];
const NEW = ['code 0', 'kept old aside'];

describe('a machine with the disk of a ZooKeeper server', () => {
  it.each<[string, Disk, readonly string[]]>([
    [
      'goes on as that server when it is listed',
      { ensemble: 'a', parameters: { cluster: 'a' }, serving: LISTED },
      BACK,
    ],
    [
      'does so when nobody serves: the quorum may wait for it',
      { ensemble: 'a', parameters: { cluster: 'a' } },
      BACK,
    ],
    [
      'joins as a new one when it was taken out',
      { ensemble: 'a', parameters: { cluster: 'a' }, serving: '1 10.0.0.1 participant' },
      NEW,
    ],
    ['joins as a new one when the ensemble is another', { ensemble: 'a', parameters: { cluster: 'b' } }, NEW],
    ['joins as a new one when that server had never joined', { parameters: { cluster: 'a' } }, NEW],
    [
      'joins as a new one when that server had no vote yet',
      { ensemble: 'a', parameters: { cluster: 'a' }, role: 'observer' },
      NEW,
    ],
    [
      'joins as a new one when the others serve after an interrupted recovery, so that it does not run alone beside them',
      { ensemble: 'a', unfinished: 'b', parameters: { cluster: 'a' }, serving: LISTED },
      NEW,
    ],
    [
      'returns to the configuration before an interrupted recovery when nobody serves',
      { ensemble: 'a', unfinished: 'b', parameters: { cluster: 'a' } },
      [...BACK, 'unfinished'],
    ],
    [
      'ends an interrupted recovery if it has been the only server',
      { ensemble: 'a', unfinished: 'b', parameters: { cluster: 'a' }, isOnlyServer: true },
      BACK,
    ],
    [
      'keeps the data of a recovery that was interrupted after it published its ID',
      { ensemble: 'a', unfinished: 'b', parameters: { cluster: 'b' } },
      ['code 0', 'server 2 of zoo.cfg.dynamic.alone on i-new', 'has old'],
    ],
    [
      'joins as a new one when another recovery has replaced the interrupted one',
      { ensemble: 'a', unfinished: 'b', parameters: { cluster: 'c' } },
      NEW,
    ],
  ])('%s', (_, disk, outcome) => {
    expect(bootWith(disk)).toEqual([...outcome, `cluster ${disk.parameters.cluster}`]);
  });

  it('republishes the parameters that a destroy deleted, with the IDs of all servers', () => {
    expect(bootWith({ ensemble: 'a', parameters: {} })).toEqual([
      ...BACK,
      'cluster a',
      'first i-new',
      'ids/1 10.0.0.1',
      'ids/2 10.0.0.2',
      'ids/3 10.0.0.3',
    ]);
  });

  it.each([
    ['starts its server', 'joined', 'started\n'],
    ['starts no server during an unfinished recovery', 'joined cluster.new', ''],
  ])('%s', (_, files, said) => {
    const script = [
      `Home='${folder}' Path=/zk; cd "$Home"; touch zoo.cfg ${files}`,
      'for name in needs_curl keep_trying metadata serve_own keep_renewing keep_home; do eval "$name() { :; }"; done',
      'start_server() { echo started; }',
      BOOT.replace(/^exec >>.*$/m, ''),
    ];
    expect(spawnSync('bash', ['-s'], { input: script.join('\n'), encoding: 'utf8' }).stdout).toBe(said);
  });

  it('waits while another server republishes the parameters', () => {
    const parameters = { first: 'i-other' };
    expect(bootWith({ ensemble: 'a', parameters })[0]).toBe('waits');
  });
});

describe('zookeeper-stop', () => {
  /** Stops server 1. @param modes of servers 1 to 3 */
  const stop = (modes: readonly string[], least = 2) => {
    const script = [
      ...SCRIPTS,
      `Home='${folder}' Path=/holdfast/us/zk Least=${least}`,
      `modes=(- ${modes.join(' ')})`,
      `is_member() { true; }
       stop_server() { echo stopped; }
       mode() { local is=\${modes[\${1##*.}]}; [ "$is" = none ] || echo "$is"; }
       servers() { local address=$1; [ "$address" != 127.0.0.1 ] || address=10.0.0.1; [ -z "$(mode "$address")" ] || fields <"$Home/file"; }`,
      `printf 'server.%s=10.0.0.%s:2888:3888:participant;0.0.0.0:2181\\n' 1 1 2 2 3 3 >"$Home/file"`,
      'echo "dynamicConfigFile=$Home/file" >"$Home/zoo.cfg"; echo 1 >"$Home/myid"',
      STOP,
    ];
    const { status, stdout } = spawnSync('bash', ['-s'], { input: script.join('\n'), encoding: 'utf8' });
    return [status, stdout.trim()];
  };

  it('stops a server when a majority keeps serving without it', () => {
    expect(stop(['leader', 'follower', 'follower'])).toEqual([0, 'stopped']);
    expect(stop(['none', 'leader', 'follower'])).toEqual([0, 'stopped']);
  });

  it('refuses when the stop would break the majority, or the state is unknown', () => {
    expect(stop(['leader', 'follower', 'none'])).toEqual([65, '']);
    expect(stop(['none', 'none', 'none'])).toEqual([65, '']);
    expect(stop(['leader', 'follower', 'follower'], 3)).toEqual([65, '']);
  });

  it('skips the check when there are too few servers to keep a majority', () => {
    expect(stop(['leader', 'none', 'none'], 0)).toEqual([0, 'stopped']);
  });
});
