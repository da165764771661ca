import { describe, expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import { holdfast } from '../advice/operator.js';
import { leaderGroup } from '../support/leader-group.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle, PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

type Keys = Readonly<Record<string, Json>>;

const ID = 'jenkins';
const OPTIONS = { alone: true, models: true };

/** A group that passes its own check, and a target group whose check gets `answer.code`. */
const setUp = (world: World, { isCattle = false } = {}) => {
  const { elb } = world.cloud;
  const arn = elb.createTargetGroup({ name: 'front', deregistrationDelaySeconds: 10 });
  const answer: { code?: number } = { code: 403 };
  world.before(({ operation }) => {
    if (operation !== 'DescribeTargetHealth') return;
    const failing =
      answer.code === undefined ? undefined : `Health checks failed with these codes: [${answer.code}]`;
    for (const { id } of elb.targets(arn)) elb.setTarget(arn, id, failing);
  });
  const spec = ({ isBalanced = true, run = {} as Keys, repair = {} as Keys } = {}) => {
    const more = {
      run,
      instance: { ...(isBalanced && { TargetGroupARNs: [arn] }) },
      flavor: { HealthCheck: { HTTP: { Port: 8080, Path: '/login' } } },
      properties: { Repair: { UnhealthyTimeout: '2m', ...repair } },
    };
    return isCattle ? cattle(ID, 2, more) : pets(ID, ['main'], more);
  };
  return { arn, answer, spec };
};

describe('the plan of a commit', () => {
  const LINE = 'Members that fail the health check of target group front are replaced';

  scenario(
    'says what a new target group does to members, only where it judges them',
    async (world) => {
      const { arn, answer, spec } = setUp(world);
      const plan = async (Spec: ReturnType<typeof spec>) =>
        JSON.stringify(await world.api('Group.CommitGroup', { Spec, Pretend: true }));
      expect(await plan(spec())).toContain(LINE);
      await world.commit(spec({ isBalanced: false }));
      await world.settle(ID);
      expect(await plan(spec())).toContain(LINE);
      expect(await plan(spec({ repair: { Enabled: false } }))).not.toContain(LINE);
      expect(await plan(leaderGroup('db', { instance: { TargetGroupARNs: [arn] } }))).not.toContain(LINE);
      answer.code = undefined;
      await world.commit(spec());
      await world.settle(ID);
      expect(await plan(spec({ run: { ImageId: 'ami-0def' } }))).not.toContain(LINE);
    },
    OPTIONS,
  );
});

describe('status, when instances fail only their target group,', () => {
  const STEP = /answer the health check of target group front with 40\d/;
  const stepsAfter = async (world: World, minutes: number) => {
    await world.advance(minutes * 60);
    const [entry] = JSON.parse((await holdfast(world, 'status --json')).out).items;
    return (entry.steps as { does: string }[]).map(({ does }) => does);
  };
  const heals = async (world: World, answer: { code?: number }) => {
    answer.code = undefined;
    if ((await world.record(ID)).rollout?.status === 'paused') await holdfast(world, `group resume ${ID}`);
    await world.settle(ID, 3_600);
  };

  for (const isCattle of [false, true]) {
    const kind = isCattle ? 'cattle' : 'a pet';
    scenario(
      `names that check first for a first deployment of ${kind}`,
      async (world) => {
        const { answer, spec } = setUp(world, { isCattle });
        await world.commit(spec());
        for (const minutes of [18, 10]) expect((await stepsAfter(world, minutes))[0]).toMatch(STEP);
        await heals(world, answer);
      },
      OPTIONS,
    );

    scenario(
      `names that check first for a target group that is added to ${kind}`,
      async (world) => {
        const { answer, spec } = setUp(world, { isCattle });
        await world.commit(spec({ isBalanced: false }));
        await world.settle(ID);
        await world.commit(spec());
        expect((await stepsAfter(world, 30))[0]).toMatch(STEP);
        await heals(world, answer);
      },
      OPTIONS,
    );
  }

  scenario(
    'names that check first, and loses no member, if the target group is added to a cluster',
    async (world) => {
      const { arn, answer } = setUp(world);
      const etcd = (instance = {}) => pets(ID, PET_ADDRESSES, { plugin: 'etcd', instance });
      await world.commit(etcd());
      await world.settle(ID);
      const before = world.members(ID).map(({ id }) => id);
      await world.commit(etcd({ TargetGroupARNs: [arn] }));
      expect((await stepsAfter(world, 12))[0]).toMatch(STEP);
      await heals(world, answer);
      expect(world.members(ID).map(({ id }) => id)).toEqual(before);
    },
    OPTIONS,
  );

  scenario(
    'offers the rollback of a release before that check',
    async (world) => {
      const { answer, spec } = setUp(world, { isCattle: true });
      answer.code = undefined;
      await world.commit(spec());
      await world.settle(ID);
      const { elb, ec2 } = world.cloud;
      const [{ arn = '' } = {}] = elb.targetGroups();
      world.before(({ operation }) => {
        if (operation !== 'DescribeTargetHealth') return;
        for (const { id } of elb.targets(arn))
          if (ec2.instance(id)?.imageId === 'ami-0def')
            elb.setTarget(arn, id, 'Health checks failed with these codes: [404]');
      });
      await world.commit(spec({ run: { ImageId: 'ami-0def' } }));
      const steps = await stepsAfter(world, 25);
      expect(steps.slice(0, 2)).toEqual([
        expect.stringContaining('last revision'),
        expect.stringMatching(STEP),
      ]);
      await holdfast(world, `group rollback ${ID} --yes`);
      await world.settle(ID, 1_800);
    },
    OPTIONS,
  );

  scenario(
    'does not blame the check for a server error',
    async (world) => {
      const { answer, spec } = setUp(world);
      answer.code = 503;
      await world.commit(spec());
      expect((await stepsAfter(world, 30)).join()).not.toContain('target group');
      await heals(world, answer);
    },
    OPTIONS,
  );
});
