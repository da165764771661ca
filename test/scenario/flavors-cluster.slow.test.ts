import { describe, expect } from 'vitest';
import { ENVIRONMENT_VARIABLES } from '../../lib/core/deployment.js';
import { COMMANDS } from '../support/cluster-commands.js';
import { scenario } from '../support/scenario/scenario.js';
import {
  clusterOf,
  idsOf,
  instancesIn,
  leaderIn,
  told,
  watchMajority,
} from '../support/scenario/scenario-clusters.js';
import { pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ID = 'store';

const spec = (commands: Record<string, string> = {}, size = 3) =>
  pets(
    ID,
    Array.from({ length: size }, (_, at) => `10.0.1.${31 + at}`),
    { plugin: 'cluster', flavor: { ...COMMANDS, ...commands }, properties: { Repair: { Grace: '2m' } } },
  );

/** How a `Members` with this text changes the model's answer, and the reason that it must get. */
const WRONG: Readonly<Record<string, readonly [RegExp, string, string]>> = {
  garbage: [/^output .*/m, 'output Usage: store', 'no complete JSON value'],
  'cut-off text': [/^(output .{90}).*/m, '$1', 'no complete JSON value'],
  'cut-off list': [/\},\{.*\]/, '}]', 'its list'],
  timeout: [/^exit 0/m, 'exit 124', 'timed out'],
  port: [/"10\.0\.1\.31"/, '"10.0.1.31:4647"', 'bare IPv4 address'],
  'exit 1': [/^exit 0/m, 'exit 1', 'exited with 1'],
};

/** A scenario in which those texts have their effect, as has `exit N` in the other commands. `sent` records each command's action. */
const story = (title: string, play: (world: World, sent: string[]) => Promise<void>) =>
  scenario(
    title,
    (world) => {
      const models = world.software();
      const sent: string[] = [];
      world.cloud.ssm.useNodes({
        managed: models.managed,
        runOnNode: async (id, document, parameters, delivery) => {
          const text = (name: string) => Buffer.from(parameters[name]?.[0] ?? '', 'base64').toString();
          sent.push(parameters.Action?.[0] ?? 'Members');
          if (text('Text').startsWith('exit ') && delivery.arrived())
            return { exitCode: Number(text('Text').slice(5)), stdout: '', stderr: '' };
          const result = await models.runOnNode(id, document, parameters, delivery);
          // Only comments follow the first line.
          const wrong = WRONG[text('Members').split('\n', 1)[0] ?? ''];
          return wrong ? { ...result, stdout: result.stdout.replace(wrong[0], wrong[1]) } : result;
        },
      });
      return play(world, sent);
    },
    { models: true, alone: true },
  );

const truth = (world: World) => clusterOf(world, 'cluster');
const health = (world: World) => world.api('Flavor.Healthy', { ID });
const recover = (world: World, Instance = '') => world.api('Flavor.Recover', { ID, Instance, Confirm: ID });

const settled = async (world: World) => {
  await world.settle(ID, 3_600);
  expect(instancesIn(truth(world))).toEqual(idsOf(world, ID));
  return idsOf(world, ID);
};
const committed = async (world: World, document = spec()) => {
  await world.commit(document, { Confirm: true });
  return settled(world);
};

