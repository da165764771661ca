import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { nodeDocuments } from '../../lib/flavors/index.js';
import { loadScriptsWithDependencies } from '../../lib/flavors/script/build-script.js';
import { testFolder } from '../support/test-folder.js';

const MINUTE = 60;

/**
 * Only `sleep` advances the clock, by 20 seconds. Parameter Store is the file `cluster`, and `df` reports the MiB in the files `size` and `free`.
 * `idle_server FILE` creates FILE only after its `exec`, because a subshell of Bash can lose a SIGTERM that arrives just before one.
 */
const NODE = `
  unset EPOCHSECONDS SECONDS; EPOCHSECONDS=0 SECONDS=0 Path=/kv From=s3://backups/kv
  sleep() { EPOCHSECONDS=$((EPOCHSECONDS + 20)) SECONDS=$((SECONDS + 20)); echo "$SECONDS" >"$Here/seconds"; }
  timeout() { while [[ $1 == -* || $1 == [0-9]* ]]; do shift; done; "$@"; }
  df() { echo 1M-blocks; if [[ $* == *avail* ]]; then echo "$(<"$Here/size") $(<"$Here/free") /data"; else cat "$Here/size"; fi; }
  chown() { :; }; sync() { :; }; systemctl() { :; }
  idle_server() { exec sh -c 'touch "$0"; exec sleep 600' "$1"; }
  curl() { echo "no stub answers curl $*" >&2; return 7; }`;
/** These follow the scripts' own definitions. */
const SERVICES = `
  curl_from() { :; }; metadata() { echo 10.0.0.1; }
  lookup() { cat "$Here/cluster"; }
  put_parameter() { [ "$1" != /kv/cluster ] || echo "$2" >"$Here/cluster"; }`;

/** A node whose files outlast its commands. `run` starts a document with `stubs` in place of the functions and programs that it uses. */
const aNode = (flavor: string, setUp: string, ownStubs: string) => {
  const here = testFolder();
  const bash = (script: string) => {
    const input = `Here=${here}\n${script.replaceAll(/\/(?:run|etc|var\/log|var\/lib)\//g, `${here}/`)}`;
    const { status, stdout, stderr } = spawnSync('bash', ['-s'], { input, cwd: here, encoding: 'utf8' });
    return { status, stdout: stdout.trim(), stderr: stderr.trim() };
  };
  bash(`echo old >cluster; echo 1000 >size; echo 900 >free; echo 0 >seconds; ${setUp}`);
  const withStubs = (path: string, stubs: string, main?: string) => {
    const url = new URL(`../../lib/flavors/${path}.sh`, import.meta.url);
    const texts = loadScriptsWithDependencies(url, (it) => readFileSync(it, 'utf8')).map(({ text }) => text);
    const entry = texts.pop();
    return [NODE, ...texts, SERVICES, ownStubs, stubs, main ?? entry].join('\n');
  };
  /** The command by which a health check prints its notes. */
  const check = `{ ${withStubs(`${flavor}/look`, '', 'report_restore')}\n}`;
  return {
    run: (name: string, stubs = '') => bash(`{ ${withStubs(`${flavor}/${name}`, stubs)}\n} </dev/null`),
    /** Runs `script` at the first call of `meanwhile` in a stub, and writes its output to the file `meanwhile`. */
    during: (name?: string) => {
      const script = name === undefined ? check : withStubs(`${flavor}/${name}`, '');
      bash(`cat >other <<'END_OF_OTHER'\nHere=${here}\n${script}\nEND_OF_OTHER`);
      return 'meanwhile() { [ -e "$Here/meanwhile" ] || command timeout 20 bash "$Here/other" &>"$Here/meanwhile" 8>&- 9>&-; }';
    },
    notes: () => bash(check).stderr,
    sh: (script: string) => bash(script).stdout,
    /** The time that the last command has waited, rounded down to five minutes. */
    minutes: () => 5 * Math.floor(Number(bash('cat seconds').stdout) / (5 * MINUTE)),
  };
};

