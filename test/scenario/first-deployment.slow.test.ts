/** What a deployment with `wait: true` does not wait for. */
import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import { scenario } from '../support/scenario/scenario.js';
import { pets } from '../support/scenario/scenario-specs.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import type { World } from '../support/world.js';

const OPTIONS = { alone: true, models: true, cloud: { pages: 'real' }, allows: () => true } as const;
const Init = ['#!/bin/sh', 'install-server'];
const UNCHECKED = pets('server', ['a'], { flavor: { Init } });
const CHECKED = pets('server', ['a'], {
  flavor: { Init, HealthCheck: { TCP: { Port: 80 } } },
  properties: { Repair: { Grace: '4m' } },
});
const DOES_NOT_BOOT = {
  Status: 'FAILED',
  Reason: expect.stringMatching(/does not boot: .*boot script.*wait: false/s),
};

const resourceIn = (
  world: World,
  spec: SpecDocument,
  template: Record<string, string> = { Wait: 'true' },
) => {
  const send = stackResource(world, 'Prod/Server', spec, template);
  return async (type: 'Create' | 'Update', next = spec) => {
    const start = world.now();
    const response = await send(type, { spec: next, timeoutSeconds: 3300 });
    return { ...response, minutes: (world.now() - start) / 60_000 };
  };
};

describe("a first deployment whose pet's boot script fails", () => {
  for (const template of [{ Wait: 'true' }, { Watch: 'true' }] as Record<string, string>[])
    scenario(
      `fails at once for an unchecked pet, with ${Object.keys(template)}`,
      async (world) => {
        world.faults.add({ kind: 'boot-fails' });
        const response = await resourceIn(world, UNCHECKED, template)('Create');
        expect(response).toMatchObject(DOES_NOT_BOOT);
        expect(response.minutes).toBeLessThan(6);
      },
      OPTIONS,
    );

  scenario(
    'fails for a checked pet when its second instance has ended that way',
    async (world) => {
      world.faults.add({ kind: 'boot-fails' });
      const response = await resourceIn(world, CHECKED)('Create');
      expect(response).toMatchObject(DOES_NOT_BOOT);
      expect(response.minutes).toSatisfy((it: number) => it >= 8 && it < 20);
    },
    OPTIONS,
  );

  scenario(
    "succeeds if only a checked pet's first instance fails",
    async (world) => {
      const outage = world.faults.add({ kind: 'boot-fails' });
      world.clock.at(world.now() + 180_000, () => void world.faults.remove(outage));
      const response = await resourceIn(world, CHECKED)('Create');
      expect(response).toMatchObject({ Status: 'SUCCESS' });
      expect(response.minutes).toBeGreaterThan(4);
    },
    OPTIONS,
  );
});

scenario(
  'a deployment does not wait for a restore that a freeze holds',
  async (world) => {
    const server = (team: string) =>
      pets('server', ['a'], {
        instance: { Volumes: { data: { Mount: '/srv', Ebs: { VolumeSize: 1 } } } },
        properties: { Tags: { team } },
      });
    const deploy = resourceIn(world, server('shop'));
    await deploy('Create');
    await world.advance(600);
    const From = world.cloud.ec2
      .snapshots()
      .slice(0, 1)
      .map(({ id }) => id);
    await world.api('Group.Freeze', { ID: 'server', Reason: 'sale' });
    await world.api('Volume.Restore', { ID: 'server', From });
    const response = await deploy('Update', server('data'));
    expect(response).toMatchObject({ Status: 'SUCCESS' });
    expect(response.minutes).toBeLessThan(2);
    expect(await world.view('server')).toMatchObject({ Converged: false });
  },
  OPTIONS,
);