describe('a group of the flavor cluster', () => {
  story('is founded without an alarm, and rolls one member at a time, the leader last', async (world) => {
    await committed(world);
    expect(await told(world, ID, 'cluster.admitted')).toEqual([]);
    const leader = leaderIn(truth(world));
    const wrong = watchMajority(world, 'cluster', 3);
    await committed(world, spec({ Init: 'start anew' }));
    const destroyed = (await world.events(ID)).filter(({ event }) => event === 'instance.destroyed');
    expect(destroyed.sort((a, b) => a.time - b.time).map((it) => it.instance === leader)).toEqual([
      false,
      false,
      true,
    ]);
    expect([wrong, await told(world, ID, 'cluster.quorum-lost')]).toEqual([[], []]);
  });

  story('grows from one to five, one learner at a time, and shrinks', async (world) => {
    await committed(world, spec({}, 1));
    await world.commit(spec({}, 5), { Confirm: true });
    await world.until('five vote', () => {
      const { members } = truth(world);
      expect(members.filter(({ votes }) => !votes).length).toBeLessThan(2);
      return members.filter(({ votes }) => votes).length === 5;
    });
    await settled(world);
    expect(await committed(world)).toHaveLength(3);
    expect(world.software().clusters()).toHaveLength(1);
  });

  story('keeps a member whose Leave refuses', async (world) => {
    const ids = await committed(world, spec({ Leave: 'exit 65' }));
    await world.api('Group.Restart', { ID, Confirm: true });
    await world.advance(300);
    expect(idsOf(world, ID)).toEqual(ids);
    expect(await committed(world)).not.toContain(ids[0]);
  });

  story('admits no successor until Remove has removed its predecessor', async (world, sent) => {
    const [lost = ''] = await committed(world);
    await world.commit(spec({ Members: 'garbage' }));
    world.others.terminate(lost);
    await world.advance(400);
    expect([idsOf(world, ID).length, sent.includes('Remove')]).toEqual([3, false]);
    await world.commit(spec({ Remove: 'exit 1' }));
    await world.advance(400);
    expect([sent.includes('Remove'), sent.includes('Admit')]).toEqual([true, false]);
    const waited = idsOf(world, ID);
    expect(await committed(world)).toEqual(waited);
  });

  story('warns of its commands without showing them, and takes over no other flavor', async (world) => {
    await committed(world);
    const plan = JSON.stringify(await world.commit(spec({ Leave: 'leave -token hunter2' })));
    expect(plan).toContain('depend on your commands (Leave)');
    expect(plan).not.toContain('hunter2');
    await world.commit(pets('plain', ['10.0.1.50']));
    await world.settle('plain');
    const changed = pets('plain', ['10.0.1.50'], { plugin: 'cluster', flavor: COMMANDS });
    await expect(world.commit(changed, { Confirm: true })).rejects.toThrow('cannot take over members');
  });

  story('says which of Stop and Leave a rollout with volumes runs', async (world, sent) => {
    const kept = (commands = {}) =>
      pets(ID, ['10.0.1.31', '10.0.1.32', '10.0.1.33'], {
        plugin: 'cluster',
        flavor: { ...COMMANDS, ...commands },
        instance: { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 20 } } } },
      });
    const warningsOf = async (document: ReturnType<typeof kept>) => {
      const { Warnings } = await world.commit(document, { Confirm: true });
      await world.settle(ID);
      return Warnings.join('\n');
    };
    const actionsOfRestart = async () => {
      sent.length = 0;
      await world.api('Group.Restart', { ID });
      await world.settle(ID);
      return sent.filter((action) => ['Stop', 'Leave'].includes(action));
    };
    await committed(world);
    const WITHOUT_STOP = 'a rollout runs neither Leave nor Stop';
    expect(await warningsOf(kept())).toContain(WITHOUT_STOP);
    expect(await actionsOfRestart()).toEqual([]);
    expect(await warningsOf(kept())).not.toContain(WITHOUT_STOP);
    expect(await warningsOf(kept({ Stop: 'stop' }))).toContain('a rollout runs Stop instead of Leave');
    expect(await actionsOfRestart()).toEqual(['Stop', 'Stop', 'Stop']);
    expect(await warningsOf(kept())).toContain(WITHOUT_STOP);
  });

  story('runs no command under observeOnly, and takes its health from EC2', async (world, sent) => {
    const [lost = ''] = await committed(world);
    await world.advance(200);
    world.plane.redeploy({ [ENVIRONMENT_VARIABLES.observeOnly]: 'true' });
    await world.advance(5);
    sent.length = 0;
    world.others.terminate(lost);
    await world.advance(300);
    expect((await health(world)).Instances.map(({ Reason }) => Reason)).toEqual([
      'status checks pass',
      'status checks pass',
    ]);
    expect(sent).toEqual([]);
    world.plane.redeploy({ [ENVIRONMENT_VARIABLES.observeOnly]: '' });
    await settled(world);
  });
});

describe.each(['members', 'exit 1'])('empty members form no majority, with Members "%s":', (Members) => {
  const lose = async (world: World, count: number) => {
    const ids = await committed(world);
    await world.commit(spec({ Members }));
    for (const id of ids.slice(0, count)) world.others.terminate(id);
    await world.advance(900);
    expect(world.software().clusters()).toMatchObject([{ decides: false }]);
    expect(await told(world, ID, 'cluster.quorum-lost')).toHaveLength(1);
    return ids;
  };

  story('two of three are lost, and Recover continues from the survivor', async (world) => {
    const [, , survivor] = await lose(world, 2);
    await expect(recover(world, survivor)).rejects.toThrow('commit Flavor.Properties.Recover');
    await world.commit(spec({ Recover: 'recover' }));
    for (const empty of idsOf(world, ID).filter((id) => id !== survivor))
      await expect(recover(world, empty)).rejects.toThrow('has no usable data');
    await recover(world, survivor);
    expect(await settled(world)).toContain(survivor);
  });

  story('three of three are lost, and only a recovery founds again', async (world) => {
    await lose(world, 3);
    await world.commit(spec());
    const waiting = idsOf(world, ID);
    expect(await recover(world, waiting[0])).toMatchObject({ AllEnded: true });
    expect(await settled(world)).toEqual(expect.arrayContaining([...waiting]));
  });
});

describe('a recovery', () => {
  story('replaces the other members that still run', async (world) => {
    const [survivor = '', ...others] = await committed(world, spec({ Recover: 'recover' }));
    for (const id of others) world.software().kill(id);
    await world.advance(300);
    await recover(world, survivor);
    expect((await settled(world)).filter((id) => others.includes(id))).toEqual([]);
  });
});

describe('a wrong Members command terminates nothing', () => {
  for (const [Members, [, , reason]] of Object.entries(WRONG))
    story(`after a commit, a restart and a rollback: ${Members}`, async (world, sent) => {
      const ids = await committed(world);
      const expectUntouched = async () => {
        await world.advance(720);
        expect([idsOf(world, ID), [...new Set(sent)]]).toEqual([ids, ['Members']]);
      };
      await world.commit(spec({ Members }));
      await expectUntouched();
      for (const member of (await health(world)).Instances)
        expect(member).toMatchObject({
          Health: 'unknown',
          Reason: expect.stringContaining(reason),
          Output: expect.any(String),
        });
      await world.api('Group.Rollback', { ID, Revision: 1, Confirm: true });
      expect(await settled(world)).toEqual(ids);
      await world.api('Group.Rollback', { ID, Revision: 2, Confirm: true });
      await expectUntouched();
      await world.api('Group.Restart', { ID, Confirm: true });
      await expectUntouched();
      await world.api('Group.Rollback', { ID, Revision: 1, Confirm: true });
      await settled(world);
      expect(world.software().clusters()).toHaveLength(1);
    });

  story('in the first commit', async (world) => {
    await world.commit(spec({ Members: 'garbage' }));
    await world.advance(60);
    const ids = idsOf(world, ID);
    await world.advance(900);
    expect(await committed(world)).toEqual(ids);
  });
});
