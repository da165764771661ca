import { afterEach, expect, it } from 'vitest';
import { type ClusterInUse, clusterInUse, ID } from './support/cluster-in-use.js';
import { describeOnNodes } from './support/describe-on-nodes.js';
import { ADDRESSES, ETCD, type Store } from './support/software.js';
import { ETCD_EVENTS, NUMBERS } from './support/subjects.js';
import { bareImage, softwareImageWith, type TestImage } from './support/test-image.js';

const [ADDRESS] = ADDRESSES;

/** A service that writes as soon as it starts and keeps no file open, and a file that came with the image. */
const EAGER = bareImage({
  name: 'eager',
  script: `mkdir /srv/ledger && echo old >/srv/ledger/of-the-image
printf '[Unit]\\nBefore=cloud-final.service\\n[Service]\\nType=oneshot\\nExecStart=sh -c "echo service >>/srv/ledger/story"\\n[Install]\\nWantedBy=multi-user.target\\n' >/etc/systemd/system/eager.service
systemctl enable eager`,
});

const PET: Store = {
  ...NUMBERS,
  flavor: 'vanilla',
  addresses: [ADDRESS],
  properties: { Init: ['#!/bin/sh', 'echo script >>/srv/ledger/story'] },
};

describeOnNodes('a service that the image starts', () => {
  let cluster: ClusterInUse;
  const pet = () => cluster.idAt(ADDRESS);
  const inside = async (script: string) => {
    await cluster.world.booted(pet());
    return (await cluster.on(pet(), script)).split('\n');
  };
  const start = async (store: Store, image: TestImage, early: { BeforeServices?: boolean } = {}) => {
    cluster = await clusterInUse(store, `${store.flavor} beside an early service`, { image });
    await cluster.declare('formed', { disks: true, ...early });
  };
  afterEach(() => cluster?.stop());

  it('has the files that it wrote before the user data ran archived on the volume, with BeforeServices: false', async () => {
    await start(PET, EAGER, { BeforeServices: false });
    expect(await inside('cat /srv/ledger/story')).toEqual(['script']);
    expect(await inside('tar -xOzf /srv/ledger/lost+found/root-disk-*.tar.gz')).toEqual(['service']);
    expect(cluster.world.console(pet())).toContain('wrote to /srv/ledger before the volume was mounted');
  });

  it('writes only to the volume by default: at a launch, a reboot and a replacement', async () => {
    await start(PET, EAGER);
    const { world } = cluster;
    const first = pet();
    expect(await inside('cat /srv/ledger/story')).toEqual(['service', 'script']);
    await world.reboot(first);
    await world.booted(first);
    world.terminate(first);
    await world.until('a successor', () => !['', first].includes(pet()), 120);
    await world.settle(ID, 120);
    expect(await inside('cat /srv/ledger/story; ls /srv/ledger/lost+found')).toEqual([
      ...['service', 'script'],
      'service',
      ...['service', 'script'],
    ]);
  });

  it('does not start with BeforeServices when the flavor replaces it', async () => {
    const image = softwareImageWith(ETCD_EVENTS.enabled);
    await start({ ...ETCD, addresses: [ADDRESS] }, image, { BeforeServices: true });
    const folders = await inside(`ls ${ETCD.mount}`);
    expect(folders).toContain('member');
    expect(folders).not.toContain('default');
  });
}, ['losetup']);
