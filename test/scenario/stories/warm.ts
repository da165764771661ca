import { describe, expect, it } from 'vitest';
import type { Json } from '../../../lib/core/base/json.js';
import { LIMIT_MS, scenario } from '../../support/scenario/scenario.js';
import { cattle, spreadCattle } from '../../support/scenario/scenario-specs.js';
import { isThorough } from '../../support/thorough.js';
import { startWorld, type World } from '../../support/world.js';

const ID = 'web';
const HEALTH = { HealthCheck: { TCP: { Port: 80 } } };
/** Starting a licensed instance needs a permission of its own. */
const LICENSED = {
  LicenseSpecifications: [
    { LicenseConfigurationArn: 'arn:aws:license-manager:eu-west-1:123456789012:license-configuration:lic-1' },
  ],
};

interface Pool {
  readonly Size: number;
  readonly Ready?: string;
}

const web = (size: number, pool: Pool | undefined, run: Readonly<Record<string, Json>> = {}) =>
  cattle(ID, size, {
    run,
    flavor: HEALTH,
    ...(pool === undefined ? {} : { properties: { Warm: { ...pool } } }),
  });

const isWarm = ({ tags }: { readonly tags: Readonly<Record<string, string>> }): boolean =>
  tags['holdfast.warm'] !== undefined;

const warmOnes = (world: World) => world.members(ID).filter(isWarm);
const serving = (world: World) => world.members(ID).filter((one) => !isWarm(one));

const whole = async (world: World, ready: number): Promise<void> => {
  await world.until(
    `${ready} are ready`,
    async () => (await world.record(ID)).status.warm?.ready === ready && warmOnes(world).length === ready,
    900,
  );
  await world.settle(ID);
};

const eventsOf = async (world: World, name: string) =>
  (await world.events(ID)).filter(({ event }) => event === name);

const isHealthy = async (world: World, count: number): Promise<boolean> =>
  (await world.record(ID)).status.healthy === count;

const MODELS = { models: true } as const;

export const warm = () =>
  describe('a group with warm members', () => {
    scenario(
      'it starts a warm member when it grows, and prepares another',
      async (world) => {
        await world.commit(web(2, { Size: 1 }, LICENSED));
        await whole(world, 1);
        const [waiting] = warmOnes(world);
        expect(waiting?.state).toBe('stopped');
        const view = await world.view(ID);
        expect(view).toMatchObject({ Converged: true, Divergence: 0, Warm: { Ready: 1, Wanted: 1 } });
        expect(view.Instances.find((one) => one.ID === waiting?.id)).toMatchObject({ Bucket: 'warm' });
        const at = world.now();
        await world.api('Group.SetSize', { ID, Size: 3 });
        await world.until('three serve', () => isHealthy(world, 3), 60);
        expect(world.now() - at).toBeLessThan(20_000);
        expect(serving(world).map(({ id }) => id)).toContain(waiting?.id);
        await whole(world, 1);
        expect(warmOnes(world).map(({ id }) => id)).not.toContain(waiting?.id);
        expect(await eventsOf(world, 'instance.started')).toHaveLength(1);
        expect(await eventsOf(world, 'instance.unhealthy')).toEqual([]);
      },
      MODELS,
    );

    scenario.slow(
      'it runs no target group or node check on them, and stops one that a user starts',
      async (world) => {
        const arn = world.cloud.elb.createTargetGroup({ name: 'web', healthyAfterMs: 5_000 });
        await world.commit(
          cattle(ID, 1, {
            flavor: HEALTH,
            instance: { TargetGroupARNs: [arn] },
            properties: { Warm: { Size: 1 } },
          }),
        );
        await whole(world, 1);
        const [waiting] = warmOnes(world);
        const id = waiting?.id ?? '';
        world.others.start(id);
        await world.until('it runs', () => world.cloud.ec2.instance(id)?.state === 'running', 60);
        await world.until('it is stopped', () => world.cloud.ec2.instance(id)?.state === 'stopped', 180);
        expect(world.cloud.elb.targets(arn).map((target) => target.id)).not.toContain(id);
        await whole(world, 1);
      },
      MODELS,
    );

    scenario.slow(
      'it replaces those of an earlier config once the new one was healthy, and terminates all when none are declared',
      async (world) => {
        await world.commit(web(2, { Size: 2 }));
        await whole(world, 2);
        const before = warmOnes(world).map(({ id }) => id);
        const plan = await world.commit(web(2, { Size: 2 }, { ImageId: 'ami-0def' }));
        expect(plan.Plan).not.toContain('warm');
        await world.until(
          'others get ready',
          () => !warmOnes(world).some(({ id }) => before.includes(id)),
          60,
        );
        await whole(world, 2);
        expect(world.members(ID).every(({ imageId }) => imageId === 'ami-0def')).toBe(true);
        const { Plan } = await world.commit(web(2, undefined, { ImageId: 'ami-0def' }));
        expect(Plan).toContain('No more warm instances');
        await world.until('their end', () => warmOnes(world).length === 0, 60);
        await world.settle(ID);
      },
      MODELS,
    );

    scenario(
      'it stops them after the Ready time when their script cannot',
      async (world) => {
        await world.commit(web(1, { Size: 1, Ready: '5m' }));
        await world.settle(ID);
        await world.advance(200);
        expect(warmOnes(world)[0]?.state).toBe('running');
        await world.until('it is stopped', () => warmOnes(world)[0]?.state === 'stopped', 200);
        expect(await eventsOf(world, 'instance.prepared')).toHaveLength(1);
      },
      MODELS,
    );

    scenario.slow(
      'it lets no user set one aside, and terminates them with the group',
      async (world) => {
        await world.commit(web(1, { Size: 1 }));
        await whole(world, 1);
        const Instance = warmOnes(world)[0]?.id ?? '';
        const setAside = { ID, Instance, As: 'standby', Reason: 'to look at it' } as const;
        await expect(world.api('Group.SetAside', setAside)).rejects.toThrow(
          'is in the warm pool and not in service',
        );
        await expect(world.api('Group.DestroyInstances', { ID, Instances: [Instance] })).rejects.toThrow(
          'is in the warm pool and not in service',
        );
        await world.api('Group.ReplaceInstances', { ID, Instances: [Instance] });
        await world.until('its end', () => warmOnes(world).every(({ id }) => id !== Instance), 60);
        await whole(world, 1);
        expect(await world.api('Group.Destroy', { ID })).toMatchObject({ Instances: 2 });
        await world.until('the end of all', () => world.members(ID).length === 0, 120);
        await world.until(
          'its end is known',
          async () => (await world.record(ID)).watch === 'destroyed',
          400,
        );
      },
      MODELS,
    );
  });

