import { describe, expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import { accessDenied } from '../../lib/local/service-errors.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ID = 'web';
const ELB = 'Elastic Load Balancing v2';
const OPTIONS = { alone: true };

/** A converged group in two target groups, of which the second refuses deregistrations until `allow` is called. */
const setup = async (world: World, Updating: Record<string, Json> = {}) => {
  const arns = ['open', 'closed'].map((name) =>
    world.cloud.elb.createTargetGroup({ name, deregistrationDelaySeconds: 30 }),
  );
  const spec = (size: number, ImageId = 'ami-0abc') =>
    cattle(ID, size, {
      run: { ImageId },
      instance: { TargetGroupARNs: arns },
      properties: { Updating: { DrainTimeout: '2m', ...Updating } },
    });
  await world.commit(spec(3));
  await world.settle(ID);
  const allow = world.before(({ operation, input }) => {
    if (operation === 'DeregisterTargets' && Object(input).TargetGroupArn === arns[1])
      throw accessDenied(ELB, 'not authorized');
  });
  const serving = (id: string) =>
    world.cloud.elb
      .targetGroups()
      .map(({ arn }) => arn)
      .filter((arn) => world.cloud.elb.targets(arn).some((it) => it.id === id && it.state === 'healthy'));
  const cut: string[] = [];
  world.before(({ operation, input }) => {
    if (operation === 'TerminateInstances')
      cut.push(...Object(input).InstanceIds.filter((id: string) => serving(id).length > 0));
  });
  const members = world.members(ID).map(({ id }) => id);
  const reasons = async (name: string) =>
    (await world.events(ID)).filter(({ event }) => event === name).map(({ reason }) => reason);
  const problems = async () => ((await world.view(ID)).State?.Problems ?? []).map(({ Name }) => Name);
  return { arns, spec, allow, serving, cut, members, first: members[0] ?? '', reasons, problems };
};

describe('a deregistration that is refused', () => {
  const voluntary = [
    ['a rollout', {}, 3, 'ami-0def'],
    ['a rollout with a surge', { MaxSurge: 3, MaxUnavailable: 0, OnFailure: 'rollback' }, 3, 'ami-0def'],
    ['a scale-in', {}, 2, 'ami-0abc'],
  ] as const;
  for (const [name, updating, size, image] of voluntary)
    scenario(
      `holds ${name} with its members in all target groups, until it is accepted`,
      async (world) => {
        const { arns, spec, allow, serving, cut, members, reasons, problems } = await setup(world, updating);
        await world.commit(spec(size, image));
        await world.advance(8 * 60);
        for (let minute = 0; minute < 8; minute += 1) {
          await world.advance(60);
          expect(members.map(serving)).toEqual([arns, arns, arns]);
          expect(await problems()).toContain('deregistration refused');
        }
        expect((await reasons('instance.kept'))[0]).toMatch(/target group closed refuses .*not authorized/);
        expect([await reasons('instance.deregistered'), await reasons('rollout.succeeded')]).toEqual([
          [],
          [],
        ]);
        allow();
        await world.settle(ID, 1_200);
        expect(world.members(ID).map(({ imageId }) => imageId)).toEqual(Array(size).fill(image));
        expect([cut, await problems()]).toEqual([[], []]);
      },
      OPTIONS,
    );

  const forced: Record<string, (world: World, member: string) => unknown> = {
    'a named member': (world, member) => world.api('Group.ReplaceInstances', { ID, Instances: [member] }),
    'a repair': (world, member) => world.others.impair(member),
    'a destroy': (world) => world.api('Group.Destroy', { ID }),
  };
  for (const [name, begin] of Object.entries(forced))
    scenario(
      `does not hold ${name}, whose event says that connections were cut`,
      async (world) => {
        const { first, reasons } = await setup(world);
        await begin(world, first);
        await world.until('its end', () => world.members(ID).every(({ id }) => id !== first), 1_200);
        expect((await reasons('instance.destroyed'))[0]).toMatch(/connections were cut, .*not authorized/);
        expect(await reasons('instance.kept')).toEqual([]);
      },
      OPTIONS,
    );

  scenario(
    'does not hold an interrupted member',
    async (world) => {
      const arn = world.cloud.elb.createTargetGroup({ name: 'web' });
      const run = { InstanceMarketOptions: { MarketType: 'spot' } };
      await world.commit(cattle(ID, 2, { run, instance: { TargetGroupARNs: [arn] } }));
      await world.settle(ID);
      world.faults.add({ kind: 'throttle', service: ELB, operation: 'DeregisterTargets' });
      world.others.interruptSpot(world.members(ID)[0]?.id ?? '');
      await world.advance(300);
      const events = (await world.events(ID)).filter(({ event }) => /destroyed|kept/.test(event));
      expect(events[0]?.reason).toContain('connections were cut');
      await world.settle(ID);
    },
    OPTIONS,
  );

  scenario(
    'ends when its target group is deleted',
    async (world) => {
      const { arns, spec, members } = await setup(world);
      await world.commit(spec(2));
      await world.advance(60);
      world.cloud.elb.deleteTargetGroup(arns[1] ?? '');
      await world.advance(180);
      expect(world.members(ID)).toHaveLength(members.length - 1);
    },
    OPTIONS,
  );

  scenario(
    'is forgotten when the scale-in is cancelled',
    async (world) => {
      const { spec, problems } = await setup(world);
      await world.commit(spec(2));
      await world.advance(150);
      await world.commit(spec(3));
      await world.settle(ID, 90);
      expect(await problems()).toEqual([]);
    },
    OPTIONS,
  );

  scenario(
    'leaves the member in all target groups at an unwatch',
    async (world) => {
      const { arns, spec, members, serving } = await setup(world);
      await world.commit(spec(2));
      await world.advance(60);
      await world.api('Group.Unwatch', { ID });
      await world.advance(300);
      expect([(await world.view(ID)).Watch, ...members.map(serving)]).toEqual(['free', arns, arns, arns]);
    },
    OPTIONS,
  );

  for (const As of ['standby', 'detached'] as const)
    scenario(
      `is reported for a member that is to be ${As}, and is retried`,
      async (world) => {
        const { first, allow, serving, reasons, problems } = await setup(world);
        await world.api('Group.SetAside', { ID, Instance: first, As, Reason: 'test' });
        await world.advance(15 * 60);
        expect(await problems()).toEqual(['deregistration refused']);
        expect([await reasons('instance.deregistered'), await reasons('instance.detached')]).toEqual([
          [],
          [],
        ]);
        allow();
        await world.advance(300);
        expect([serving(first), await problems()]).toEqual([[], []]);
        expect(await reasons('instance.detached')).toHaveLength(Number(As === 'detached'));
      },
      { ...OPTIONS, except: { ceilings: true } },
    );
});
