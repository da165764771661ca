import { describe, expect } from 'vitest';
import { holdfast } from '../advice/operator.js';
import { changeOutputs } from '../support/change-outputs.js';
import { failHosts, interceptCommands } from '../support/cluster-faults.js';
import { scenario } from '../support/scenario/scenario.js';
import { PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ID = 'kv';
const MINUTE = 60;
const OPTIONS = { models: true, alone: true } as const;
const Backup = { Every: '6h', Bucket: 'shop-backups' };
const VOLUMES = { Volumes: { data: { Mount: '/var/lib/etcd', Ebs: { VolumeSize: 20 } } } };

const start = async (world: World, addresses: readonly string[], more: Parameters<typeof pets>[2]) => {
  await world.commit(pets(ID, addresses, { plugin: 'etcd', ...more }));
  await world.settle(ID, 3_600);
  return world.members(ID).map(({ id }) => id);
};

const stepsIn = async (world: World): Promise<readonly { kind: string; does: string }[]> =>
  JSON.parse((await holdfast(world, 'status --json')).out).items.flatMap(({ steps = [] }) => steps);
const remediesIn = async (world: World) => (await stepsIn(world)).filter(({ kind }) => kind !== 'inspect');
const kindsIn = async (world: World) => [...new Set((await remediesIn(world)).map(({ kind }) => kind))];

/** The member's etcd is stopped by a command, and the other members have none. `node` says what its health check does. */
const restoreOn = (world: World, busy: string) => {
  const until = world.now() + 55 * MINUTE * 1000;
  const node = { isRestoring: true, isUp: true };
  const end = interceptCommands(world.cloud, world.software(), ({ name, node: id, run, exit }) => {
    if (name !== 'look' || (id === busy && !node.isUp)) return run();
    const left = Math.round((until - world.now()) / 1000);
    const note = id === busy && node.isRestoring ? `holdfast: restoring ${left}\n` : '';
    return exit(66, `${note}holdfast: data voter\nholdfast: etcd does not answer\n`);
  });
  return { node, end };
};

describe('a restore or recovery that takes 50 minutes', () => {
  for (const [title, addresses, instance] of [
    ['a cluster of one', PET_ADDRESSES.slice(0, 1), {}],
    ['a cluster of three on volumes', PET_ADDRESSES, VOLUMES],
  ] as const)
    scenario(
      `keeps its member, and status says only to wait: ${title}`,
      async (world) => {
        const [busy = ''] = await start(world, addresses, { instance });
        const { end } = restoreOn(world, busy);
        const offered = [];
        for (let minutes = 0; minutes < 50; minutes += 5) {
          await world.advance(5 * MINUTE);
          offered.push(...(await remediesIn(world)));
        }
        expect([...new Set(offered.map(({ does }) => does))]).toEqual([
          expect.stringMatching(`^${busy} is restoring or recovering`),
        ]);
        await expect(world.api('Flavor.Recover', { ID, Instance: busy, Confirm: ID })).rejects.toThrow(
          `still running on ${busy}`,
        );
        end();
        await world.settle(ID, 600);
        expect(world.members(ID).map(({ id }) => id)).toContain(busy);
      },
      OPTIONS,
    );

  scenario(
    'keeps the successor on which it runs after the loss of all members, beyond its grace',
    async (world) => {
      for (const id of await start(world, PET_ADDRESSES, {})) world.others.terminate(id);
      await world.advance(5 * MINUTE);
      const busy = world.members(ID)[0]?.id ?? '';
      const { end } = restoreOn(world, busy);
      await world.advance(50 * MINUTE);
      expect(world.members(ID).map(({ id }) => id)).toContain(busy);
      expect(await kindsIn(world)).toEqual(['wait']);
      end();
      await holdfast(world, `flavor restore ${ID} --from s3://shop-backups/kv.db --confirm ${ID}`);
      await world.settle(ID, 3_600);
    },
    OPTIONS,
  );

  for (const event of ['the command has failed', 'its host has failed'])
    scenario(
      `gives way to the steps of the outage within five minutes after ${event}`,
      async (world) => {
        const [busy = ''] = await start(world, PET_ADDRESSES, { instance: VOLUMES });
        const { node, end } = restoreOn(world, busy);
        await world.advance(20 * MINUTE);
        expect(await kindsIn(world)).toEqual(['wait']);
        if (event === 'the command has failed') node.isRestoring = false;
        else {
          node.isUp = false;
          failHosts(world, [busy]);
        }
        await world.advance(5 * MINUTE);
        expect(await kindsIn(world)).toContain('account');
        end();
        await world.settle(ID, 3_600);
      },
      OPTIONS,
    );
});

describe('while a member recovers its cluster', () => {
  const restore = (world: World, group: string) =>
    world.api('Flavor.Restore', { ID: group, From: 's3://shop-backups/kv.db', Confirm: group });

  scenario(
    'no other member restores a backup',
    async (world) => {
      const busy = (await start(world, PET_ADDRESSES, {})).sort().at(-1) ?? '';
      const { end } = restoreOn(world, busy);
      await world.advance(5 * MINUTE);
      await expect(restore(world, ID)).rejects.toThrow(`still running on ${busy}`);
      end();
      await world.settle(ID, 600);
    },
    OPTIONS,
  );

  scenario(
    'no other group of that cluster recovers or restores it, or offers to terminate that member',
    async (world) => {
      const flavor = { Cluster: 'shop' };
      const [busy = ''] = await start(world, PET_ADDRESSES, { flavor });
      await world.commit(pets('other', ['10.0.1.40', '10.0.1.41'], { plugin: 'etcd', flavor }));
      await world.settle('other', 3_600);
      const end = interceptCommands(world.cloud, world.software(), ({ name, node, run, exit }) => {
        if (name !== 'look') return run();
        return node === busy
          ? exit(66, 'holdfast: restoring 3000\nholdfast: data voter\nholdfast: etcd does not answer\n')
          : exit(67, 'holdfast: data voter\nholdfast: is running, but has no quorum\n');
      });
      await world.advance(10 * MINUTE);
      const aboutBusy = (await stepsIn(world)).filter((it) => JSON.stringify(it).includes(busy));
      expect(aboutBusy.map(({ kind }) => kind)).toEqual(['wait']);
      const request = { ID: 'other', Instance: world.members('other')[0]?.id ?? '', Confirm: 'other' };
      await expect.soft(world.api('Flavor.Recover', request)).rejects.toThrow(`still running on ${busy}`);
      await expect.soft(restore(world, 'other')).rejects.toThrow(`still running on ${busy}`);
      end();
      for (const id of [ID, 'other']) await world.settle(id, 600);
    },
    OPTIONS,
  );
});

scenario(
  'a backup is not recorded if its URL has characters that a shell interprets',
  async (world) => {
    const end = changeOutputs(world, /backup/, (it) => ({
      ...it,
      stdout: "stored 1 s3://shop-backups/a|e'$(id)\n",
    }));
    await start(world, PET_ADDRESSES, { properties: { Backup } });
    await world.advance(3 * MINUTE);
    const { Newest, Failed } = (await world.view(ID)).Backup ?? {};
    expect([Newest, Failed?.Reason]).toEqual([undefined, 'its output names no valid backup']);
    expect((await holdfast(world, `group events ${ID}`)).out).not.toContain('$(id)');
    end();
    await world.until('a backup', async () => (await world.record(ID)).backup?.newest !== undefined, 1_800);
  },
  OPTIONS,
);