it.each(['etcd-recover', 'etcd-restore', 'zookeeper-recover', 'zookeeper-restore', 'mysql-recover'])(
  'the document %s outlasts its waits of 55 minutes',
  (name) => {
    expect(nodeDocuments.find((it) => it.name === name)?.timeoutSeconds).toBe(60 * MINUTE);
  },
);

describe('etcd', () => {
  /** Each etcd serves after `Start` seconds. The unit's etcd serves at once, if its data is that of a new cluster. */
  const STUBS = `
    Start=0
    meanwhile() { :; }
    etcd() { idle_server "$Here/started-$BASHPID"; }
    ip() { :; }; unshare() { rescue "\${@: -1}"; }; members() { :; }; has_port() { false; }; keys() { echo 7; }
    etcdctl() { cp "\${4%/*}/old/member/db" "$4"; }
    download() { echo backup >"$1"; }
    snapshot_tool() { echo etcdutl; }
    etcdutl() { [ "$3" = --help ] || { mkdir -p "$5/member/wal" && cp "$3" "$5/member/db"; }; }
    reads() {
      until [ -e "$Here/started-$etcd" ]; do command sleep 0.01; done
      [ "$etcd" = "\${Seen:-}" ] || Seen=$etcd Since=$SECONDS
      meanwhile; ((SECONDS - Since >= Start))
    }
    status() { echo new 1 1 false; }
    speaks() { [ "$1 $2" = '127.0.0.1 new' ] && [ -e "$Here/running" ]; }
    unsupervise() { rm -f "$Here/running"; }
    supervise() { touch "$Here/running"; }`;
  const member = (
    data = 'mkdir -p data/member/wal; touch data/member/wal/0.wal; echo keys >data/member/db; echo old >data/holdfast',
  ) =>
    aNode(
      'etcd',
      `mkdir data; touch running; echo "DataDir=$PWD/data Address=10.0.0.1 Members='10.0.0.1 10.0.0.2'" >holdfast-etcd; ${data}`,
      STUBS,
    );
  const STATE = 'cat cluster data/holdfast data/member/db; ls data | sed "s/-2.*//"';
  const UNCHANGED = 'old\nold\nkeys\nholdfast\nmember';

  it('recovers with a server that needs 25 minutes for each start', () => {
    const node = member();
    expect(node.run('recover', `Start=${25 * MINUTE}`)).toMatchObject({ status: 0 });
    expect(node.sh(`${STATE}; cat data/member.lost-*/db`)).toBe(
      'new\nnew\nkeys\nholdfast\nmember\nmember.lost\nkeys',
    );
  });

  it('restores with a server that needs 50 minutes to start', () => {
    const node = member(':');
    expect(node.run('restore', `Start=${50 * MINUTE}`)).toMatchObject({ status: 0 });
    expect(node.sh(STATE)).toBe('new\nnew\nbackup\nholdfast\nmember\nrestored');
  });

  const ON_NEW_DATA = '[ -e "$DataDir/recovering/new" -o ! -e "$DataDir/holdfast" ]';
  it.each([
    ['never serves', 'Start=9999', 'ran out of time', 55],
    [
      'exits on the new data',
      `meanwhile() { ! ${ON_NEW_DATA} || { kill $etcd; wait $etcd; Start=9999; }; }`,
      'holdfast.log',
      0,
    ],
    ['may not write its ID', 'put_parameter() { false; }', 'cannot write /kv/cluster', 0],
    [
      'fills the volume',
      'etcdutl() { [ "$3" = --help ] || { echo "write: no space left on device"; false; }; }',
      'VolumeSize',
      0,
    ],
    ['cannot move the new data', 'mv() { [[ $1 != */new/member ]] && command mv "$@"; }', 'holdfast.log', 0],
    [
      'starts after the other members have regained their quorum',
      'speaks() { [ "$1 $2" = "10.0.0.2 old" ] && [ ! -e "$Here/running" ]; }',
      '10.0.0.2 has regained the quorum',
      0,
    ],
  ])('starts again from its old data if etcd %s', (_, stubs, reason, minutes) => {
    const node = member();
    expect(node.run('recover', stubs)).toMatchObject({ status: 1, stderr: expect.stringContaining(reason) });
    expect([node.sh(STATE), node.sh('ls running'), node.minutes()]).toEqual([UNCHANGED, 'running', minutes]);
  });

  it('keeps its data and mark in place if the command is killed, and recovers at the next attempt', () => {
    const node = member();
    const killed = node.run('recover', `meanwhile() { ! ${ON_NEW_DATA} || kill -KILL $etcd $$; }`);
    expect([killed.status, node.sh(STATE)]).toEqual([null, `${UNCHANGED}\nrecovering`]);
    expect([node.notes(), node.run('recover').status]).toEqual(['', 0]);
  });

  describe('after it has published the new ID', () => {
    const killedAfter = (program: string, when: string) =>
      `${program}() { command ${program} "$@" && { [[ $* != ${when} ]] || kill -KILL $$; }; }`;
    const published = (then: string) => `put_parameter() { echo "$2" >"$Here/cluster"; ${then}; }`;
    /** A member on a volume sets the data of another cluster aside when it starts. */
    const RESTART = '[ ! -e data/member ] || mv data/member data/member.old-2; rm -f data/holdfast';
    const CHECK = 'briefly() { shift; "$@"; }; status() { false; }; report_disk() { :; }';

    describe.each([
      ['', ':'],
      [', and the member restarts', RESTART],
    ])('asks for a second recovery, which finishes the first%s', (_, then) => {
      it.each([
        ['the command is killed', published('kill -KILL $$')],
        ['the machine shuts down', published('kill -TERM $$')],
        ['only the old data has moved', killedAfter('mv', '*member.lost*')],
        ['Parameter Store stops answering', published('lookup() { false; }; false')],
      ])('if %s', (_, stubs) => {
        const node = member();
        expect(node.run('recover', stubs).status).not.toBe(0);
        node.sh(`rm -f running; ${then}`);
        expect(node.run('look', CHECK)).toMatchObject({
          status: 67,
          stderr: expect.stringMatching(/data voter\n.*recover from this member$/),
        });
        expect(node.run('recover').status).toBe(0);
        expect(node.sh(STATE)).toMatch(/^new\nnew\nkeys\nholdfast\nmember\nmember.(lost|old)$/);
      });
    });

    it('finishes a restore in the same way', () => {
      const node = member(':');
      node.run('restore', published('kill -KILL $$'));
      expect([node.run('recover').status, node.sh(STATE)]).toEqual([0, 'new\nnew\nbackup\nholdfast\nmember']);
    });

    it('does not finish while the old members have a quorum', () => {
      const node = member();
      node.run('recover', published('kill -KILL $$'));
      expect(node.run('recover', 'status() { echo old; }; reads() { [ $1 = 10.0.0.2 ]; }')).toMatchObject({
        status: 65,
        stderr: expect.stringContaining('10.0.0.2 has the quorum of another cluster'),
      });
    });
  });

  it('opens no client port before it has published the new ID', () => {
    const node = member();
    node.run('recover', 'etcd() { echo "$*" >"$Here/flags"; idle_server "$Here/started-$BASHPID"; }');
    expect(node.sh('cat flags')).toMatch(/--listen-client-urls http:..127.0.0.1:12379$/);
  });

  it.each([
    ['stops a member of the old cluster', 'new', ''],
    ['leaves a member of the recovered cluster', 'old', 'running'],
  ])('has a fence that %s', (_, id, running) => {
    const node = member();
    const { status } = node.run('fence', `Recovered=${id}`);
    expect([status, node.sh('ls running'), node.sh(STATE)]).toEqual([0, running, UNCHANGED]);
  });

  it('switches if the ID was written, although no write was answered', () => {
    const node = member();
    const stubs = `put_parameter() { echo "$2" >"$Here/cluster"; false; }
      lookup() { ((SECONDS == 0 || SECONDS > 600)) && cat "$Here/cluster"; }`;
    expect(node.run('recover', stubs).status).toBe(0);
    expect(node.sh(STATE)).toMatch(/^new\nnew\nkeys/);
  });

  it('refuses a second recovery while the first runs', () => {
    const node = member();
    expect(node.run('recover', node.during('recover')).status).toBe(0);
    expect(node.sh('cat meanwhile')).toContain('still running');
  });

  it.each([
    ['recover', undefined],
    ['restore', ':'],
  ])('tells the health check while it runs %s, and no longer', (name, data) => {
    const node = member(data);
    node.run(name, node.during());
    expect([node.sh('cat meanwhile'), node.notes()]).toEqual([`holdfast: restoring ${55 * MINUTE}`, '']);
  });

  it.each([
    ['its file system has grown', 'echo 2000 >size'],
    ['a day has passed', 'touch -d "25 hours ago" holdfast-restore.full'],
  ])('reports a download that has filled the volume, until %s', (_, end) => {
    const node = member(':');
    const { stderr } = node.run('restore', 'download() { echo 0 >"$Here/free"; return 23; }');
    expect(stderr).toMatch(/ran out of space on \/data: raise the VolumeSize/);
    expect([node.sh('ls data'), node.notes()]).toEqual(['', 'holdfast: disk too-small /data']);
    node.sh(end);
    expect(node.notes()).toBe('');
  });

  it('does not blame the disk for an earlier line of the log', () => {
    const node = member('echo "No space left on device" >holdfast.log');
    expect(node.run('restore', 'download() { false; }').stderr).toContain('lacks access');
    expect(node.notes()).toBe('');
  });
});

