import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import type { Json } from '../../lib/core/base/json.js';
import { addAccountResource } from '../../lib/local/account/account.js';
import { holdfast } from '../advice/operator.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle, pets } from '../support/scenario/scenario-specs.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import { HOOK_FUNCTION } from '../support/scenario/scenario-template.js';
import type { World } from '../support/world.js';

type Keys = Readonly<Record<string, Json>>;

const ALONE = { alone: true, cloud: { pages: 'real' }, allows: () => true } as const;
const SUCCESS = { Status: 'SUCCESS' };

/** A resource that waits for up to ten minutes, after its Create. */
async function deployed(world: World, first: SpecDocument, more = {}) {
  const send = stackResource(world, 'Prod/Web', first, { Wait: 'true', TimeoutSeconds: '600', ...more });
  const timed = async (...request: Parameters<typeof send>) => {
    const start = world.now();
    return { ...(await send(...request)), minutes: Math.round((world.now() - start) / 60_000) };
  };
  expect(await send('Create')).toMatchObject(SUCCESS);
  return {
    timed,
    update: (spec: SpecDocument) => timed('Update', { spec }),
    rollBack: () => timed('Update', { spec: first, rollsBack: true }),
  };
}

const status = async (world: World) => {
  await world.advance(60);
  return (await holdfast(world, 'status')).out.replace(/\s+/g, ' ');
};
const notRestored = async (world: World) =>
  (await world.events('web'))
    .filter(({ event }) => event === 'group.not-restored')
    .map(({ reason }) => reason);
const idsOf = (world: World) => world.members('web').map(({ id }) => id);

describe('a rollback that is refused', () => {
  const web = (ImageId: string, size: number, properties: Keys = {}) =>
    cattle('web', size, { run: { ImageId }, properties });

  scenario(
    'keeps the config whose predecessor has lost its image, undoes the rest, and says so until a commit',
    async (world) => {
      const { update, rollBack } = await deployed(world, web('ami-0abc', 1));
      await update(web('ami-0def', 2, { Alarm: true }));
      world.faults.add({ kind: 'deleted', id: 'ami-0abc' });
      expect(await rollBack()).toMatchObject(SUCCESS);
      expect((await world.api('Group.Inspect', { ID: 'web' })).Spec).toEqual(web('ami-0def', 1));
      expect(await notRestored(world)).toEqual([expect.stringMatching(/restore Instance: .*InvalidAMIID/s)]);
      expect(await status(world)).toMatch(/differs from stack.*could not restore Instance/);

      await update(web('ami-0def', 1, { Alarm: true }));
      expect(await status(world)).not.toContain('differs from stack');
      await rollBack();
      expect(await status(world)).toContain('differs from stack');
      await world.commit(web('ami-0def', 1));
      expect(await status(world)).not.toContain('differs from stack');
    },
    ALONE,
  );

  scenario(
    'keeps a protected size that has launched, and undoes one that has not',
    async (world) => {
      const sized = (size: number) => web('ami-0abc', size, { Protect: true });
      const { update, rollBack } = await deployed(world, sized(1));
      const shortage = world.faults.add({ kind: 'no-capacity' });
      expect(await update(sized(2))).toMatchObject({ Status: 'FAILED' });
      expect(await rollBack()).toMatchObject(SUCCESS);
      expect((await world.view('web')).Declared).toBe(1);
      world.faults.remove(shortage);
      await world.advance(900);
      await update(sized(2));
      const before = idsOf(world);
      expect(await rollBack()).toMatchObject(SUCCESS);
      expect(await status(world)).toContain('could not restore Allocation');
      expect([before.length, idsOf(world)]).toEqual([2, before]);
    },
    ALONE,
  );
});

