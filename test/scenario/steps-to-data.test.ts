/** A user who follows `status` and the refusals gets a blocked pet back with its data. */

import { CreateTagsCommand } from '@aws-sdk/client-ec2';
import { expect } from 'vitest';
import { completed } from '../support/completed.js';
import { ID, onEc2, type Pets, petDocument, TWO_VOLUMES, withBadData } from '../support/scenario/pet-data.js';
import { planAnswer } from '../support/scenario/scenario-losses.js';
import { petStory } from '../support/scenario/scenario-snapshots.js';

const [OWN, FREE] = ['10.0.1.20', '10.0.1.21'];
const HOLDER = 'network interface eni-0e1b ("ELB app/shop")';

const status = async ({ holdfast }: Pets) => (await holdfast('status')).text.replaceAll(/\s+/g, ' ');

const giveToLoadBalancer = ({ world }: Pets, address: string) =>
  world.cloud.ec2.changeWorld((now) => ({
    ...now,
    interfaces: [{ id: 'eni-0e1b', subnet: 'subnet-1', address, description: 'ELB app/shop' }],
  }));

const runRestoreIn = async (pets: Pets, text: string) => {
  const [command = ''] = /volume restore \S+ snap-\w+( --only --zone \S+)?/.exec(text) ?? [];
  expect(await pets.holdfast(`${command} --yes`)).toMatchObject({ exitCode: 0 });
};

petStory('refuses an added address that a load balancer holds', async (pets) => {
  await pets.start({ names: [OWN] });
  giveToLoadBalancer(pets, FREE);
  expect(await planAnswer(pets.world, petDocument({ names: [OWN, FREE] }))).toContain(
    `InvalidInput: address ${FREE} is in use by ${HOLDER}`,
  );
  pets.world.faults.add(onEc2('deny', 'DescribeNetworkInterfaces'));
  expect((await pets.commit({ names: [OWN, FREE] })).Plan).toContain('were not checked');
  await pets.minutes(5);
  expect(await status(pets)).toContain(`address ${FREE} is in use`);
});

petStory('names the holder of an address, and moves the pet to another with its data', async (pets) => {
  const { world } = pets;
  await pets.start({ names: [OWN] });
  pets.write('newest');
  const Resources = pets.inUse().map(({ id }) => id);
  await world.api('Group.Freeze', { ID, Reason: 'test' });
  world.others.terminate(pets.instance());
  await pets.minutes(3);
  giveToLoadBalancer(pets, OWN);
  await world.api('Group.Thaw', { ID });
  await pets.minutes(5);
  const retag = `aws ec2 create-tags --resources ${Resources} --tags Key=infrakit.logical_id,Value=`;
  expect(await status(pets)).toContain(HOLDER);
  expect(JSON.stringify(await world.api('Group.List', {}))).toContain(`${retag}ADDRESS`);
  expect(await planAnswer(world, petDocument({ names: [OWN], properties: { Tags: { a: 'b' } } }))).toBe(
    'accepted',
  );
  expect(await planAnswer(world, petDocument({ names: [FREE] }))).toContain(`${retag}${FREE}`);

  const tags = new CreateTagsCommand({ Resources, Tags: [{ Key: 'infrakit.logical_id', Value: FREE }] });
  await completed(world.clock, () => world.cloud.clients('user').ec2.send(tags));
  await pets.minutes(1);
  expect((await pets.commit({ names: [FREE] })).Plan).not.toContain('other data');
  await world.settle(ID, 1_800);
  expect(pets.served()).toEqual(['newest']);
});

petStory('offers the newest snapshot of a deleted volume, and never an empty volume', async (pets) => {
  const { world } = pets;
  const snapshot = await withBadData(pets);
  const [volume] = pets.inUse();
  await world.api('Group.Freeze', { ID, Reason: 'test' });
  world.others.terminate(pets.instance());
  await world.until('the detachment', () => !world.cloud.ec2.volumes().some((it) => it.attachment));
  world.others.deleteVolume(volume?.id ?? '');
  await world.api('Group.Thaw', { ID });
  await pets.minutes(20);
  const text = await status(pets);
  expect(text).toContain(`volume restore ${ID} ${pets.snapshots().at(-1)?.id ?? snapshot}`);
  expect(text).not.toContain('volume forget');
  await runRestoreIn(pets, text);
  expect(pets.served()).not.toContain('empty');
});

petStory(
  'names volumes in two zones while the pet still runs, and offers a restore that works',
  async (pets) => {
    const { world } = pets;
    const subnets = ['subnet-1', 'subnet-2'];
    await pets.start({ subnets, volumes: TWO_VOLUMES });
    pets.write('good');
    await pets.start({ subnets, properties: { Abandon: ['volume wal at /wal'] } });
    const { sets } = JSON.parse((await pets.holdfast(`volume snapshot ${ID} --json -q`)).text);
    const zone = pets.inUse()[0]?.zone === 'eu-west-1a' ? 'eu-west-1b' : 'eu-west-1a';
    await pets.holdfast(`volume restore ${ID} ${sets.at(-1).snapshots[0].id} --zone ${zone} --yes`);
    // The commit after a lost table is not refused, because it must get the group back.
    await world.loseTable();
    await pets.commit({ subnets, volumes: TWO_VOLUMES });
    await pets.minutes(5);
    const text = await status(pets);
    expect(text).toContain('its volumes are in two zones');
    await runRestoreIn(pets, text);
    expect(pets.served()).toEqual(['good', 'good']);
  },
);

petStory('shows one entry for a volume that is deleted during a rollout', async (pets) => {
  const { world } = pets;
  await pets.start();
  const [volume] = pets.inUse();
  await pets.commit({ run: { InstanceType: 't3.large' } });
  const deleteOnceDetached = () => {
    if (world.cloud.ec2.volumes()[0]?.attachment) world.clock.at(world.now() + 100, deleteOnceDetached);
    else world.others.deleteVolume(volume?.id ?? '');
  };
  deleteOnceDetached();
  await pets.minutes(18);
  const text = await status(pets);
  expect(text.match(/db: \w+ \w+/g)).toEqual(['db: volume missing']);
  await runRestoreIn(pets, text);
});
