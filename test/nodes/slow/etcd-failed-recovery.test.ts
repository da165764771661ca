import { afterAll, beforeAll, expect, it } from 'vitest';
import { groupId } from '../../../lib/core/base/ids.js';
import { fetchCertificate } from '../support/clients.js';
import { ADDRESSES, type ClusterInUse, clusterInUse, ID } from '../support/cluster-in-use.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { holdfastOn } from '../support/page-on-nodes.js';
import { ETCD } from '../support/software.js';

/** A recovery begins with a copy of the member's data. This copy waits for the file /run/go. */
const SLOW_COPY = `install /dev/stdin /usr/local/bin/cp <<'END'
#!/bin/bash
[[ $* != *recovering* ]] || until [ -e /run/go ]; do sleep 0.5; done
exec /usr/bin/cp "$@"
END`;
const NO_SPACE = `it ran out of space on ${ETCD.mount}`;

describeOnNodes(
  'recoveries of three etcd members that cannot reach each other',
  () => {
    let cluster: ClusterInUse;
    let [first, second, third] = ['', '', ''];

    const holdfast = async (line: string) => {
      const { exitCode, out, err } = await holdfastOn(cluster.world, line.split(' '));
      return { exitCode, text: `${out} ${err}`.replace(/\s+/g, ' ') };
    };
    const recover = (survivor: string, flags = '') =>
      holdfast(`flavor recover ${ID} --survivor ${survivor} --confirm ${ID}${flags}`);
    const exitsWith = (exitCode: number, text: string) => ({ exitCode, text: expect.stringContaining(text) });
    const outcomes = async () =>
      (await cluster.world.events(ID)).filter(({ event }) => event.startsWith('cluster.recover'));
    const untilStatusSays = (text: string) =>
      cluster.world.until(
        `status says ${text}`,
        async () => (await holdfast('status')).text.includes(text),
        120,
      );

    beforeAll(async () => {
      cluster = await clusterInUse(ETCD, 'failed recoveries', { sweepMs: 20_000 });
      await cluster.declare('formed', { disks: true });
      await fetchCertificate(cluster.world, cluster.client, ID);
      await cluster.underWrites('encrypted', async () => {});
      [first = '', second = '', third = ''] = ADDRESSES.map(cluster.idAt);
      for (const address of ADDRESSES)
        for (const other of ADDRESSES.filter((it) => it !== address))
          await cluster.on(cluster.idAt(address), `ip route add blackhole ${other}`);
      for (const id of [first, second]) await cluster.on(id, SLOW_COPY);
      await untilStatusSays('flavor recover');
    });
    afterAll(() => cluster?.stop());

    it("run on one survivor at a time, and fail with the node's reason", async () => {
      const { world, on } = cluster;
      const recovery = recover(first);
      const hasOutlastedCall = async () =>
        (await world.store.read(groupId(ID)))?.refounding?.open?.command !== undefined;
      await world.until('the recovery has outlasted its call', hasOutlastedCall, 60);

      expect(await recover(second)).toEqual(exitsWith(1, `still running on ${first}`));
      await on(second, `[ ! -e ${ETCD.mount}/recovering ]`);

      await on(first, `fallocate -l 2G ${ETCD.mount}/filler; touch /run/go`);
      expect(await recovery).toEqual(exitsWith(1, NO_SPACE));
      expect(await outcomes()).toMatchObject([
        { event: 'cluster.recovery-failed', instance: first, reason: expect.stringContaining(NO_SPACE) },
      ]);
      await on(first, `rm ${ETCD.mount}/filler`);
    });

    it("succeed on another survivor once a survivor's failed host is stopped", async () => {
      const { world } = cluster;
      await untilStatusSays('flavor recover');
      expect(await recover(second, ' --timeout 1s')).toEqual(exitsWith(4, `continues on ${second}`));
      await world.kill(second);
      expect(await recover(third)).toEqual(exitsWith(1, 'stop that instance if it is dead'));

      await untilStatusSays(`stop ${second} if its host has failed`);
      world.cloud.ec2.others.stop(second);
      await world.until('the second failure', async () => (await outcomes()).length === 2, 60);
      expect(await recover(third)).toEqual(exitsWith(0, `Recovered ${ID}`));
      expect((await outcomes()).slice(1)).toMatchObject([
        { event: 'cluster.recovery-failed', instance: second },
        { event: 'cluster.recovered', instance: third },
      ]);
      await cluster.expectNothingLost('encrypted', [ADDRESSES[2]]);
    });
  },
  ETCD.programs,
);