describe('a rollback that cannot converge', () => {
  const web = (Name: string, run: Keys = {}, properties: Keys = {}) =>
    cattle('web', 1, { run: { IamInstanceProfile: { Name }, ...run }, properties });
  const freeze = (world: World) => world.api('Group.Freeze', { ID: 'web', Reason: 'incident' });
  const KEEPS_ROLE = { Status: 'FAILED', Reason: expect.stringMatching(/role.*continue-update-rollback/) };

  scenario(
    'succeeds at its deadline, with an event',
    async (world) => {
      const { update, rollBack } = await deployed(world, web('old'));
      await update(web('old', { InstanceType: 't3.large' }));
      await freeze(world);
      expect(await rollBack()).toMatchObject({ ...SUCCESS, minutes: 10 });
      expect(await notRestored(world)).toEqual([expect.stringContaining('frozen')]);
    },
    ALONE,
  );

  scenario(
    'fails once while an instance has the withdrawn role',
    async (world) => {
      const { update, rollBack } = await deployed(world, web('old'));
      await update(web('new'));
      await freeze(world);
      expect(await rollBack()).toMatchObject(KEEPS_ROLE);
      expect(await rollBack()).toMatchObject({ ...SUCCESS, minutes: 0 });
    },
    ALONE,
  );

  scenario(
    "fails once for that role after a user's own rollback too",
    async (world) => {
      const { update, rollBack } = await deployed(world, web('old'));
      await update(web('new'));
      await freeze(world);
      await world.api('Group.Rollback', { ID: 'web' });
      expect(await rollBack()).toMatchObject(KEEPS_ROLE);
      expect(await rollBack()).toMatchObject(SUCCESS);
    },
    ALONE,
  );

  scenario(
    'succeeds if no instance has launched with the withdrawn role',
    async (world) => {
      const { update, rollBack } = await deployed(world, web('old'));
      await freeze(world);
      await world.commit(web('old', { InstanceType: 't3.large' }));
      await update(web('new'));
      expect(await rollBack()).toMatchObject(SUCCESS);
    },
    ALONE,
  );

  scenario(
    'fails once for a new launch template beside a profile only if the group keeps that config',
    async (world) => {
      await addAccountResource(world.cloud, 'launch-templates', 'lt-0a1', {});
      const next = web('old', { ImageId: 'ami-0def', LaunchTemplate: { LaunchTemplateId: 'lt-0a1' } });
      const { update, rollBack } = await deployed(world, web('old'), { Wait: 'false' });
      expect([await update(next), await rollBack()]).toMatchObject([SUCCESS, SUCCESS]);
      await update(next);
      world.faults.add({ kind: 'deleted', id: 'ami-0abc' });
      expect([await rollBack(), await rollBack()]).toMatchObject([KEEPS_ROLE, SUCCESS]);
    },
    ALONE,
  );

  const WINDOW = { Updating: { MaintenanceWindows: [{ Cron: '0 0 * * *', Duration: '15m' }] } };
  const fromTemplate = (LaunchTemplateId: string, Version: string, properties: Keys = {}, run: Keys = {}) =>
    cattle('web', 1, { run: { LaunchTemplate: { LaunchTemplateId, Version }, ...run }, properties });
  const withTemplates = async (world: World, properties: Keys = {}) => {
    await addAccountResource(world.cloud, 'launch-templates', 'lt-0a1', {
      versions: [{}, { EbsOptimized: true }],
    });
    await addAccountResource(world.cloud, 'launch-templates', 'lt-0b2', {});
    return deployed(world, fromTemplate('lt-0a1', '1', properties));
  };

  for (const [title, next, answers] of [
    ["succeeds after a launch template's new version", ['lt-0a1', '2'], [SUCCESS]],
    ['fails once after another launch template', ['lt-0b2', '1'], [KEEPS_ROLE, SUCCESS]],
  ] as const)
    scenario(
      `${title}, when the maintenance window has closed`,
      async (world) => {
        const { update, rollBack } = await withTemplates(world, WINDOW);
        expect(await update(fromTemplate(next[0], next[1], WINDOW))).toMatchObject(SUCCESS);
        const updated = idsOf(world);
        await world.advance(900);
        for (const answer of answers) expect(await rollBack()).toMatchObject(answer);
        expect(idsOf(world)).toEqual(updated);
        expect((await world.api('Group.Inspect', { ID: 'web' })).Spec).toEqual(
          fromTemplate('lt-0a1', '1', WINDOW),
        );
      },
      ALONE,
    );

  scenario(
    "succeeds after a launch template's new version, when a user has edited the config",
    async (world) => {
      const { update, rollBack } = await withTemplates(world);
      await update(fromTemplate('lt-0a1', '2'));
      await world.commit(fromTemplate('lt-0a1', '2', {}, { InstanceType: 't3.large' }));
      await world.settle('web', 1800);
      expect(await rollBack()).toMatchObject(SUCCESS);
    },
    ALONE,
  );

  scenario(
    'fails once if the group keeps the withdrawn role, even without a wait',
    async (world) => {
      const { update, rollBack } = await deployed(world, web('old'), { Wait: 'false' });
      await update(web('new', { ImageId: 'ami-0def' }));
      world.faults.add({ kind: 'deleted', id: 'ami-0abc' });
      expect(await rollBack()).toMatchObject(KEEPS_ROLE);
      expect(await rollBack()).toMatchObject(SUCCESS);
    },
    ALONE,
  );
});

