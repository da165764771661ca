import { afterAll, beforeAll, expect, it } from 'vitest';
import { fetchCertificate } from './clients.js';
import { ADDRESSES, type ClusterInUse, clusterInUse, ID } from './cluster-in-use.js';
import { holdfastOn } from './page-on-nodes.js';
import type { Software } from './software.js';

const [SURVIVOR, ...OTHERS] = ADDRESSES;

/** While /run/deny exists, Parameter Store refuses this node's writes of the cluster's ID. */
const REFUSING_CURL = `touch /run/deny; install /dev/stdin /usr/local/bin/curl <<'END'
#!/bin/bash
[[ $* == *AmazonSSM.PutParameter* && -e /run/deny ]] || exec /usr/bin/curl "$@"
config=$(cat)
[[ $config == *'/cluster\\"'* ]] || exec /usr/bin/curl "$@" <<<"$config"
printf '{"__type":"AccessDeniedException"}\\n400'
END`;

interface Server {
  readonly unit: string;
  /** Succeeds on a member that still has its data in place. */
  readonly hasData: string;
}

/** The recoveries of a cluster of three whose missing members return, while a client writes to each member. */
export const recoveriesLeaveOneCluster = (software: Software, { unit, hasData }: Server): void => {
  let cluster: ClusterInUse;
  let round = 0;

  const holdfast = async (line: string) => {
    const { exitCode, out, err } = await holdfastOn(cluster.world, line.split(' '));
    return { exitCode, text: `${out} ${err}`.replace(/\s+/g, ' ') };
  };
  /** Repeats the command until the control plane no longer refuses it. */
  const recover = async () => {
    let result = { exitCode: -1, text: '' };
    const hasRun = async () => {
      result = await holdfast(`flavor recover ${ID} --survivor ${cluster.idAt(SURVIVOR)} --confirm ${ID}`);
      return result.exitCode === 0 || result.text.includes('it failed on');
    };
    await cluster.world.until('the recovery has run', hasRun, 400);
    return result;
  };

  /** Each member gets a writer of its own, so that both sides of a split would acknowledge writes. */
  const startWriters = async () => {
    await cluster.outside('rm -f /srv/stop');
    for (const address of ADDRESSES)
      await cluster.outside(`(flock -s 9; n=${++round}000000; until [ -e /srv/stop ]; do ${software.write([address], 'encrypted')}
        sleep 3; done) 9>/srv/writing </dev/null >>/srv/acknowledged-${address} 2>/dev/null &`);
  };
  const stopWriters = () => cluster.outside('touch /srv/stop; flock /srv/writing true', 180_000);
  const acknowledgedBy = (...addresses: readonly string[]) =>
    cluster.lines(`cat ${addresses.map((it) => `/srv/acknowledged-${it}`).join(' ')}`);
  const untilWritten = async (address: string) => {
    const { length } = await acknowledgedBy(address);
    const hasMore = async () => (await acknowledgedBy(address)).length > length + 2;
    await cluster.world.until(`writes on ${address}`, hasMore, 240);
  };
  const lostOf = async (numbers: readonly string[], address: string) => {
    let stored = new Set<string>();
    const hasRead = async () => {
      stored = new Set(await cluster.lines(software.keys([address], 'encrypted')));
      return stored.size > 0;
    };
    await cluster.world.until(`a read on ${address}`, hasRead, 120);
    return numbers.filter((it) => !stored.has(it));
  };
  /** Keeps the other members from the survivor, so that they find each other first. */
  const route = (verb: 'add' | 'del') =>
    cluster.on(cluster.idAt(SURVIVOR), OTHERS.map((it) => `ip route ${verb} blackhole ${it}`).join('; '));

  /** The two serve without the survivor first. Otherwise Galera would wait for all three members after their return. */
  const cutOffMajority = async () => {
    await untilWritten(OTHERS[0]);
    await untilWritten(OTHERS[0]);
    await Promise.all(OTHERS.map(cluster.idAt).map(cluster.world.cutOff));
  };

  beforeAll(async () => {
    cluster = await clusterInUse(software, `recoveries of ${software.flavor}`, { sweepMs: 20_000 });
    const Repair = { Grace: '5m', UnhealthyTimeout: '2m' };
    await cluster.declare('formed', { disks: true, properties: { Repair } });
    await fetchCertificate(cluster.world, cluster.client, ID);
    await cluster.setUp(cluster.idAt(SURVIVOR));
  });
  afterAll(() => cluster?.stop());

  it('accept no write if the new ID is refused, so the old cluster returns with every write', async () => {
    const { world, idAt, on } = cluster;
    const [survivor, others] = [idAt(SURVIVOR), OTHERS.map(idAt)];
    await startWriters();
    await untilWritten(SURVIVOR);
    await on(survivor, REFUSING_CURL);
    await route('add');
    await cutOffMajority();
    const isLost = async () => (await world.api('Flavor.Healthy', { ID })).Cluster?.Quorum === 'lost';
    await world.until('a lost quorum', isLost, 180);
    const before = await acknowledgedBy(SURVIVOR);

    expect(await recover()).toEqual({
      exitCode: 1,
      text: expect.stringMatching(/cannot write \S+\/cluster: AccessDeniedException/),
    });
    const isShown = async () => (await holdfast('status')).text.includes('recovery failed');
    await world.until('status shows the failure', isShown, 60);
    await on(survivor, `rm /run/deny; systemctl start --no-block ${unit}`);

    await Promise.all(others.map(world.reconnect));
    await untilWritten(OTHERS[0]);
    expect(await acknowledgedBy(SURVIVOR)).toEqual(before);
    await route('del');
    await stopWriters();
    await world.settle(ID, 600);

    const all = await acknowledgedBy(...ADDRESSES);
    for (const address of ADDRESSES) expect(await lostOf(all, address)).toEqual([]);
    expect(OTHERS.map(idAt)).toEqual(others);
    expect((await holdfast('status')).text).not.toContain('recovery failed');
    cluster.seen.push(`a failed recovery: 0 of ${all.length} acknowledged writes lost`);
  });

  it('stop the members that were left out when they return, and keep their data', async () => {
    const { world, idAt, on } = cluster;
    const [survivor, others] = [idAt(SURVIVOR), OTHERS.map(idAt)];
    const earlier = await acknowledgedBy(...OTHERS);
    await world.api('Group.Freeze', { ID, Reason: 'no repair may end the split' });
    await route('add');
    await startWriters();
    await cutOffMajority();
    expect((await recover()).exitCode).toBe(0);
    await untilWritten(SURVIVOR);

    const beforeReturn = await acknowledgedBy(...OTHERS);
    await Promise.all(others.map(world.reconnect));
    const stopped = async () =>
      (await world.events(ID)).flatMap((it) => (it.event === 'cluster.member-stopped' ? [it.instance] : []));
    const seconds = await world.until('both are stopped', async () => (await stopped()).length === 2, 180);
    expect((await stopped()).sort()).toEqual(others.toSorted());
    for (const id of others) await on(id, `! systemctl is-active ${unit} && ${hasData}`);
    const beforeStop = await acknowledgedBy(...OTHERS);

    const [rebooted = ''] = others;
    await world.reboot(rebooted);
    await world.booted(rebooted);
    await untilWritten(SURVIVOR);
    await stopWriters();
    await route('del');
    await world.api('Group.Thaw', { ID });
    await world.settle(ID, 900);

    expect(idAt(SURVIVOR)).toBe(survivor);
    // Only the writes that the old members accepted without the survivor, and before their stop, may be lost.
    const doomed = beforeStop.filter((it) => !earlier.includes(it));
    const kept = (await acknowledgedBy(...ADDRESSES)).filter((it) => !doomed.includes(it));
    for (const address of ADDRESSES) expect(await lostOf(kept, address)).toEqual([]);
    cluster.seen.push(
      `a recovery: 0 of ${kept.length} writes lost; the old members accepted ${beforeStop.length - beforeReturn.length} in the ${seconds.toFixed(0)} s until their stop`,
    );
  });
};