describe('ZooKeeper', () => {
  const STUBS = `
    Start=0
    meanwhile() { :; }
    ask() { false; }
    is_member() { :; }; server_pid() { echo $$; }; nodes() { echo 5; }; serves() { false; }
    stop_server() { touch "$Home/stopped"; }
    start_server() { rm "$Home/stopped"; Since=$SECONDS; cat "$Here/cluster" >>"$Here/opened"; }
    ip() { :; }; setpriv() { exec sleep 600; }; unshare() { Since=$SECONDS; run_trial; }
    servers() { [ -n "\${Since:-}" ] && { meanwhile; ((SECONDS - Since >= Start)); } && echo '1 10.0.0.1 participant'; }
    download() { mkdir "$Here/version-2" && touch "$Here/version-2/snapshot.100000000" && tar -czf "$1" -C "$Here" version-2; }`;
  const server = () =>
    aNode(
      'zookeeper',
      `mkdir -p holdfast/zookeeper data/version-2; echo 1 >data/version-2/acceptedEpoch; cd holdfast/zookeeper
      echo "dataDir=$Here/data" >zoo.cfg; echo 1 >myid; echo old >cluster
      echo "dynamicConfigFile=$PWD/zoo.cfg.dynamic" >>zoo.cfg
      for id in 1 2 3; do echo "server.$id=10.0.0.$id:2888:3888:participant;0.0.0.0:2181"; done >zoo.cfg.dynamic`,
      STUBS,
    );
  /** A successor sets the data aside unless these two IDs are equal. */
  const IDS = 'cat cluster holdfast/zookeeper/cluster';

  it.each([
    ['recover', ''],
    ['restore', 'serves() { :; }'],
  ])('runs %s with a server that needs 50 minutes to start, and tells the health check', (name, stubs) => {
    const node = server();
    expect(node.run(name, `${node.during()}; Start=${50 * MINUTE}; ${stubs}`).status).toBe(0);
    expect(node.sh(IDS)).toMatch(/^([0-9a-f]{16})\n\1$/);
    expect(node.sh('cat meanwhile')).toContain('holdfast: restoring');
  });

  it.each([
    ['never serves', 'Start=9999', 55],
    ['exits', 'Start=9999; while_starting() { false; }', 0],
    ['may not write its ID', 'put_parameter() { false; }', 0],
  ])("keeps the group's ID on its volume if the server %s", (_, stubs, minutes) => {
    const node = server();
    expect([node.run('recover', stubs).status, node.sh(IDS), node.minutes()]).toEqual([
      1,
      'old\nold',
      minutes,
    ]);
    expect(node.sh('ls opened holdfast/zookeeper/stopped')).toBe('holdfast/zookeeper/stopped');
  });

  it.each([
    ['recover', ''],
    ['restore', 'serves() { :; }'],
  ])('starts the server for clients only after %s has published the new ID', (name, stubs) => {
    const node = server();
    node.run(name, stubs);
    expect(node.sh('cat opened')).toMatch(/^[0-9a-f]{16}$/);
  });

  it('keeps systemd from starting the server of an unfinished recovery', () => {
    const node = server();
    node.sh('mkdir -p systemd/system');
    node.run('recover', 'put_parameter() { false; }');
    expect(node.sh('cat systemd/system/*/*')).toMatch(/ConditionPathExists=!\S+\/cluster.new$/);
  });

  it("names AWS's error if the new ID is refused", () => {
    const stubs = `put_parameter() { false; }; ssm() { echo '{"__type":"AccessDeniedException"}'; false; }`;
    expect(server().run('recover', stubs).stderr).toContain(
      'cannot write /kv/cluster: AccessDeniedException',
    );
  });

  it.each([
    ['stops a server of another ensemble', 'new', 'stopped'],
    ['leaves a server of the recovered ensemble', 'old', ''],
  ])('has a fence that %s', (_, id, said) => {
    const node = server();
    expect(node.run('fence', `Recovered=${id}; server_pid() { false; }`)).toMatchObject({
      status: 0,
      stdout: said,
    });
    expect(node.sh('ls holdfast/zookeeper | grep stopped; ls data')).toBe(`${said}\nversion-2`.trim());
  });

  it.each([
    ['leader', 65, /^old$/, 'stopped'],
    ['follower', 0, /^([0-9a-f]{16})\n\1$/, ''],
  ])('yields only to another leader if a former peer is a %s after the start', (mode, status, ids, stops) => {
    const node = server();
    const stubs = `Start=600
      mode() { if [ "$1" = 10.0.0.1 ]; then echo leader; elif [ "$1" = 10.0.0.3 ] && [ -n "\${Since:-}" ]; then echo ${mode}; fi; }`;
    expect(node.run('recover', stubs).status).toBe(status);
    expect(node.sh(IDS)).toMatch(ids);
    expect(node.sh('ls holdfast/zookeeper | grep stopped')).toBe(stops);
  });

  it('keeps the former configuration through two recoveries that do not finish', () => {
    const node = server();
    for (const _ of [1, 2]) expect(node.run('recover', 'Start=9999').status).toBe(1);
    const former = 'sed -n s/^dynamicConfigFile=//p holdfast/zookeeper/zoo.cfg.old';
    expect(node.sh(`grep -c participant "$(${former})"`)).toBe('3');
  });

  it.each([
    ['a successor', 'systemctl() { false; }', 'none', /data voter\n.*after an unfinished recovery$/],
    [
      'a successor that still boots',
      'systemctl() { false; }; lack() { echo cannot read; }',
      'down',
      /cannot read$/,
    ],
    ['the instance that ran it', '', 'none', /data voter\n.*after an unfinished recovery$/],
  ])('reports the server of %s after an unfinished recovery', (_, stubs, mode, notes) => {
    const node = server();
    const look = () => node.run('look', `report_disk() { :; }; recent_log() { :; }; ${stubs}`);
    expect(look().stdout).toMatch(/^mode down/);
    node.run('recover', 'put_parameter() { false; }');
    expect(look().stdout).toMatch(new RegExp(`^mode ${mode}`));
    expect(look().stderr).toMatch(notes);
  });

  it.each([
    ['the first former peer', '10.0.0.3'],
    ['the last former peer', '10.0.0.2'],
    ['a server that has joined since', '10.0.0.4'],
  ])('yields to %s in a second recovery', (_, leader) => {
    const node = server();
    node.sh('cd holdfast/zookeeper; sort -r -o zoo.cfg.dynamic zoo.cfg.dynamic');
    node.run('recover', 'Start=9999');
    // ZooKeeper writes no final newline.
    node.sh('printf server.4=10.0.0.4:2888:3888:participant >>"$(echo holdfast/zookeeper/*ffffffff)"');
    const second = node.run('recover', `mode() { [ "$1" != ${leader} ] || echo leader; }`);
    expect([second.status, node.sh('cat cluster')]).toEqual([65, 'old']);
  });

  it('leaves no configuration to start alone with after it has yielded', () => {
    const node = server();
    expect(node.run('recover', 'mode() { echo leader; }').status).toBe(65);
    expect(node.sh('ls holdfast/zookeeper')).toBe('myid\nstopped\nzoo.cfg\nzoo.cfg.old');
    expect(node.run('look', 'report_disk() { :; }').stderr).toContain('data learner');
  });

  it('refuses a second recovery while the first runs', () => {
    const node = server();
    expect(node.run('recover', node.during('recover')).status).toBe(0);
    expect(node.sh('cat meanwhile')).toContain('still running');
  });

  it('finishes with the same ID in a second recovery, if the first was killed after its write', () => {
    const node = server();
    node.run('recover', 'put_parameter() { echo "$2" >"$Here/cluster"; kill -KILL $$; }');
    const id = node.sh('cat cluster');
    expect(node.run('look', 'trap wait EXIT; report_disk() { :; }').stdout).toMatch(/^mode none/);
    expect([node.run('recover', 'mode() { echo leader; }').status, node.sh(IDS)]).toEqual([
      0,
      `${id}\n${id}`,
    ]);
  });

  it.each([
    ['after', 'echo "$2" >"$Here/cluster"', /^([0-9a-f]{16})\n\1$/],
    ['before', ':', /^old\nold$/],
  ])(
    "has the group's ID at the next health check if an earlier release was killed %s its write",
    (_, write, ids) => {
      const node = server();
      node.run('recover', `put_parameter() { ${write}; rm "$Home/stopped"; kill -KILL $$; }`);
      node.run('look', 'trap wait EXIT; report_disk() { :; }; ask() { echo "Mode: leader"; }');
      expect(node.sh(IDS)).toMatch(ids);
    },
  );

  it('reports a restore that runs out of space', () => {
    const node = server();
    const stubs = 'serves() { :; }; download() { echo "tar: No space left on device"; false; }';
    expect(node.run('restore', stubs).stderr).toContain('VolumeSize');
    expect(node.notes()).toBe('holdfast: disk too-small /data');
  });
});

