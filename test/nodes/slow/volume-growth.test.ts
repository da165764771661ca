import { afterAll, beforeAll, expect, it } from 'vitest';
import { pets } from '../../support/scenario/scenario-specs.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { NO_SNAPSHOTS } from '../support/machine-events.js';
import { nodeProfile } from '../support/node-profile.js';
import { type RealWorld, startRealWorld } from '../support/real-world.js';
import { ADDRESSES } from '../support/software.js';
import { softwareImageWith } from '../support/test-image.js';

const [PET, MEMBER] = ADDRESSES;
const Ebs = { VolumeSize: 1, MaxVolumeSize: 8 };
/** The node's timer runs each minute, in real time. */
const TIMER_SECONDS = 180;

/** Growing a mounted ext4 needs `CAP_SYS_RESOURCE`, which root may lack in a container (capabilities(7)). XFS does not need it. */
const MAY_RESIZE_EXT4 = `echo $(( 0x$(awk '/CapEff/ { print $2 }' /proc/self/status) >> 24 & 1 ))`;

describeOnNodes('a volume with MaxVolumeSize', () => {
  let world: RealWorld;
  beforeAll(async () => {
    world = await startRealWorld({ image: softwareImageWith({ name: 'xfs', packages: ['xfsprogs'] }) });
  });
  afterAll(() => world?.stop());

  const onNodeOf = (group: string) => async (script: string) => {
    const { exitCode, stdout, stderr } = await world.exec(world.members(group)[0]?.id ?? '', script);
    if (exitCode !== 0) throw new Error(`${script}: ${stderr}`);
    return stdout.trim();
  };
  const fill = (mount: string) =>
    `fallocate -l $(df -B1 --output=used,avail ${mount} | awk 'END { printf "%d", 0.93 * ($1 + $2) - $1 }') ${mount}/filler`;
  const sizeMib = (mount: string) => `df -m --output=size ${mount} | tail -n 1`;
  const volumeGib = (group: string) =>
    world.cloud.ec2.volumes().find(({ tags }) => tags['infrakit.group'] === group)?.sizeGib;
  const causes = async (group: string) => (await world.view(group)).State?.Problems.map(({ Cause }) => Cause);

  it("grows with a pet's XFS, which then takes more than the old volume could", async () => {
    const onPet = onNodeOf('pet');
    const flavor = { Init: ['#!/bin/sh', 'true'], HealthCheck: { Command: 'true' } };
    await world.commit(
      pets('pet', [PET], {
        flavor,
        instance: { Volumes: { data: { Mount: '/data', Ebs } } },
        properties: NO_SNAPSHOTS,
      }),
    );
    await world.settle('pet', 240);
    const [before] = world.members('pet');
    await onPet(
      'disk=$(findmnt -no SOURCE /data) && umount /data && mkfs.xfs -qf $disk && mount -t xfs $disk /data',
    );
    await onPet(`echo precious >/data/file && ${fill('/data')}`);
    await world.until('a larger volume', () => volumeGib('pet') === 2, 120);
    await world.until(
      'a larger XFS',
      async () => Number(await onPet(sizeMib('/data'))) > 1_024,
      TIMER_SECONDS,
    );
    await world.until('the end of the problem', async () => (await causes('pet'))?.length === 0, 120);
    expect(await onPet('fallocate -l 500M /data/more && cat /data/file')).toBe('precious');
    expect([volumeGib('pet'), world.members('pet')[0]?.id]).toEqual([2, before?.id]);
  });

  it("grows once for an etcd member, whose ext4 follows or else reports the kernel's refusal", async () => {
    const [onMember, Mount] = [onNodeOf('kv'), '/var/lib/etcd'];
    await world.commit(
      pets('kv', [MEMBER], {
        plugin: 'etcd',
        flavor: { Cluster: 'kv' },
        run: nodeProfile('kv', 'member'),
        instance: { Volumes: { data: { Mount, Ebs } } },
      }),
    );
    await world.settle('kv', 240);
    await onMember(fill(Mount).replace('0.93', '0.91'));
    await world.until('a larger volume', () => volumeGib('kv') === 2, 120);
    const mayResize = (await onMember(MAY_RESIZE_EXT4)) === '1';
    const isDone = async () =>
      mayResize
        ? Number(await onMember(sizeMib(Mount))) > 1_024 && (await causes('kv'))?.length === 0
        : /could not be grown: .*; its volume has 2 GiB/.test(String(await causes('kv')));
    await world.until(mayResize ? 'a larger ext4' : 'the report of the refusal', isDone, TIMER_SECONDS);
    const changes = (await world.events('kv')).filter(({ event }) => event === 'volume.changed');
    expect(changes.map(({ reason }) => reason)).toEqual([expect.stringContaining('the limit is 8 GiB')]);
  });
}, ['losetup']);
