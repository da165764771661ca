import { describe, expect, it } from 'vitest';
import { flavorScript, runFunctions } from './run-functions.js';

const etcd = (...names: readonly string[]) => names.map((name) => flavorScript(`etcd/${name}.sh`)).join('\n');

describe('the shell function reads', () => {
  // The output of etcdctl 3.4.23 and 3.5.16.
  it.each([
    ['is healthy: successfully committed proposal: took = 5.8ms', true],
    ['is unhealthy: failed to commit proposal: Active Alarm(s): NOSPACE ', true],
    ['is unhealthy: failed to commit proposal: context deadline exceeded', false],
    ['is unhealthy: failed to commit proposal: etcdserver: user name is empty', false],
  ])('given "%s" returns %s', (line, expected) => {
    const ctl = `ctl() { echo '127.0.0.1:2379 ${line}' >&2; ${line.startsWith('is healthy')}; }`;
    expect(runFunctions(etcd('etcdctl'), ctl, 'reads 127.0.0.1').status === 0).toBe(expected);
  });
});

describe('the shell function status', () => {
  const ctl = `ctl() { printf '%s\\n' '"ClusterID" : 10' '"MemberID" : 11' '"Leader" : 12' '"IsLearner" : false' \\
    '"Errors" : [memberID:11 alarm:NOSPACE  memberID:12 alarm:NOSPACE ]'; }`;

  it('names each alarm once, and only when asked', () => {
    const { stdout } = runFunctions(etcd('etcdctl'), ctl, 'status a; status a with-alarms');
    expect(stdout).toBe('a b c false\na b c false NOSPACE');
  });
});

describe('a new cluster from a snapshot', () => {
  const NOW = 1_800_000_000;
  /** Prints the revision that the new cluster starts with. */
  const renew = ({ help = '--bump-revision', revision = 22, now = NOW } = {}) =>
    runFunctions(
      etcd('snapshot-tool', 'renew'),
      `own_url() { :; }
      in_time() { "$@"; }
      date() { echo ${now}; }
      etcdutl() {
        case $* in
          *--help) echo '${help}' ;;
          *status*) echo '"Revision" : ${revision}' ;;
          *'--bump-revision '*' --mark-compacted '*) echo $((${revision} + $5)) ;;
          *) echo ${revision} ;;
        esac
      }
      needs_tool; renew folder && warn_of_revision`,
    );

  it('starts above every revision of the old cluster', () => {
    const { stdout, stderr } = renew();
    expect([Number(stdout) > 1e9, Number(stdout) < 1e14, stderr]).toEqual([true, true, '']);
  });

  it('starts higher again when an older backup is restored a minute later', () => {
    const first = Number(renew({ revision: 5_000_000 }).stdout);
    expect(Number(renew({ now: NOW + 60 }).stdout)).toBeGreaterThan(first + 60 * 50_000);
  });

  it('raises a revision that is ahead of the clock', () => {
    expect(renew({ revision: 9e14 }).stdout).toBe('900001000000000');
  });

  it('tells the operator to restart clients where the tool cannot raise the revision', () => {
    const { stdout, stderr } = renew({ help: '' });
    expect([stdout, stderr]).toEqual([
      '22',
      expect.stringMatching(/^holdfast: warning: restart all clients/),
    ]);
  });

  it.each([
    ['restore save status', 0],
    ['save', 65],
  ])('without etcdutl, and with an etcdctl that offers "%s", exits with %i', (help, code) => {
    const tools = `PATH=/none; etcdctl() { echo ${help}; }; refuse() { exit 65; }`;
    expect(runFunctions(etcd('snapshot-tool', 'renew'), tools, 'needs_tool').status).toBe(code);
  });

  it('keeps the data that it replaces', () => {
    const { stdout } = runFunctions(
      etcd('return', 'renew'),
      'DataDir=$PWD; mkdir -p member new/new/member; echo old >member/db; echo new | tee new/new/holdfast >new/new/member/db',
      'replace new && cat member/db member.lost-*/db',
    );
    expect(stdout).toBe('new\nold');
  });
});

it('a member without a log moves its database aside before it joins, also on the root disk', () => {
  const { stdout } = runFunctions(
    flavorScript('node/kept.sh'),
    etcd('return'),
    "DataDir=$PWD Kept=''; encryption() { false; }; mkdir -p member/snap; echo keys >member/snap/db",
    'clear_data && [ ! -e member ] && cat member.old-*/snap/db',
  );
  expect(stdout).toBe('keys');
});

it('a restore on a node that is still booting says so, and to try again', () => {
  expect(runFunctions(flavorScript('node/refound.sh'), 'Settings=missing', etcd('restore'))).toMatchObject({
    status: 65,
    stderr: expect.stringMatching(/has not finished booting .*try again/),
  });
});

describe('a member with data while Parameter Store hangs', () => {
  /** `peer` is the cluster at the other addresses. The stand-in for `timeout` ends at once, and an unlimited call prints `waited`. */
  const comesBack = ({ instance = 'i-1', mark = 'aa', peer = '', hasQuorum = true, isSilent = false }) =>
    runFunctions(
      flavorScript('node/lookup.sh'),
      etcd('etcdctl', 'return', 'member'),
      `DataDir=$PWD Kept=$PWD Path=/kv Instance=i-1 Members='10.0.0.1 10.0.0.2'; exec 3>&1
      echo ${instance} >holdfast-of; printf '${mark}' >holdfast
      timeout() { echo "at most $1 s" >&3; return 124; }
      ssm() { echo "waited for $1" >&3; false; }
      stage() { echo "$*"; }
      begin() { echo begins; }
      announce() { echo founds; }
      status() { [ -n '${peer}' ] && echo '${peer} b 0 false'; }
      reads() { ${hasQuorum}; }
      curl() { [[ $* == *10.0.0.2* ]] && ${isSilent} && return 28; return 7; }
      come_back && echo starts`,
    ).stdout.split('\n');

  it.each([
    ['no other member runs etcd', {}],
    ['a host is silent, and its own cluster has a quorum', { peer: 'aa', isSilent: true }],
    ['its own cluster answers', { peer: 'aa' }],
    ['a member that a recovery has left out still runs', { peer: 'bb', hasQuorum: false }],
  ])('restarts after five seconds when %s', (_, peers) => {
    expect(comesBack(peers)).toEqual(['at most 5 s', 'starts']);
  });

  it("does not start beside another cluster's quorum, and keeps its data", () => {
    expect(comesBack({ peer: 'bb' })).toEqual([
      'at most 5 s',
      expect.stringContaining('is in another cluster'),
    ]);
  });

  it.each([
    ['no other member runs etcd', {}],
    ['its own cluster has no quorum', { peer: 'aa', hasQuorum: false }],
  ])('waits for the answer if a silent host may have been recovered, and %s', (_, peers) => {
    expect(comesBack({ ...peers, isSilent: true })).toEqual([
      'at most 5 s',
      'waited for GetParameter',
      'starts',
    ]);
  });

  it('waits for the answer on a new instance', () => {
    expect(comesBack({ instance: 'i-0' })).toEqual([
      'waited for GetParameter',
      'waited for GetParameter',
      'starts',
    ]);
  });

  it('founds no cluster from data without a mark', () => {
    expect(comesBack({ mark: '' })).toEqual(['waited for GetParameter']);
  });
});
