import { afterEach, beforeEach, expect, it } from 'vitest';
import { fetchCertificate } from '../support/clients.js';
import { ADDRESSES, type ClusterInUse, clusterInUse, ID } from '../support/cluster-in-use.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { holdfastOn } from '../support/page-on-nodes.js';
import { ZOOKEEPER } from '../support/software.js';
import { softwareImageWith } from '../support/test-image.js';

const [FIRST, ...OTHERS] = ADDRESSES;
const MEMBER = '/data/zookeeper/member';

/** A recovery runs `chown` last before it starts its server. This one never returns once the file /run/hang exists. */
const HANGS_IN_RECOVERY = {
  name: 'hangs-in-recovery',
  script: `install /dev/stdin /usr/local/bin/chown <<'END'
#!/bin/bash
/usr/bin/chown "$@" || exit
[ ! -e /run/hang ] || { sync -f ${MEMBER}; touch /run/hanging; exec sleep infinity; }
END`,
};

describeOnNodes("a ZooKeeper survivor whose host fails before its recovery has published the ensemble's ID", () => {
  let cluster: ClusterInUse;
  let peers: readonly string[];
  let successor: string;

  beforeEach(async () => {
    cluster = await clusterInUse(ZOOKEEPER, 'an interrupted recovery', {
      image: softwareImageWith(HANGS_IN_RECOVERY),
      sweepMs: 20_000,
    });
    const { world, idAt, on } = cluster;
    await cluster.declare('formed', { disks: true, properties: { Repair: { Grace: '2m' } } });
    await fetchCertificate(world, cluster.client, ID);
    const survivor = idAt(FIRST);
    await cluster.setUp(survivor);
    await cluster.underWrites('encrypted', async () => {});

    peers = OTHERS.map(idAt);
    await Promise.all(peers.map(world.cutOff));
    await on(survivor, 'touch /run/hang');
    await world.insist('Flavor.Recover', { ID, Instance: survivor, Confirm: ID }, 240);
    await on(survivor, 'test -e /run/hanging');
    await world.kill(survivor);
    world.terminate(survivor);

    await world.until('a successor', () => !['', survivor].includes(idAt(FIRST)), 120);
    successor = idAt(FIRST);
    await world.booted(successor);
  });
  afterEach(() => cluster?.stop());

  it('has a successor that allows a second recovery, which loses no write', async () => {
    const { world } = cluster;
    const printed = async (...words: string[]) => (await holdfastOn(world, words)).out;
    const namesRecovery = async () => (await printed('status')).includes(`holdfast flavor recover ${ID}`);
    await world.until('status names the recovery', namesRecovery, 120);
    expect(await printed('flavor', 'healthy', ID)).toContain('does not start after an unfinished recovery');
    for (const id of peers) await world.kill(id);
    await world.recover(ID, successor);
    await world.settle(ID, 600);
    await cluster.expectNothingLost('encrypted');
  });

  it('is replaced when the others have their quorum again, and no write is lost', async () => {
    const { world, idAt } = cluster;
    await Promise.all(peers.map(world.reconnect));
    await cluster.underWrites('encrypted', () => world.settle(ID, 600));
    expect(OTHERS.map(idAt)).toEqual(peers);
    await cluster.expectNothingLost('encrypted', [FIRST]);
  });
}, [...ZOOKEEPER.programs, 'losetup', 'mkfs.ext4']);
