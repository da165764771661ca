import { expect } from 'vitest';
import { untilReported } from '../advice/operator.js';
import { start } from '../advice/story.js';
import { deleteParameters, putParameter } from '../support/cluster-parameters.js';
import { releasedCode } from '../support/released.js';
import { scenario } from '../support/scenario/scenario.js';
import { alarmState } from '../support/scenario/scenario-rollouts.js';
import { PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const OPTIONS = { alone: true, models: true };
const ID = 'db';
const cluster = (plugin: string) => pets(ID, PET_ADDRESSES, { plugin, flavor: { Cluster: ID } });
const problem = async (world: World) => (await world.record(ID)).status.problems?.[0]?.name;
const rename = ({ cloud, plane }: World, id: string) =>
  putParameter(cloud, `/holdfast/${plane.stack}/${ID}/cluster`, id);

scenario(
  'an idle cluster of 0.6.0 gets its ID on record, and another ID raises an alarm until it is undone',
  async (world) => {
    world.plane.deploy(await releasedCode('0.6.0'));
    const members = await start(world, cluster('etcd'));
    await world.advance(120);
    world.plane.deploy();
    await world.advance(330);
    await rename(world, 'other');
    await world.until('the alarm', () => alarmState(world, 'groupsdivergent') === 'ALARM', 1_500);
    expect(await problem(world)).toBe('identity lost');
    await rename(world, world.software().clusters()[0]?.id ?? '');
    await world.until('its end', () => alarmState(world, 'groupsdivergent') === 'OK');
    expect(world.members(ID).map(({ id }) => id)).toEqual(members);
  },
  OPTIONS,
);

scenario(
  'a cluster that lost its parameters before the upgrade gets no empty member',
  async (world) => {
    world.plane.deploy(await releasedCode('0.6.0'));
    const [lost] = await start(world, cluster('swarm/manager'));
    const restore = await deleteParameters(world.cloud);
    world.plane.deploy();
    world.others.terminate(lost);
    await world.advance(300);
    expect([await problem(world), world.members(ID).length]).toEqual(['identity lost', 2]);
    await restore();
    await world.settle(ID);
    expect(world.software().clusters()).toHaveLength(1);
  },
  OPTIONS,
);

scenario(
  'a restore that outlasts its call changes the ID once',
  async (world) => {
    await start(world, cluster('etcd'));
    const slow = world.faults.add({ kind: 'slow-join', ms: 400_000 });
    const { Resume } = await world.api('Flavor.Restore', { ID, Confirm: ID, From: 's3://backups/one.db' });
    expect(Resume).toBeDefined();
    world.faults.remove(slow);
    await world.advance(600);
    await world.settle(ID, 1_800);
    expect(world.software().clusters().at(-1)?.members).toHaveLength(3);
    await rename(world, 'other');
    await world.advance(330);
    expect(await problem(world)).toBe('identity lost');
  },
  OPTIONS,
);

scenario(
  'an unwatch and a commit accept an ID that a user has changed, and a destroy forgets it',
  async (world) => {
    const spec = pets(ID, PET_ADDRESSES.slice(0, 1), {
      plugin: 'kubernetes/manager',
      flavor: { Cluster: ID },
    });
    await start(world, spec);
    await rename(world, 'by-hand');
    await world.advance(330);
    expect(await problem(world)).toBe('identity lost');
    await world.api('Group.FreeGroup', { ID });
    await world.advance(60);
    await start(world, spec);

    await deleteParameters(world.cloud);
    await world.advance(330);
    await world.api('Group.Destroy', { ID });
    await world.advance(300);
    await start(world, spec);
    expect(world.software().clusters()).toHaveLength(2);
  },
  OPTIONS,
);

scenario(
  'a swarm gets its parameters back without a backup, as the runbook says',
  async (world) => {
    const [lost] = await start(world, cluster('swarm/manager'));
    await deleteParameters(world.cloud);
    await world.advance(240);
    for (const { id, privateIp = '' } of world.members(ID))
      await putParameter(world.cloud, `/holdfast/${world.plane.stack}/${ID}/managers/${id}`, privateIp);
    const cause = (await world.record(ID)).status.problems?.[0]?.cause;
    await rename(world, (cause && 'clusterId' in cause && cause.clusterId) || '');
    await world.settle(ID);
    await world.api('Flavor.RotateTokens', { ID });
    world.others.terminate(lost);
    await world.advance(60);
    await world.settle(ID);
    expect(world.software().clusters()).toHaveLength(1);

    // Nobody has restored the parameter `first`.
    for (const { id } of world.members(ID)) world.others.terminate(id);
    await untilReported(world, 'all-terminated');
  },
  OPTIONS,
);