export const warmInTrouble = () =>
  describe('warm members in trouble', () => {
    scenario.slow(
      'it launches elsewhere when there is no capacity to start them',
      async (world) => {
        await world.commit(spreadCattle(ID, 3, { flavor: HEALTH, properties: { Warm: { Size: 1 } } }));
        await whole(world, 1);
        const [waiting] = warmOnes(world);
        world.faults.add({ kind: 'no-capacity', zone: waiting?.zone ?? '', forMs: 120_000 });
        await world.api('Group.SetSize', { ID, Size: 4 });
        await world.until('four serve', () => isHealthy(world, 4), 120);
        expect(warmOnes(world).map(({ id }) => id)).toContain(waiting?.id);
        expect(await eventsOf(world, 'launch.failed')).toEqual([
          expect.objectContaining({ instance: waiting?.id }),
        ]);
        await whole(world, 1);
      },
      MODELS,
    );

    scenario.slow(
      'it starts one only once, although the response is lost and commits arrive meanwhile',
      async (world) => {
        await world.commit(web(1, { Size: 1 }));
        await whole(world, 1);
        const [waiting] = warmOnes(world);
        world.faults.add({ kind: 'answer-lost', service: 'EC2', operation: 'StartInstances', forMs: 30_000 });
        await world.api('Group.SetSize', { ID, Size: 2 });
        await world.advance(10);
        await world.commit(web(2, { Size: 1 }, { ImageId: 'ami-0def' }));
        await whole(world, 1);
        expect(world.members(ID).every(({ imageId }) => imageId === 'ami-0def')).toBe(true);
        expect(world.members(ID).map(({ id }) => id)).not.toContain(waiting?.id);
      },
      MODELS,
    );

    scenario.slow(
      'it recognizes them by their tag when the table was lost',
      async (world) => {
        await world.commit(web(2, { Size: 2 }));
        await whole(world, 2);
        const all = world.members(ID).map(({ id }) => id);
        const waiting = warmOnes(world).map(({ id }) => id);
        await world.loseTable();
        await world.commit(web(2, { Size: 2 }));
        await whole(world, 2);
        await world.advance(1200);
        expect(world.members(ID).map(({ id }) => id)).toEqual(all);
        expect(warmOnes(world).map(({ id }) => id)).toEqual(waiting);
        await world.api('Group.SetSize', { ID, Size: 3 });
        await world.until('three serve', () => isHealthy(world, 3), 60);
        expect(world.members(ID).filter(({ id }) => all.includes(id))).toHaveLength(4);
        await whole(world, 2);
      },
      MODELS,
    );

    it.runIf(isThorough)(
      'it continues when its pass dies at any call around a start',
      async () => {
        for (const when of ['before', 'after'] as const)
          for (const operation of ['StartInstances', 'DeleteTags'] as const) {
            const world = await startWorld({ ...MODELS, alone: true });
            try {
              await world.commit(web(1, { Size: 1 }));
              await whole(world, 1);
              const [waiting] = warmOnes(world);
              world.faults.add({ kind: 'crash', when, service: 'EC2', operation, times: 1 });
              await world.api('Group.SetSize', { ID, Size: 2 });
              await world.until('two serve', () => isHealthy(world, 2), 300);
              expect(serving(world).map(({ id }) => id)).toContain(waiting?.id);
              await whole(world, 1);
            } finally {
              await world.stop();
            }
          }
      },
      LIMIT_MS,
    );
  });
