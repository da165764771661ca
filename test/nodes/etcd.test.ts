import { PutParameterCommand } from '@aws-sdk/client-ssm';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { pets } from '../support/scenario/scenario-specs.js';
import { restsBetweenSweeps } from './support/at-rest.js';
import { etcdctlAt, fetchCertificate, launchClient } from './support/clients.js';
import { describeOnNodes } from './support/describe-on-nodes.js';
import { nodeProfile } from './support/node-profile.js';
import { type RealWorld, STACK, startRealWorld } from './support/real-world.js';

const ADDRESSES = ['10.0.1.20', '10.0.1.21', '10.0.1.22'] as const;
const ETCDCTL = etcdctlAt(ADDRESSES);

const group = (InstanceType: string) =>
  pets('kv', ADDRESSES, {
    plugin: 'etcd',
    run: { InstanceType, ...nodeProfile('kv', 'member') },
    properties: { Repair: { Grace: '45s' }, Updating: { HealthTimeout: '2m' } },
  });

/** Writes one key after the other, and keeps which were acknowledged and when: `<number> <milliseconds>`. */
const WRITER = `
n=0
while [ ! -e /srv/stop ]; do
  n=$((n + 1))
  ${ETCDCTL} --dial-timeout=1s --command-timeout=2s put "key$n" "value$n" >/dev/null 2>&1 && echo "$n $(date +%s%3N)" >>/srv/acknowledged
  sleep 0.1
done
touch /srv/stopped`;

