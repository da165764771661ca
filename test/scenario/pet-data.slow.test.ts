import { describe, expect } from 'vitest';
import type { JsonObject } from '../../lib/core/base/json.js';
import { holdfast } from '../advice/operator.js';
import { scenario } from '../support/scenario/scenario.js';
import { converge } from '../support/scenario/scenario-destroys.js';
import { pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ALONE = { alone: true };
const onVolume = (Ebs: JsonObject = {}) => ({
  Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 20, ...Ebs } } },
});
const liveVolume = (world: World) =>
  world.cloud.ec2.volumes().findLast(({ state }) => state === 'in-use') ?? expect.fail('no volume is in use');
const unwatch = async (world: World, ID: string) => {
  await world.api('Group.FreeGroup', { ID });
  await world.until('the unwatch', async () => (await world.record(ID)).watch === 'free', 600);
};
const text = async (world: World, line: string) => {
  const { out, err } = await holdfast(world, line);
  return `${out} ${err}`.replace(/\s+/g, ' ');
};

describe('a pet with volumes in a target group', () => {
  const behind = (arn: string, id: string, name = 'main', volumes: JsonObject = onVolume()) =>
    pets(id, [name], { instance: { ...volumes, TargetGroupARNs: [arn] } });

  scenario(
    'gets no empty namesake from a renamed file',
    async (world) => {
      const [arn = '', other = ''] = ['db', 'other'].map((name) =>
        world.cloud.elb.createTargetGroup({ name }),
      );
      await converge(world, behind(arn, 'db'));
      await expect(world.commit(behind(arn, 'shop-db'))).rejects.toThrow(
        `pet "main" of target group ${arn} is also declared by group "db"`,
      );
      for (const Spec of [
        behind(arn, 'db'),
        behind(other, 'b'),
        behind(arn, 'c', 'second'),
        behind(arn, 'd', 'main', {}),
      ])
        await world.api('Group.CommitGroup', { Spec, Pretend: true });
    },
    ALONE,
  );

  scenario(
    'is adopted beside a namesake',
    async (world) => {
      const arn = world.cloud.elb.createTargetGroup({ name: 'db' });
      await converge(world, behind(arn, 'blue'));
      await unwatch(world, 'blue');
      await converge(world, behind(arn, 'green'), behind(arn, 'blue'));
      expect(world.books.all()).toHaveLength(2);
    },
    ALONE,
  );
});

scenario(
  'a group with a plain volume keeps its pet, gets encrypted new volumes by default, and may still state false',
  async (world) => {
    const db = (names: string[], Ebs: JsonObject = {}) => pets('db', names, { instance: onVolume(Ebs) });
    const [pet] = await converge(world, db(['a'], { Encrypted: false }));
    const { Warnings } = await world.commit(db(['a', 'b']));
    expect(Warnings.join()).toMatch(/vol-\w+ \(a .* is not encrypted as declared.*"Encrypted": false/);
    await world.settle('db');
    expect(world.cloud.ec2.volumes().map(({ encrypted }) => encrypted)).toEqual([false, true]);
    expect((await world.commit(db(['a', 'b'], { Encrypted: false }))).Warnings.join()).not.toContain(
      'encrypted',
    );
    await world.settle('db');
    expect([world.books.all().length, world.members('db')[0]?.id]).toEqual([2, pet]);
  },
  ALONE,
);

scenario(
  'volume ls calls a volume unused only once it is detached',
  async (world) => {
    const [pet = ''] = await converge(world, pets('db', ['a'], { instance: onVolume() }));
    await unwatch(world, 'db');
    expect(await text(world, 'volume ls')).toMatch(new RegExp(`in-use ${pet} $`));
    world.others.terminate(pet);
    await world.advance(300);
    expect(await text(world, 'volume ls')).toMatch(/unused aws ec2 delete-volume/);
  },
  ALONE,
);

scenario(
  'status and volume forget name the snapshot that a forgotten volume returns to',
  async (world) => {
    await converge(world, pets('origin', ['a'], { instance: onVolume() }));
    const original = liveVolume(world).id;
    const SnapshotId = world.others.snapshotVolume(original);
    await converge(
      world,
      pets('db', ['b'], { instance: onVolume({ SnapshotId }), properties: { Backup: { Snapshots: false } } }),
    );
    const { id } = liveVolume(world);
    await world.advance(360);
    world.others.deleteVolume(id);
    await world.advance(900);
    const status = await text(world, 'status');
    expect(status).toContain(`allows a new one to be created from ${SnapshotId}`);
    expect(status).toContain(`with the data of ${SnapshotId}, unless you first remove SnapshotId`);
    expect(status).not.toContain('empty');
    expect(await text(world, `volume forget db ${id}`)).toContain(`a new one with the data of ${SnapshotId}`);
    expect(await text(world, `volume forget origin ${original}`)).toContain('a new, empty one');
    await holdfast(world, `volume forget db ${id} --yes`);
    await world.advance(600);
    await world.settle('db', 1_800);
    expect(liveVolume(world).snapshot).toBe(SnapshotId);
  },
  ALONE,
);