describe('Galera', () => {
  const STUBS = `
    Start=0
    meanwhile() { :; }
    is_primary() { false; }; stop() { :; }; start() { Since=$SECONDS; }; pgrep() { echo $$; }; status() { echo old; }
    is_synced() { [ -n "\${Since:-}" ] && { meanwhile; ((SECONDS - Since >= Start)); }; }
    sql() { false; }`;
  const RECORDS =
    'stop() { echo stop >>"$Here/calls"; }; start() { Since=$SECONDS; echo start >>"$Here/calls"; }';
  const member = () => aNode('mysql', 'mkdir mysql holdfast', STUBS);

  it('recovers with a server that needs 50 minutes to start, and tells the health check', () => {
    const node = member();
    expect(node.run('recover', `${node.during()}; Start=${50 * MINUTE}`).status).toBe(0);
    expect(node.sh('cat meanwhile')).toContain('holdfast: restoring');
  });

  it("lifts the unit's own limit on a start, only during the recovery", () => {
    const node = member();
    node.sh('mkdir -p systemd/system');
    node.run('recover', 'start() { Since=$SECONDS; cat "$Here"/systemd/system/*/* >"$Here/limit"; }');
    expect(node.sh('cat limit; ls systemd/system/*')).toBe('[Service]\nTimeoutStartSec=3280');
  });

  it.each([
    ['never serves', 'Start=9999', 55],
    ['has exited', 'Start=9999; pgrep() { :; }', 0],
  ])('ends a recovery whose server %s', (_, stubs, minutes) => {
    const node = member();
    const { status } = node.run('recover', `${stubs}; ${RECORDS}`);
    expect([status, node.minutes(), node.sh('cat calls')]).toEqual([1, minutes, 'stop\nstart\nstop']);
  });

  it('names the refused write, and starts no server', () => {
    const node = member();
    expect(node.run('recover', `put_parameter() { false; }; ${RECORDS}`)).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/cannot write \/kv\/cluster: .*$/),
    });
    expect(node.sh('cat calls')).toBe('');
  });

  it.each([
    ['stops a member of the old cluster', 'new', 'stop'],
    ['leaves a member that has copied the recovered cluster', 'old', ''],
  ])('has a fence that %s', (_, id, calls) => {
    const node = member();
    node.sh('echo old >holdfast/galera.cluster');
    const { status } = node.run('fence', `Recovered=${id}; is_down() { :; }; ${RECORDS}`);
    expect([status, node.sh('cat calls')]).toEqual([0, calls]);
  });

  it('refuses a second recovery while the first runs', () => {
    const node = member();
    expect(node.run('recover', node.during('recover')).status).toBe(0);
    expect(node.sh('cat meanwhile')).toContain('still running');
  });

  const RESTORES = `
    is_synced() { :; }; tables() { echo 0; }; sql() { echo 0; }; mariadb-dump() { :; }
    download() { tar -czf "$1" -T /dev/null; }
    mariadbd() { idle_server "$Here/started"; }
    flock() { [ $1 != 9 ] || until [ -e "$Here/started" ]; do command sleep 0.01; done; }
    mariadb() { [[ $* != *schemata* ]] || echo t; ((SECONDS >= Start)); }`;

  it('restores from a temporary server that needs 50 minutes to start', () => {
    expect(member().run('restore', `${RESTORES}; Start=${50 * MINUTE}`)).toMatchObject({ status: 0 });
  });

  it('reports a load that runs out of space', () => {
    const node = member();
    const load = `mariadb() { [[ $* != *schemata* ]] || echo t; [[ $* != *--binary-mode* ]] || { echo "ERROR 1114: The table 'a' is full" >&2; false; }; }`;
    expect(node.run('restore', `${RESTORES}; ${load}`).stderr).toMatch(/drop the databases.*VolumeSize/);
    expect(node.notes()).toBe('holdfast: disk too-small /data');
  });
});

