import { describe, expect } from 'vitest';
import { holdfast } from '../advice/operator.js';
import { start } from '../advice/story.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { cattle, PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ID = 'db';
const WARNING = /last\s+known\s+cop/;
const LOSS = { AllowQuorumLoss: true };
const OPTIONS = { alone: true, models: true };

const managers = (size: number, Updating = {}, id = ID) =>
  cattle(id, size, {
    plugin: 'kubernetes/manager',
    flavor: { Cluster: ID, Endpoint: 'api.example.com:6443' },
    properties: { Updating },
  });
const etcd = (size: number, instance = {}) =>
  pets(ID, PET_ADDRESSES.slice(0, size), { plugin: 'etcd', instance, properties: { Updating: LOSS } });
const warns = async (world: World, words: string) =>
  WARNING.test((await holdfast(world, `group destroy-instance ${ID} ${words} --pretend`)).out);

describe("a command that terminates a cluster's last copy", () => {
  for (const flag of ['', ' --shrink'])
    scenario(
      `asks on a terminal, and fails a script: destroy-instance${flag}`,
      async (world) => {
        const [only] = await start(world, managers(1, LOSS));
        const line = `group destroy-instance ${ID} ${only}${flag}`;
        expect(await warns(world, `${only}${flag}`)).toBe(true);
        const questions: string[] = [];
        const replies = (question: string) => (questions.push(question) > 0 ? 'n' : '');
        expect((await holdfast(world, line, { types: [], replies })).exitCode).not.toBe(0);
        expect(await holdfast(world, line)).toMatchObject({
          exitCode: 1,
          err: expect.stringContaining('--yes'),
        });
        await world.advance(120);
        expect([questions, idsOf(world, ID)]).toEqual([[expect.stringMatching(WARNING)], [only]]);
        const { exitCode, out } = await holdfast(world, `${line} --yes`);
        expect([exitCode, out]).toEqual([0, expect.stringMatching(/warning: .*last known copy/)]);
        expect(out).not.toContain('One member stays');
        await world.advance(180);
        expect(idsOf(world, ID)).not.toContain(only);
      },
      OPTIONS,
    );

  scenario(
    'counts the members that earlier commands have named',
    async (world) => {
      const [first, second] = await start(world, etcd(2));
      expect(await warns(world, second)).toBe(false);
      await holdfast(world, `group destroy-instance ${ID} ${first}`);
      expect(await warns(world, second)).toBe(true);
    },
    OPTIONS,
  );

  scenario(
    'warns for all of three members only if they are stopped or get no successors',
    async (world) => {
      const ids = await start(world, managers(3));
      expect([await warns(world, ids.join(' ')), await warns(world, `${ids.join(' ')} --shrink`)]).toEqual([
        false,
        true,
      ]);
      for (const id of ids) world.others.stop(id);
      await world.advance(180);
      expect(await warns(world, ids.join(' '))).toBe(true);
    },
    OPTIONS,
  );

  scenario(
    'does not warn if a successor joins first, or another group has the data',
    async (world) => {
      const [only] = await start(world, managers(1, { MaxSurge: 1 }));
      expect(await warns(world, only)).toBe(false);
      await start(world, managers(1, LOSS));
      expect(await warns(world, only)).toBe(true);
      await start(world, managers(3, {}, 'others'));
      expect(await warns(world, only)).toBe(false);
    },
    OPTIONS,
  );

  scenario(
    "counts the member's own volume, but not that of an earlier member",
    async (world) => {
      const [kept] = await start(
        world,
        etcd(1, { Volumes: { data: { Mount: '/var/lib/etcd', Ebs: { VolumeSize: 20 } } } }),
      );
      expect(await warns(world, kept)).toBe(false);
      await holdfast(world, `group destroy ${ID} --yes`);
      await world.advance(360);
      const [only] = await start(world, etcd(1));
      expect(await warns(world, only)).toBe(true);
    },
    OPTIONS,
  );
});
