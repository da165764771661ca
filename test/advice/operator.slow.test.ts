import { describe, expect, it, onTestFinished } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import type { CauseKind } from '../../lib/core/problem/cause.js';
import { adviceToRollBack } from '../../lib/core/state/advice/step.js';
import { ADVICE_BY_CAUSE } from '../../lib/core/state/advice/steps-for.js';
import { EVERY_CAPABILITY } from '../support/memory-instances.js';
import { onPlugin, pluginPlane } from '../support/plugin-plane.js';
import { scenario } from '../support/scenario/scenario.js';
import { spreadCattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';
import { CLUSTER_STORIES, PARTITION } from './cluster-stories.js';
import { DATA_STORIES } from './data-stories.js';
import { FREEZE, GROUP_STORIES } from './group-stories.js';
import { LAUNCH_STORIES } from './launch-stories.js';
import { LEADER_STORIES } from './leader-stories.js';
import { MEMBER_STORIES } from './member-stories.js';
import { followAdvice, holdfast, untilReported } from './operator.js';
import { RESTORE_STORIES } from './restore-stories.js';
import { SHARD_STORIES } from './shard-stories.js';
import { type Ec2Story, ID, start } from './story.js';

const STORIES = Object.entries({
  ...LAUNCH_STORIES,
  ...MEMBER_STORIES,
  ...CLUSTER_STORIES,
  ...LEADER_STORIES,
  ...SHARD_STORIES,
  ...DATA_STORIES,
  ...RESTORE_STORIES,
  ...GROUP_STORIES,
}).flatMap(([cause, stories]) =>
  [stories]
    .flat()
    .map((story, index) => ({ cause, story, title: `${cause} (${index + 1}): ${story.steps.join(', ')}` })),
);
const OPTIONS = { alone: true, models: true };

const begin = async (world: World, cause: string, story: Ec2Story) => {
  const remedies = await story.begin(world, story.group ? await start(world, story.group) : ['', '', '']);
  await untilReported(world, cause);
  return remedies;
};

it('has a story for every cause', () => {
  expect(new Set(STORIES.map(({ cause }) => cause))).toEqual(new Set(Object.keys(ADVICE_BY_CAUSE)));
});

describe('an operator who follows `status` ends the incident', () => {
  for (const { cause, story, title } of STORIES) {
    if ('onPlugin' in story) {
      it(title, async () => {
        const given = await pluginPlane(EVERY_CAPABILITY);
        await given.start(onPlugin(ID, 2));
        const before = given.ids();
        const remedies = story.onPlugin(given);
        await untilReported(given.plane, cause);
        expect(await followAdvice(given.plane, remedies)).toEqual(story.steps);
        expect(given.ids()).toEqual(before);
      });
      continue;
    }
    scenario(
      title,
      async (world) => {
        const remedies = await begin(world, cause, story);
        const { out, exitCode } = await holdfast(world, 'status');
        expect(exitCode, out).toBe(story.isNotice ? 0 : 6);
        const entries = Number(!story.isNotice);
        expect(out.match(/^\S.* \((?:blocked|warning)\)/gm) ?? [], out).toHaveLength(entries);
        expect(out).not.toMatch(
          /All is well|undefined|not done: |waits: |holds back|launch \d+[:,]|\dT\d\d:/,
        );
        if (story.shows) expect(out.replace(/\s+/g, ' ')).toMatch(story.shows);
        if (story.omits) expect(out.replace(/\s+/g, ' ')).not.toMatch(story.omits);
        if (story.staysConverged)
          expect((await holdfast(world, `group wait ${ID} --timeout 10s`)).exitCode).toBe(0);

        expect(await followAdvice(world, remedies), out).toEqual(story.steps);
        await world.settle(ID, story.standInSeconds ?? 60);
        expect(
          world
            .software()
            .clusters()
            .filter(({ decides }) => decides).length,
          'clusters',
        ).toBeLessThanOrEqual(1);
        if (story.event)
          expect((await world.events(ID)).filter(({ event }) => event === story.event)).toHaveLength(1);
      },
      { ...OPTIONS, except: story.except },
    );
  }
});

describe('the operator fails when the advice of two causes is swapped', () => {
  const swaps: readonly [CauseKind, CauseKind, Ec2Story, string][] = [
    ['quorum-lost', 'majority-terminated', PARTITION, 'loses data needlessly'],
    ['frozen', 'throttled', FREEZE, 'the advice did not end the incident'],
  ];
  for (const [one, other, story, error] of swaps)
    scenario(
      `${one} and ${other}`,
      async (world) => {
        const original = { ...ADVICE_BY_CAUSE };
        onTestFinished(() => void Object.assign(ADVICE_BY_CAUSE, original));
        Object.assign(ADVICE_BY_CAUSE, { [one]: original[other], [other]: original[one] });
        await expect(followAdvice(world, await begin(world, one, story))).rejects.toThrow(error);
      },
      OPTIONS,
    );
});

scenario(
  'the operator fails when a command that it does not take would be refused',
  async (world) => {
    const original = { ...ADVICE_BY_CAUSE };
    onTestFinished(() => void Object.assign(ADVICE_BY_CAUSE, original));
    const frozen: typeof ADVICE_BY_CAUSE.frozen = (it) => [
      ...original.frozen(it),
      adviceToRollBack({ ...it, canRollBack: true }),
    ];
    Object.assign(ADVICE_BY_CAUSE, { frozen });
    await expect(followAdvice(world, await begin(world, 'frozen', FREEZE))).rejects.toThrow(
      'which is refused',
    );
  },
  OPTIONS,
);

scenario(
  'a freeze comes before a blocked group only if it is of that group or of the fleet',
  async (world) => {
    for (const id of ['batch', 'shop']) await start(world, spreadCattle(id, 1));
    await world.api('Group.Freeze', { ID: 'batch', Reason: 'release' });
    world.faults.add({ kind: 'no-capacity' });
    world.others.terminate(world.members('shop')[0]?.id ?? '');
    await untilReported(world, 'no-capacity');
    const order = async () =>
      JSON.parse((await holdfast(world, 'status --json')).out).items.map(
        ({ group = 'fleet', name }: Record<string, string>) => `${group} ${name}`,
      );
    expect(await order()).toEqual(['shop no capacity', 'batch freeze']);
    await world.api('Group.Freeze', { ID: 'shop', Reason: 'incident' });
    await world.advance(10);
    const frozen = await order();
    expect([frozen[0], frozen.at(-1)]).toEqual(['shop freeze', 'batch freeze']);
    await world.api('Group.Freeze', { Reason: 'audit' });
    expect((await order())[0]).toBe('fleet freeze');
  },
  { alone: true },
);

for (const missing of ['ami-0abc', 'holdfast'])
  scenario(
    `the plan of a fix says that places wait for its canary when ${missing} is gone`,
    async (world) => {
      const properties = { Repair: { MaxUnhealthy: 3 } };
      const members = await start(world, spreadCattle(ID, 3, { run: { KeyName: 'holdfast' }, properties }));
      world.faults.add({ kind: 'deleted', id: missing });
      for (const id of members.slice(1)) world.others.terminate(id);
      await world.advance(240);
      const { Plan } = await world.commit(spreadCattle(ID, 3, { run: { ImageId: 'ami-0def' }, properties }));
      expect(Plan).toContain('wait until this config is verified, because revision 1 cannot be launched');
      expect(Plan).not.toContain('launched from revision 1');
      await world.advance(30);
      expect(world.members(ID).map(({ imageId }) => imageId)).toEqual(['ami-0abc', 'ami-0def']);
      await world.settle(ID);
    },
    { alone: true },
  );

scenario(
  '45 groups without capacity fit on a screen of 24 lines',
  async (world) => {
    world.faults.add({ kind: 'no-capacity' });
    for (let n = 0; n < 45; n += 1)
      await world.commit(
        spreadCattle(`service-${n}`, 1, { instance: { Subnets: [`subnet-${1 + (n % 3)}`] } }),
      );
    await world.advance(150);
    // The groups retry in this time, and wait for their turns to call EC2.
    for (let checks = 0; checks < 10; checks += 1) {
      await world.advance(10);
      const { out } = await holdfast(world, 'status', { tty: true, columns: 80 });
      expect(out).toMatch(/^45 groups: no capacity \(blocked\)\n {2}0 of 45 healthy\n {2}t3.small in /);
      expect(out.trimEnd().split('\n').length, out).toBeLessThanOrEqual(24);
    }
    expect(JSON.parse((await holdfast(world, 'status --json')).out).items).toHaveLength(45);
  },
  { alone: true },
);

scenario(
  '`status` says what a rollout waits for, and since when',
  async (world) => {
    await start(world, spreadCattle(ID, 2));
    await world.commit(spreadCattle(ID, 2, { run: { ImageId: 'ami-0def' } }));
    await world.advance(30);
    expect((await holdfast(world, 'status')).out).toMatch(
      /^app: updating since 2026-01-01 00:01:\d\d UTC\n.*0 of 2 done; waiting for 1 new instance\s+to become healthy\n/,
    );
  },
  { alone: true },
);

scenario(
  'an unknown load is reported after 15 minutes, but not the CPU use of an empty group',
  async (world) => {
    const scaling = (id: string, ...Track: Json[]) =>
      spreadCattle(id, 0, { properties: { Scaling: { Min: 0, Max: 2, Track } } });
    await start(
      world,
      scaling(
        'idle',
        { CPU: 60 },
        { Metric: { Namespace: 'App', Name: 'Idle', Stat: 'Sum', WhenMissing: 'zero' }, PerInstance: 1 },
      ),
    );
    await start(
      world,
      scaling(ID, { Metric: { Namespace: 'App', Name: 'Jobs', Stat: 'Sum' }, PerInstance: 1 }),
    );
    await world.advance(14 * 60);
    expect((await holdfast(world, 'status')).exitCode).toBe(0);
    expect((await holdfast(world, `group describe ${ID}`)).out).toContain(
      'no load data since 2026-01-01 00:00',
    );
    await world.advance(150);
    const { items } = JSON.parse((await holdfast(world, 'status --json')).out);
    expect(items).toMatchObject([{ group: ID, name: 'load unknown' }]);
  },
  { alone: true },
);
