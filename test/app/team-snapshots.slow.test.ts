import { expect, it } from 'vitest';
import { startLocalPlane } from '../support/local-plane.js';
import { pets } from '../support/scenario/scenario-specs.js';

const withData = (id: string, Name: string, Ebs: Readonly<Record<string, string>> = {}) =>
  pets(id, ['a'], {
    run: { IamInstanceProfile: { Name } },
    instance: { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 8, ...Ebs } } } },
  });

it("lets a team list, take, restore and name its own groups' snapshots, and use no other's", async () => {
  const plane = await startLocalPlane({
    strict: false,
    teams: { web: { groups: ['web-*'], clusters: [], profiles: ['web'] } },
  });
  try {
    for (const Spec of [withData('web-db', 'web'), withData('pay', 'pay')])
      await plane.api('Group.CommitGroup', { Spec });
    await plane.clock.advance(8 * 60_000);
    const newest = async (ID: string) =>
      (await plane.apiBy('team-web', 'Volume.Snapshots', { ID })).Sets[0]?.Snapshots[0]?.ID ??
      expect.fail(ID);
    const [own, other] = [await newest('web-db'), await newest('pay')];
    const drill = (SnapshotId: string) =>
      plane.apiBy('team-web', 'Group.CommitGroup', {
        Spec: withData('web-drill', 'web', { SnapshotId }),
        Pretend: true,
      });
    const restore = (ID: string, from: string) =>
      plane.apiBy('team-web', 'Volume.Restore', { ID, From: [from] });

    await expect(drill(other)).rejects.toThrow('may not use snapshot');
    await expect(restore('pay', other)).rejects.toThrow('may not change group');
    await expect(restore('web-db', other)).rejects.toThrow('has no snapshot or volume');
    await expect(plane.apiBy('team-web', 'Volume.Snapshot', { ID: 'pay' })).rejects.toThrow(
      'may not change group',
    );
    expect(await drill(own)).toMatchObject({ ID: 'web-drill' });
    expect(await plane.apiBy('team-web', 'Volume.Snapshot', { ID: 'web-db' })).toMatchObject({ Pets: 1 });
    expect(await restore('web-db', own)).toMatchObject({ Names: ['data'] });
  } finally {
    await plane.stop();
  }
});
