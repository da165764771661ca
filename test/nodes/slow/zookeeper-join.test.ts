import { expect, it, onTestFinished } from 'vitest';
import { fetchCertificate } from '../support/clients.js';
import { clusterInUse, ID } from '../support/cluster-in-use.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { cutPower } from '../support/failed-host.js';
import { healthyAfterBoot } from '../support/healthy-after-boot.js';
import { PATIENT } from '../support/machine-events.js';
import { ZOOKEEPER } from '../support/software.js';
import { softwareImageWith } from '../support/test-image.js';

/** The boot script runs `mv` after each request for a vote. This one never returns once the server votes. */
const HANGS_AFTER_VOTE = {
  name: 'hangs-after-vote',
  script: `install /dev/stdin /usr/local/bin/mv <<'END'
#!/bin/bash
member=/data/zookeeper/member
if [[ $1 == *refus* ]]; then
  for _ in {1..10}; do
    grep -qs "^server.$(<$member/myid)=.*participant" $member/zoo.cfg.dynamic.* && exec sleep infinity
    sleep 1
  done
fi
exec /usr/bin/mv "$@"
END`,
};

describeOnNodes('ZooKeeper servers that vote, but have not finished their boot', () => {
  it('resume from their data after a power cut', async () => {
    const cluster = await clusterInUse(ZOOKEEPER, 'unfinished joins', {
      image: softwareImageWith(HANGS_AFTER_VOTE),
    });
    onTestFinished(cluster.stop);
    const { world } = cluster;
    const ids = () => cluster.addresses.map(cluster.idAt);
    const withFile = async (name: string) =>
      (await Promise.all(ids().map((id) => cluster.on(id, `find /data -name '${name}'`)))).filter(Boolean);

    await cluster.declare('formed', { disks: true, properties: PATIENT });
    await fetchCertificate(world, cluster.client, ID);
    await cluster.setUp(ids()[0] ?? '');
    await world.useImage(softwareImageWith());
    await cluster.underWrites('encrypted', async () => {
      expect(await withFile('joined')).toHaveLength(1);
      await cutPower(world, ID, ids(), { isYoung: true });
      await healthyAfterBoot(world, ID, ids(), 120);
    });
    expect(await withFile('*.old-*')).toEqual([]);
  });
}, ['mmdebstrap', 'losetup', 'java']);
