import { readFileSync } from 'node:fs';
import { describe, expect } from 'vitest';
import { codeSpans, documentedMethods } from '../architecture/documented.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle, pets, spreadCattle } from '../support/scenario/scenario-specs.js';

const API = readFileSync(new URL('../../docs/reference/api.md', import.meta.url), 'utf8');

/** All keys in a value, except those in the user's own maps. */
const keysOf = (value: unknown): readonly string[] => {
  if (Array.isArray(value)) return value.flatMap(keysOf);
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => [
    key,
    ...(['Tags', 'Spec'].includes(key) ? [] : keysOf(inner)),
  ]);
};

describe("the group API's responses to the CLI", () => {
  scenario(
    'it refuses to list events of an unknown group, or the health of a non-member',
    async (world) => {
      await world.commit(cattle('web', 2));
      await world.settle('web');
      await expect(world.api('Group.Events', { ID: 'wbe' })).rejects.toMatchObject({
        message: "Group 'wbe' is not being watched",
        data: { name: 'NotFound' },
      });
      expect((await world.api('Group.Events', { ID: 'config-files' })).Events).toEqual([]);

      const [member = ''] = world.members('web').map(({ id }) => id);
      await expect(
        world.api('Flavor.Healthy', { ID: 'web', Instances: [member, 'i-0stranger'] }),
      ).rejects.toMatchObject({
        message: expect.stringContaining('no member "i-0stranger" of group "web"; its members: '),
        data: { name: 'NotFound' },
      });

      await world.api('Group.Destroy', { ID: 'web' });
      await world.until('web destroyed', async () => (await world.record('web')).watch === 'destroyed');
      const told = await world.api('Group.Events', { ID: 'web' });
      expect(told.Events.map(({ Event }) => Event)).toContain('group.destroyed');
    },
    { alone: true },
  );

  scenario(
    'it reports when the breaker override expires, and omits it afterwards',
    async (world) => {
      await world.commit(cattle('web', 1));
      await world.settle('web');
      expect(await world.view('web')).not.toHaveProperty('BreakerOverrideUntil');
      const { Until } = await world.api('Group.OverrideBreaker', { ID: 'web', For: '10m' });
      expect((await world.view('web')).BreakerOverrideUntil).toBe(Until);
      await world.advance(601);
      expect(await world.view('web')).not.toHaveProperty('BreakerOverrideUntil');
    },
    { alone: true },
  );

  scenario(
    'it computes the budget from the old size when a group rolls first and grows later',
    async (world) => {
      await world.commit(cattle('web', 2));
      await world.settle('web');
      expect(await world.view('web')).not.toHaveProperty('GrowsLater');
      await world.commit(cattle('web', 5, { run: { ImageId: 'ami-0def' } }));
      await world.until('it rolls', async () => (await world.record('web')).rollout?.status === 'running');
      const rolling = await world.view('web');
      expect(rolling.GrowsLater).toEqual({ Count: 3 });
      expect(rolling.Budget).toMatchObject({ Floor: 1, Ceiling: 2 });
      await world.settle('web');
      const grown = await world.view('web');
      expect(grown).not.toHaveProperty('GrowsLater');
      expect(grown.Budget).toMatchObject({ Floor: 4, Ceiling: 5 });
    },
    { alone: true },
  );

  scenario(
    'it lists the logical IDs that a group of pets adds after its rollout',
    async (world) => {
      const ids = ['10.0.1.20', '10.0.1.21', '10.0.1.22'] as const;
      await world.commit(pets('zoo', ids.slice(0, 2)));
      await world.settle('zoo');
      await world.commit(pets('zoo', ids, { run: { ImageId: 'ami-0def' } }));
      await world.until('it rolls', async () => (await world.record('zoo')).rollout?.status === 'running');
      expect((await world.view('zoo')).GrowsLater).toEqual({ Count: 1, LogicalIDs: ['10.0.1.22'] });
    },
    { alone: true },
  );

  scenario(
    'it returns only keys that docs/reference/api.md explains',
    async (world) => {
      await world.commit(cattle('web', 2));
      await world.settle('web');
      const asked = {
        'Group.Size': await world.api('Group.Size', { ID: 'web' }),
        'Group.Inspect': await world.api('Group.Inspect', { ID: 'web' }),
        'Group.DescribeGroup': await world.api('Group.DescribeGroup', { ID: 'web' }),
        'Group.List': await world.api('Group.List', { ID: 'web' }),
        'Group.Events': await world.api('Group.Events', { ID: 'web', Limit: 2 }),
        'Instance.DescribeInstances': await world.api('Instance.DescribeInstances', {}),
      };
      for (const [method, answer] of Object.entries(asked)) {
        const text = [method, ...(method === 'Group.List' ? ['Group.DescribeGroup'] : [])]
          .flatMap((name) => codeSpans(documentedMethods(API).get(name)?.result ?? ''))
          .join();
        expect(keysOf(answer), method).not.toEqual([]);
        expect(
          keysOf(answer).filter((key) => !new RegExp(`\\b${key}\\b`).test(text)),
          method,
        ).toEqual([]);
      }
    },
    { alone: true },
  );

  scenario(
    'it reports errors that only AWS can detect with their paths in the document',
    async (world) => {
      const Spec = spreadCattle('web', 1, { instance: { Subnets: ['subnet-1', 'subnet-99'] } });
      await expect(world.api('Group.CommitGroup', { Spec })).rejects.toMatchObject({
        data: { issues: [{ path: 'groups.web.Properties.Instance.Properties.Subnets[1]' }] },
      });
    },
    { alone: true },
  );
});