describe('while a member is down', () => {
  const web = (properties: Keys = {}, run: Keys = {}) => pets('web', ['a', 'b'], { run, properties });
  const withMemberDown = async (world: World) => {
    const stack = await deployed(world, web());
    world.faults.add({ kind: 'no-capacity' });
    for (const id of idsOf(world).slice(0, 1)) world.others.terminate(id);
    await world.advance(120);
    return stack;
  };

  scenario(
    'a new tag is deployed after a minute, and a new config waits, fails and rolls back',
    async (world) => {
      const { update, timed } = await withMemberDown(world);
      const tagged = web({ Tags: { team: 'shop' } });
      expect(await update(tagged)).toMatchObject({ ...SUCCESS, minutes: 1 });
      expect(await update(web({}, { InstanceType: 't3.large' }))).toMatchObject({ Status: 'FAILED' });
      expect(await timed('Update', { spec: tagged, rollsBack: true })).toMatchObject(SUCCESS);
    },
    ALONE,
  );

  scenario(
    "a new tag waits if it overwrites a user's config",
    async (world) => {
      const { update } = await deployed(world, web());
      await world.commit(web({}, { InstanceType: 't3.large' }));
      await world.settle('web', 1800);
      world.faults.add({ kind: 'no-capacity' });
      for (const id of idsOf(world).slice(0, 1)) world.others.terminate(id);
      await world.advance(120);
      expect(await update(web({ Tags: { team: 'shop' } }))).toMatchObject({ Status: 'FAILED' });
    },
    ALONE,
  );
});

scenario(
  'a permission for a hook that arrives late fails no update',
  async (world) => {
    const { update } = await deployed(world, cattle('web', 1));
    world.cloud.registerFunction('save-logs', async () => ({}), { timeoutSeconds: 3, memoryMegabytes: 128 });
    world.faults.add({
      kind: 'deny',
      service: 'Lambda',
      operation: 'Invoke',
      function: 'group-api',
      forMs: 60_000,
    });
    const properties = { Hooks: { BeforeEnd: { Function: HOOK_FUNCTION } } };
    expect(await update(cattle('web', 1, { properties }))).toMatchObject({ ...SUCCESS, minutes: 1 });
  },
  ALONE,
);

describe('the Delete of a group with network interfaces', () => {
  const destroyed = async (world: World, shutdownMinutes: number) => {
    await addAccountResource(world.cloud, 'network-interfaces', 'eni-0a1', {
      subnet: 'subnet-1',
      address: '10.0.1.30',
    });
    const RunInstancesInput = { ImageId: 'ami-0abc', InstanceType: 't3.small' };
    const instance = { RunInstancesInput, NetworkInterfaceIds: { a: 'eni-0a1' } };
    const { timed } = await deployed(world, pets('web', ['a'], { instance }), { TimeoutSeconds: '3300' });
    world.faults.add({ kind: 'slow-shutdown', ms: shutdownMinutes * 60_000 });
    const { Status, minutes } = await timed('Delete');
    return { Status, minutes, states: world.cloud.ec2.instances().map(({ state }) => state) };
  };

  scenario(
    'ends when its instances are terminated',
    async (world) => {
      const { minutes, ...rest } = await destroyed(world, 3);
      expect(rest).toEqual({ ...SUCCESS, states: ['terminated'] });
      expect(minutes).toBeLessThan(6);
    },
    ALONE,
  );

  scenario(
    'ends after 20 minutes if a termination is stuck',
    async (world) => {
      const { minutes, ...rest } = await destroyed(world, 120);
      expect(rest).toEqual({ ...SUCCESS, states: ['shutting-down'] });
      expect([20, 21]).toContain(minutes);
    },
    ALONE,
  );

  scenario(
    "succeeds at an earlier deadline, and has deleted the cluster's parameters by then",
    async (world) => {
      const address = '10.0.1.30';
      await addAccountResource(world.cloud, 'network-interfaces', 'eni-0a1', { subnet: 'subnet-1', address });
      const RunInstancesInput = { ImageId: 'ami-0abc', InstanceType: 't3.small' };
      const instance = { RunInstancesInput, NetworkInterfaceIds: { [address]: 'eni-0a1' } };
      const etcd = pets('web', [address], { instance, plugin: 'etcd', flavor: { Cluster: 'web' } });
      const { timed } = await deployed(world, etcd, { TimeoutSeconds: '300' });
      const ca = () => world.cloud.ssm.value(`/holdfast/${world.plane.stack}/web/ids/ca.crt`);
      expect(ca()).toBeDefined();
      world.faults.add({ kind: 'slow-shutdown', ms: 30 * 60_000 });
      expect(await timed('Delete')).toMatchObject({ ...SUCCESS, minutes: 5 });
      expect(ca()).toBeUndefined();
    },
    { ...ALONE, models: true },
  );
});
