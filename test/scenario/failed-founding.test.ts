import { describe, expect } from 'vitest';
import { holdfast } from '../advice/operator.js';
import { COMMANDS } from '../support/cluster-commands.js';
import { scenario } from '../support/scenario/scenario.js';
import { PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const OPTIONS = { alone: true, models: true };
const WAY_OUT = /holdfast group destroy db .*correct Init.*commit the corrected document/;

const cluster = (Init: string, volume?: string) =>
  pets('db', PET_ADDRESSES, {
    plugin: 'cluster',
    flavor: { ...COMMANDS, Init, DataDir: '/data' },
    instance: volume ? { Volumes: { [volume]: { Mount: '/data', Ebs: { VolumeSize: 20 } } } } : {},
  });

const status = async (world: World) => (await holdfast(world, 'status')).out.replace(/\s+/g, ' ');

describe('a cluster whose Init fails on all members', () => {
  for (const volume of ['data', undefined])
    scenario(
      `forms after the steps of status, ${volume ? 'with' : 'without'} Volumes`,
      async (world) => {
        const fault = world.faults.add({ kind: 'boot-fails' });
        await world.commit(cluster('broken', volume), { Confirm: true });
        await world.advance(720);
        const steps = await status(world);
        expect(steps).toMatch(WAY_OUT);
        expect(steps.includes('rename Instance.Properties.Volumes.data')).toBe(volume !== undefined);
        expect(steps).not.toContain('correct the boot script');

        world.faults.remove(fault);
        expect((await holdfast(world, 'group destroy db --yes')).exitCode).toBe(0);
        await world.until('the destroy', async () => (await world.record('db')).watch === 'destroyed');
        await world.commit(cluster('fixed', volume && 'data2'), { Confirm: true });
        await world.settle('db', 900);
        expect(world.software().clusters().at(-1)?.members).toHaveLength(3);
      },
      OPTIONS,
    );

  scenario(
    'warns of a rollout, and still leads to the destroy after it',
    async (world) => {
      const fault = world.faults.add({ kind: 'boot-fails' });
      await world.commit(cluster('broken', 'data'));
      await world.advance(300);
      world.faults.remove(fault);
      const answer = await world.commit(cluster('fixed', 'data'), { Confirm: true });
      expect(JSON.stringify(answer)).toMatch(/a rollout cannot found the cluster.*holdfast group destroy db/);
      await world.advance(1_800);
      const steps = await status(world);
      expect(steps).toMatch(WAY_OUT);
      expect(steps).not.toMatch(/destroy-instance|group resume/);
    },
    OPTIONS,
  );
});

scenario(
  'a cluster that has worked is never told to start over when a release fails to boot',
  async (world) => {
    await world.commit(cluster('good', 'data'));
    await world.settle('db', 900);
    world.faults.add({ kind: 'boot-fails' });
    const answer = await world.commit(cluster('broken', 'data'), { Confirm: true });
    expect(JSON.stringify(answer)).not.toContain('cannot found');
    await world.advance(1_200);
    expect(await status(world)).toMatch(/rollout failed/);
    expect(await status(world)).not.toContain('group destroy db');
  },
  OPTIONS,
);