describe('a swarm', () => {
  /** The folder `managers` has the announcements. The engine leads once the file `forced` exists. */
  const STUBS = `
    metadata() { echo i-1; }; own_swarm() { echo old; }; nodes() { :; }; restore_tokens() { :; }; repair_overlay() { :; }
    engine() { [ "$1" = info ] && echo "$Here" || [ -e "$Here/forced" ]; }
    curl() { ls "$Here/managers" >"$Here/forced"; }
    halt_engine() { touch "$Here/halted"; }
    parameters_under() { ls "$Here/managers" | sed 's#.*#/kv/managers/& 10.0.0.9#'; }
    lookup() { cat "$Here/\${1#/kv/}" 2>/dev/null || return 3; }
    put_parameter() { echo "$2" >"$Here/\${1#/kv/}"; }
    delete_parameter() { rm "$Here/\${1#/kv/}"; }`;
  const manager = () =>
    aNode('swarm', 'mkdir managers holdfast; touch managers/i-{1,2,3} holdfast/swarm', STUBS);
  const ALL = 'i-1\ni-2\ni-3';

  it('withdraws the other managers before the survivor leads', () => {
    const node = manager();
    expect([node.run('recover').status, node.sh('cat forced')]).toEqual([0, 'i-1']);
  });

  it.each([
    ['a withdrawal is refused', 'delete_parameter() { [[ $1 == *i-2 ]] && rm "$Here/managers/i-2"; }', ''],
    ['the engine refuses', 'curl() { return 22; }', ''],
    ['the engine does not answer', 'curl() { return 28; }', 'halted'],
  ])('has no leader, and announces the others again, if %s', (_, stubs, halted) => {
    const node = manager();
    const { status } = node.run('recover', stubs);
    expect([status, node.sh('ls managers'), node.sh('ls forced halted')]).toEqual([1, ALL, halted]);
  });

  it.each([
    ['stops a manager that is no longer announced', 'rm managers/i-1', 'halted'],
    ['leaves an announced manager', ':', ''],
    ['leaves a node that is still joining', 'rm managers/i-1 holdfast/swarm', ''],
  ])('has a fence that %s', (_, change, halted) => {
    const node = manager();
    node.sh(change);
    expect([node.run('fence').status, node.sh('ls halted')]).toEqual([0, halted]);
  });
});