describeOnNodes('etcd', () => {
  let world: RealWorld;
  let client: string;
  const seen: string[] = [];
  const note = (what: string, seconds: number) => void seen.push(`${what}: ${seconds.toFixed(1)} s`);

  const outside = async (script: string) => (await world.exec(client, script, 30_000)).stdout.trim();
  const ask = (words: string) => outside(`${ETCDCTL} ${words}`);
  const idAt = (address: string) =>
    world.members('kv').find(({ privateIp }) => privateIp === address)?.id ?? '';
  const leaderId = async (): Promise<string> => {
    const { Instances } = await world.view('kv');
    const leader = Instances.find(({ Reason }) => Reason?.startsWith('leader,'));
    return leader?.ID ?? '';
  };
  /** Asks the members until one says that it leads: the record can be from before an election. */
  const currentLeader = async (): Promise<string> => {
    let leader = '';
    const isKnown = async () => {
      const { Instances } = await world.api('Flavor.Healthy', { ID: 'kv' });
      leader = Instances.find(({ Reason }) => Reason?.startsWith('leader,'))?.ID ?? '';
      return leader !== '';
    };
    await world.until('a leader', isKnown, 30);
    return leader;
  };
  const told = async (name: string) => (await world.events('kv')).filter(({ event }) => event === name);
  const listed = async () => (await ask('member list')).split('\n').filter(Boolean);
  const expectOneCluster = async () => {
    const lines = await listed();
    expect(lines).toHaveLength(3);
    for (const { id, privateIp } of world.members('kv'))
      expect(lines.find((line) => line.includes(`, ${id}, https://${privateIp}:2380,`))).toMatch(/, false$/);
  };

  beforeAll(async () => {
    world = await startRealWorld();
    client = await launchClient(world, 'kv');
  });
  afterAll(async () => {
    process.stderr.write(`etcd on real nodes\n  ${seen.join('\n  ')}\n`);
    await world?.stop();
  });

  it('forms one cluster of three voters', async () => {
    await world.commit(group('t3.small'));
    note('three members formed', await world.settle('kv', 200));
    await fetchCertificate(world, client, 'kv');
    await expectOneCluster();
  });

  it('is woken by no sweep while it is sound', () => restsBetweenSweeps(world, 'kv'));

  it('refuses a caller without a certificate, and a client on the peer port', async () => {
    const at = ADDRESSES[0];
    const tried = await outside(`
      etcdctl --endpoints=http://${at}:2379 --command-timeout=2s get x >/dev/null 2>&1; echo $?
      etcdctl --endpoints=https://${at}:2379 --cacert /srv/ca.crt --command-timeout=2s get x >/dev/null 2>&1; echo $?
      for port in 2379 2380; do
        curl -s -m 5 -o /dev/null --cacert /srv/ca.crt --cert /srv/client.crt --key /srv/client.key https://${at}:$port/version; echo $?
      done`);
    expect(tried.split('\n').map((code) => (code === '0' ? 'let in' : 'refused'))).toEqual([
      'refused',
      'refused',
      'let in',
      'refused',
    ]);
  });

  it('renews a certificate without a restart', async () => {
    const { id = '', privateIp } = world.members('kv')[0] ?? {};
    const serial = () =>
      outside(
        `openssl s_client -connect ${privateIp}:2379 -CAfile /srv/ca.crt -cert /srv/client.crt -key /srv/client.key </dev/null 2>/dev/null | openssl x509 -noout -serial`,
      );
    const process = async () => (await world.exec(id, 'pgrep -x etcd')).stdout;
    const before = [await serial(), await process()];
    // As if it had run out.
    await world.exec(id, ': >/var/lib/holdfast/tls/own.crt; /usr/local/lib/holdfast/etcd privately certify');
    expect(await process()).toBe(before[1]);
    expect(await serial()).toMatch(/^serial=[0-9A-F]{8}/);
    expect(await serial()).not.toBe(before[0]);
    await expectOneCluster();
  });

  it("uses a user's CA, and reports that it expires soon", async () => {
    await outside(
      'openssl req -x509 -newkey rsa:2048 -nodes -days 10 -subj "/CN=our own" -keyout /srv/own.key -out /srv/own.crt',
    );
    for (const [name, file] of [
      ['ca.key', 'own.key'],
      ['ca.crt', 'own.crt'],
    ])
      await world.cloud.clients('user').ssm.send(
        new PutParameterCommand({
          Name: `/holdfast/${STACK}/ending/ids/${name}`,
          Value: await outside(`cat /srv/${file}`),
          Type: 'SecureString',
        }),
      );
    await world.commit(
      pets('ending', ['10.0.1.30'], { plugin: 'etcd', run: nodeProfile('ending', 'member') }),
    );
    await world.settle('ending', 100);
    const isTold = async () =>
      (await world.view('ending')).Reasons.some((reason) => reason.includes(' ends '));
    await world.until('it is told', isTold, 60);
    await world.api('Group.Destroy', { ID: 'ending' });
  });

  it('replaces a dead leader at the same address, and leaves no stale member', async () => {
    await ask('put before death');
    const leader = await currentLeader();
    const address = world.members('kv').find(({ id }) => id === leader)?.privateIp ?? '';
    await world.kill(leader);
    const from = world.now();
    const since = () => (world.now() - from) / 1000;
    await world.until('it is seen', async () => (await leaderId()) !== leader, 60);
    note('dead leader seen', since());
    await world.until('another machine', () => !['', leader].includes(idAt(address)), 150);
    note('dead leader: replacement launched', since());
    await world.settle('kv', 200);
    note('dead leader replaced, three voters again', since());
    await expectOneCluster();
    expect(await ask('get before --print-value-only')).toBe('death');
  });

  it('rolls all members, and loses no write that it has acknowledged', async () => {
    const before = world.members('kv').map(({ id }) => id);
    await outside(`(${WRITER}) </dev/null >/dev/null 2>&1 &`);
    await world.until('writes', async () => (await outside('cat /srv/acknowledged')) !== '', 20);
    await world.commit(group('t3.medium'));
    note('whole roll under writes', await world.settle('kv', 280));
    expect(world.members('kv').filter(({ id }) => before.includes(id))).toEqual([]);
    await expectOneCluster();
    await outside('sleep 1; touch /srv/stop');
    await world.until('the last write', async () => (await outside('ls /srv')).includes('stopped'), 20);
    const acknowledged = (await outside('cat /srv/acknowledged'))
      .split('\n')
      .map((line) => line.split(' ').map(Number));
    const stored = new Set((await ask('get key --prefix --keys-only')).split('\n'));
    const lost = acknowledged.filter(([n]) => !stored.has(`key${n}`));
    expect(lost).toEqual([]);
    const times = acknowledged.map(([, time = 0]) => time);
    const pauses = times.slice(1).map((time, index) => time - (times[index] ?? time));
    note(`longest pause of ${acknowledged.length} writes`, Math.max(...pauses) / 1000);
  });

  it('detects a lost quorum, terminates no member, and recovers from one survivor', async () => {
    await ask('put last words');
    const leader = await currentLeader();
    const [first, second, survivor] = [
      ...world.members('kv').filter(({ id }) => id !== leader),
      ...world.members('kv').filter(({ id }) => id === leader),
    ].map(({ id }) => id);
    if (first === undefined || second === undefined || survivor === undefined) throw new Error('no members');
    const from = world.now();
    await Promise.all([world.kill(first), world.kill(second)]);
    await world.until('it is told', async () => (await told('cluster.quorum-lost')).length > 0, 100);
    note('lost quorum seen', (world.now() - from) / 1000);
    await world.api('Group.ReplaceInstances', { ID: 'kv', Instances: [survivor], Confirm: true });
    await world.sweep();
    await world.sweep();
    const ending = (await world.events('kv')).filter(
      ({ event, instance }) => instance === survivor && /draining|destroyed/.test(event),
    );
    expect(ending).toEqual([]);
    const recovering = world.now();
    await world.recover('kv', survivor);
    note('recovered, one voter', (world.now() - recovering) / 1000);
    expect(await outside(`${ETCDCTL} get last --print-value-only`)).toBe('words');
    await world.settle('kv', 280);
    note('recovered, three voters', (world.now() - recovering) / 1000);
    await expectOneCluster();
    expect(await ask('get last --print-value-only')).toBe('words');
  });

  it('ran without unexpected errors or denied calls', () => {
    expect([world.problems, world.denials]).toEqual([[], []]);
  });
}, ['etcd', 'etcdctl']);
