import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type GroupId, groupId, type InstanceId, logicalId, orderId } from '../../lib/core/base/ids.js';
import type { DeclaredVolume, VolumeDescription } from '../../lib/core/volumes/volume.js';
import type { VolumeProvider } from '../../lib/ports/volumes.js';

export interface VolumeWorld {
  readonly zone: string;
  volumes(stack: string): VolumeProvider;
  /** One that boots in the zone. */
  launch(): Promise<InstanceId>;
  terminate(instance: InstanceId): Promise<void>;
  /** Tries again until it holds. */
  eventually(check: () => Promise<void>): Promise<void>;
  /** Ends what the suite may have left. */
  close(): Promise<void>;
}

const DATA: DeclaredVolume = { name: 'data', mount: '/data', type: 'gp3', sizeGib: 1 };

/** What every adapter of `Volumes` promises. */
export function volumesContract(name: string, makeWorld: () => Promise<VolumeWorld>): void {
  describe(`${name} satisfies the Volumes contract`, () => {
    let world: VolumeWorld;
    let volumes: VolumeProvider;
    const stack = `contract-${randomUUID()}`;
    beforeAll(async () => {
      world = await makeWorld();
      volumes = world.volumes(stack);
    });
    afterAll(async () => world?.close(), 120_000);

    const freshGroup = () => groupId(`contract-${randomUUID()}`);
    const order = (group: GroupId, volume = DATA) => {
      const token = orderId(randomUUID());
      const request = volumes.render({
        group,
        slot: logicalId('one'),
        zone: world.zone,
        volume,
        order: token,
        tags: { team: 'contract' },
      });
      return { token, request };
    };
    const made = async (group: GroupId): Promise<VolumeDescription> => {
      const { token, request } = order(group);
      const answer = await volumes.create(token, request);
      if (answer.kind !== 'made') throw new Error(answer.reason);
      return answer.volume;
    };

    test('it creates one volume per token, however often the call is repeated', async () => {
      const group = freshGroup();
      const { token, request } = order(group);
      const answers = [await volumes.create(token, request), await volumes.create(token, request)];
      const ids = answers.map((answer) => (answer.kind === 'made' ? answer.volume.id : answer.reason));
      expect(new Set(ids).size).toBe(1);
      await world.eventually(async () => {
        expect(await volumes.kept(group)).toMatchObject([
          {
            id: ids[0],
            state: 'available',
            zone: world.zone,
            sizeGib: 1,
            type: 'gp3',
            tags: {
              'holdfast.stack': stack,
              'infrakit.group': group,
              'infrakit.logical_id': 'one',
              'holdfast.volume': 'data',
              'holdfast.order': token,
              team: 'contract',
            },
          },
        ]);
      });
    });

    test('it lists no volumes of other groups or control planes, and none that are deleted on termination', async () => {
      const group = freshGroup();
      await world.launch();
      const volume = await made(group);
      await world.eventually(async () => {
        expect((await volumes.kept(group)).map(({ id }) => id)).toEqual([volume.id]);
      });
      expect(await volumes.kept(freshGroup())).toEqual([]);
      expect(await world.volumes(`${stack}-other`).kept()).toEqual([]);
    });

    test('it returns "unclear" when a token was used for another volume', async () => {
      const { token, request } = order(freshGroup());
      await volumes.create(token, request);
      const other = order(freshGroup(), { ...DATA, sizeGib: 2 }).request;
      expect(await volumes.create(token, other)).toMatchObject({ kind: 'unclear' });
    });

    test("it reports a refusal with EC2's message", async () => {
      const { token, request } = order(freshGroup());
      const answer = await volumes.create(token, { ...request, AvailabilityZone: 'nowhere-1a' });
      expect(answer).toMatchObject({
        kind: 'refused',
        reason: expect.stringMatching(/^\w[\w.]+: .*nowhere/),
      });
    });

    test('it attaches a volume once it and the instance are ready, and never to a second instance', async () => {
      const group = freshGroup();
      const [first, second] = [await world.launch(), await world.launch()];
      const { id } = await made(group);
      await world.eventually(async () => {
        expect(await volumes.attach(id, first, 'p')).toEqual({ kind: 'taken' });
      });
      expect(await volumes.attach(id, second, 'p')).toMatchObject({ kind: 'later' });
      await world.eventually(async () => {
        const [seen] = await volumes.kept(group);
        expect(seen?.attachments).toMatchObject([{ instance: first, state: 'attached' }]);
      });
      await world.terminate(first);
      await world.eventually(async () => {
        expect(await volumes.kept(group)).toMatchObject([{ id, state: 'available', attachments: [] }]);
      });
    });

    test('it grows a volume, and refuses to shrink it', async () => {
      const group = freshGroup();
      const { id } = await made(group);
      await world.eventually(async () => {
        expect(await volumes.kept(group)).toMatchObject([{ state: 'available' }]);
      });
      expect(await volumes.change(id, { type: 'gp3', sizeGib: 2 })).toEqual({ kind: 'taken' });
      await world.eventually(async () => {
        expect(await volumes.kept(group)).toMatchObject([{ sizeGib: 2 }]);
      });
      expect(await volumes.change(id, { type: 'gp3', sizeGib: 1 })).toMatchObject({ kind: 'refused' });
    });
  });
}
