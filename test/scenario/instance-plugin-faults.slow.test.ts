import { describe, expect, it } from 'vitest';
import type { InstanceCapabilities } from '../../lib/core/spec/instance-rpc.js';
import type { LambdaHandler } from '../../lib/local/lambda/invoke-function.js';
import { EVERY_CAPABILITY, memoryInstances } from '../support/memory-instances.js';
import { onPlugin, pluginPlane, runModels } from '../support/plugin-plane.js';
import { cattle } from '../support/scenario/scenario-specs.js';

const INFRAKIT = undefined;
const KINDS: readonly (readonly [string, InstanceCapabilities | undefined])[] = [
  ['every capability', EVERY_CAPABILITY],
  ['no capability', INFRAKIT],
];

describe('a launch whose response is lost', () => {
  it.each(KINDS)('creates one instance, on a plugin with %s', async (_, capabilities) => {
    const { plugin, commit, converged, ids } = await pluginPlane(capabilities);
    Object.assign(plugin.wrong, { provision: 'unanswered', lagMs: 90_000 });
    await commit(onPlugin('web', 1));
    await converged('web');
    expect(ids()).toEqual(['vm-001']);
    const calls = plugin.callsOf('Instance.Provision').map(({ params }) => JSON.stringify(params));
    expect(new Set(calls).size).toBe(1);
    expect(calls.length > 1).toBe(capabilities !== INFRAKIT);
  });

  it('holds its slot for ProvisionSeconds plus six minutes, and then counts as failed', async () => {
    const { plugin, commit, converged, minutes, view, events, ids } = await pluginPlane({
      ProvisionSeconds: 120,
    });
    plugin.wrong.provision = 'lost';
    await commit(onPlugin('web', 1));
    await minutes(1);
    plugin.wrong.provision = undefined;
    await minutes(6.5);
    expect(ids()).toEqual([]);
    expect((await view('web')).OpenOrders[0]?.Reason).toContain('it ran out of memory');
    await converged('web', 3);
    expect((await events('web', 'launch.failed')).map(({ Reason }) => Reason)).toEqual([
      'acme/metal failed: Error: it ran out of memory; no instance has appeared',
    ]);
  });

  it('makes an instance that appears late a surplus member', async () => {
    const { plugin, commit, converged, minutes, view, ids } = await pluginPlane(INFRAKIT);
    Object.assign(plugin.wrong, { provision: 'creates-and-fails', hidden: new Set(['vm-001']) });
    await commit(onPlugin('web', 1));
    await minutes(0.5);
    plugin.wrong.provision = undefined;
    await converged('web');
    expect(ids()).toEqual(['vm-001', 'vm-002']);
    plugin.wrong.hidden = new Set();
    await minutes(9);
    expect([ids().length, await view('web')]).toMatchObject([1, { Converged: true, Foreign: [] }]);
  });
});

describe('an error of Provision', () => {
  it.each([
    ['refused', 'launches failing'],
    ['fails', 'launches failing'],
    ['no-room', 'no capacity'],
  ] as const)("%s is reported as %s with the plugin's message", async (provision, state) => {
    const { plugin, commit, converged, minutes, view } = await pluginPlane(EVERY_CAPABILITY);
    plugin.wrong.provision = provision;
    await commit(onPlugin('web', 1));
    await minutes(3);
    expect((await view('web')).State).toMatchObject({
      Name: state,
      Cause: expect.stringContaining('acme/metal: '),
    });
    expect(plugin.callsOf('Instance.Provision').length).toBeLessThan(6);
    plugin.wrong.provision = undefined;
    await converged('web');
  });

  it('that means throttling leaves the order to be sent again, also without Token', async () => {
    const { plugin, commit, converged, minutes, events } = await pluginPlane(INFRAKIT);
    plugin.wrong.provision = 'throttled';
    await commit(onPlugin('web', 1));
    await minutes(0.5);
    plugin.wrong.provision = undefined;
    await converged('web', 2);
    expect(new Set(plugin.callsOf('Instance.Provision').map(({ params }) => params.Token)).size).toBe(1);
    expect(await events('web', 'launch.failed')).toEqual([]);
  });
});

it('counts the age of an instance from its launch, however long its order was throttled', async () => {
  const { plugin, commit, converged, minutes, view } = await pluginPlane(EVERY_CAPABILITY);
  plugin.wrong.provision = 'throttled';
  await commit(onPlugin('web', 1));
  await minutes(20);
  plugin.wrong.provision = undefined;
  await converged('web', 3);
  const [{ createdAt = 0, tags = {} } = {}, ...others] = plugin.machines;
  const launchedAt = new Date(createdAt).toISOString();
  expect([(await view('web')).Instances[0]?.LaunchedAt, tags, others]).toMatchObject([
    launchedAt,
    { 'holdfast.ordered-at': launchedAt },
    [],
  ]);
});

describe('a plugin that returns no usable list', () => {
  it.each([
    [{ down: true }, 'acme/metal cannot list its instances: acme/metal failed: Error: it is being deployed'],
    [{ lists: 'error' }, 'acme/metal cannot list its instances: the API is not reachable'],
    [{ lists: 'malformed' }, 'acme/metal answered with a description without a valid ID'],
    [{ lists: 'elsewhere' }, 'acme/metal looks at "rack-2", but the members were launched in "rack-1"'],
  ] as const)('%j leaves its group unchanged, and EC2 groups are still repaired', async (wrong, why) => {
    const { plane, plugin, start, converged, minutes, view, ids, events } =
      await pluginPlane(EVERY_CAPABILITY);
    await start(onPlugin('web', 2));
    await start(cattle('other', 1));
    Object.assign(plugin.wrong, wrong);
    await minutes(4);
    await plane.api('Group.SetSize', { ID: 'web', Size: 3 });
    plane.cloud.ec2.others.terminate(plane.members('other')[0]?.id ?? '');
    await minutes(7);

    expect(await view('web')).toMatchObject({
      Converged: false,
      Divergence: 1,
      NotObservedSince: expect.any(String),
      State: { Name: 'plugin failing', Condition: 'blocked', Cause: why },
    });
    expect(await events('web', 'group.not-observed')).toHaveLength(1);
    expect(await events('web', 'group.diverged')).toHaveLength(1);
    expect(ids()).toEqual(['vm-001', 'vm-002']);
    expect(await view('other')).toMatchObject({ Converged: true });
    expect(plane.members('other')).toHaveLength(1);

    Object.assign(plugin.wrong, { down: false, lists: undefined });
    await converged('web', 3);
    expect(ids()).toEqual(['vm-001', 'vm-002', 'vm-003']);
  });

  it('does not keep its group from being unwatched, even during a destroy', async () => {
    const { plane, plugin, start, minutes, view } = await pluginPlane(EVERY_CAPABILITY);
    await start(onPlugin('web', 1));
    plugin.wrong.down = true;
    await plane.api('Group.Destroy', { ID: 'web' });
    await minutes(1);
    await plane.api('Group.Unwatch', { ID: 'web' });
    await minutes(7);
    expect(await view('web')).toMatchObject({ Watch: 'free', Instances: [], State: { Name: 'unwatched' } });
  });
});

it('does not treat an instance as gone at once when no list has shown it yet', async () => {
  const { plugin, commit, converged, ids } = await pluginPlane(EVERY_CAPABILITY);
  Object.assign(plugin.wrong, { lagMs: 20_000, deniesUnlisted: true });
  await commit(onPlugin('web', 1));
  await converged('web', 0.5);
  expect(ids()).toEqual(['vm-001']);
});

it('works with a plugin that takes nine seconds per call, and does not delay the sweep of EC2', async () => {
  const slow = memoryInstances(() => plane.clock.now(), EVERY_CAPABILITY);
  slow.nodes.run = (_machine, _command, done) => done(0, 'check passes 0\nend 1\n');
  let delayMs = 0;
  const handler: LambdaHandler = async (event, context) => {
    await plane.clock.sleep(delayMs);
    return slow.handler(event, context);
  };
  const { plane, start, converged, minutes, view } = await pluginPlane(INFRAKIT, {
    instancePlugins: { 'acme/slow': handler },
  });
  const Flavor = { Plugin: 'vanilla', Properties: { HealthCheck: { Command: 'true' } } };
  await start(onPlugin('web', 2, { Instance: { Plugin: 'acme/slow' }, Flavor }));
  await start(cattle('other', 1));
  delayMs = 9_000;
  slow.lose('vm-001');
  await minutes(5);
  await converged('web');
  expect(slow.existing().map(({ id }) => id)).toEqual(['vm-002', 'vm-003']);
  expect(await view('other')).toMatchObject({ Converged: true });
  expect((await view('other')).NotObservedSince).toBeUndefined();
});

it('launches on a plugin while a zone of EC2 is evacuated', async () => {
  const { plane, start, ids } = await pluginPlane(EVERY_CAPABILITY);
  await start(cattle('other', 1));
  await plane.api('Group.Evacuate', {
    Zone: plane.members('other')[0]?.zone ?? '',
    Reason: 'test',
    For: '1h',
  });
  await start(onPlugin('web', 1));
  expect(ids()).toEqual(['vm-001']);
});

describe('a plugin that lists nothing', () => {
  it.each(KINDS)('for two hours, with %s, keeps a group of 3 at 3', async (_, capabilities) => {
    const { plugin, start, converged, minutes, view, ids } = await pluginPlane(capabilities);
    await start(onPlugin('web', 3));
    plugin.wrong.lists = 'nothing';
    await minutes(120);
    expect(await view('web')).toMatchObject({ Divergence: 3, State: { Name: 'instance missing' } });
    plugin.wrong.lists = undefined;
    await converged('web', 2);
    expect([ids(), plugin.callsOf('Instance.Destroy')]).toEqual([['vm-001', 'vm-002', 'vm-003'], []]);
  });

  it('from the start causes only one batch of launches, which a destroy removes', async () => {
    const { plane, plugin, commit, minutes, ids, exists } = await pluginPlane(INFRAKIT);
    plugin.wrong.lists = 'nothing';
    await commit(onPlugin('web', 2));
    await minutes(6);
    await plane.api('Group.SetSize', { ID: 'web', Size: 4 });
    await minutes(30);
    expect(ids()).toEqual(['vm-001', 'vm-002']);
    await plane.api('Group.Destroy', { ID: 'web' });
    await minutes(6);
    expect([ids(), await exists('web')]).toEqual([[], false]);
  });

  it('does not terminate members that a user named earlier', async () => {
    const { plane, plugin, start, minutes, view, ids } = await pluginPlane(INFRAKIT);
    await start(onPlugin('web', 3));
    await plane.api('Group.Freeze', { ID: 'web', Reason: 'test', For: '3m' });
    const Instances = (await view('web')).Instances.map(({ ID }) => ID);
    await plane.api('Group.ReplaceInstances', { ID: 'web', Instances });
    plugin.wrong.lists = 'nothing';
    await minutes(15);
    expect(ids()).toEqual(['vm-001', 'vm-002', 'vm-003']);
  });
});

describe('the loss of the only instance of a plugin without Ends', () => {
  it.each(['watched', 'destroying'])('waits for a user to name it, in a group that is %s', async (watch) => {
    const { plane, plugin, start, minutes, view, ids, lose, exists } = await pluginPlane(INFRAKIT);
    await start(onPlugin('web', ['db']));
    lose('vm-001');
    if (watch === 'destroying') await plane.api('Group.Destroy', { ID: 'web' });
    await minutes(20);
    const { State, Instances } = await view('web');
    const id = Instances[0]?.ID ?? '';
    expect(JSON.stringify(State)).toContain(`holdfast group destroy-instance web ${id}`);
    expect(ids()).toEqual([]);

    await plane.api('Group.ReplaceInstances', { ID: 'web', Instances: [id] });
    await minutes(4);
    expect([ids(), await exists('web')]).toEqual(watch === 'watched' ? [['vm-002'], true] : [[], false]);
    expect(plugin.callsOf('Instance.Destroy')).toEqual([]);
  });
});

describe('a Destroy', () => {
  it('that the plugin acknowledges without effect is repeated, launches no replacement, and is reported', async () => {
    const { plugin, start, commit, converged, minutes, events, ids } = await pluginPlane({
      ProvisionSeconds: 300,
    });
    await start(onPlugin('web', 1));
    plugin.wrong.destroy = 'pretends';
    await commit(onPlugin('web', 1, { Updating: { MaxSurge: 0, MaxUnavailable: 1 } }, 'v2'));
    await minutes(8);
    expect(ids()).toEqual(['vm-001']);
    expect(plugin.callsOf('Instance.Destroy').length).toBeLessThanOrEqual(8);
    expect((await events('web', 'instance.blocked')).map(({ Reason }) => Reason)).toEqual([
      expect.stringMatching(/^acme\/metal accepted Destroy at \S+, but has not terminated it$/),
    ]);
    plugin.wrong.destroy = undefined;
    await converged('web');
    expect(ids()).toEqual(['vm-002']);
  });

  it('is sent again for an instance that comes back, and the group converges afterwards', async () => {
    const { plugin, start, minutes, view, ids } = await pluginPlane(EVERY_CAPABILITY);
    await start(onPlugin('web', 1));
    await start(onPlugin('web', 1, {}, 'v2'));
    await minutes(3);
    delete plugin.machines[0]?.endedAt;
    await minutes(2);
    expect([ids(), (await view('web')).Converged]).toEqual([['vm-002'], true]);
  });

  it('is never sent for a listed instance of another control plane, or for one without an order', async () => {
    const { plane, plugin, start, minutes, view, ids } = await pluginPlane(EVERY_CAPABILITY);
    plugin.wrong.lists = 'unfiltered';
    plugin.create({ 'holdfast.stack': 'another', 'infrakit.group': 'web', 'holdfast.order': 'theirs' });
    plugin.create({ 'holdfast.stack': 'holdfast', 'infrakit.group': 'web' });
    await start(onPlugin('web', 1));
    expect((await view('web')).Foreign).toEqual([expect.stringMatching(/^i-y/)]);
    await plane.api('Group.Destroy', { ID: 'web' });
    await minutes(4);
    expect(ids()).toEqual(['vm-001', 'vm-002']);
  });
});

describe("an instance's state", () => {
  it('pending lasts ProvisionSeconds, and the grace begins afterwards', async () => {
    const { plugin, commit, converged, minutes, ids } = await pluginPlane(EVERY_CAPABILITY);
    plugin.wrong.pendingMs = 16 * 60_000;
    await commit(onPlugin('web', 1, { Repair: { Grace: '1m' } }));
    await minutes(14);
    expect(ids()).toEqual(['vm-001']);
    await minutes(1.9);
    expect(ids()).not.toContain('vm-001');
    plugin.wrong.pendingMs = 10 * 60_000;
    await converged('web', 12);
    await commit(onPlugin('web', 1, { Updating: { HealthTimeout: '2m' } }, 'v2'));
    await converged('web', 15);
    expect(ids()).toEqual(['vm-003']);
  });

  it('failed is replaced at once, impaired after the grace, and stopped is kept', async () => {
    const { plugin, start, minutes, ids, view } = await pluginPlane(EVERY_CAPABILITY);
    await start(onPlugin('web', 3, { Repair: { Grace: '5m', MaxUnhealthy: 3 } }));
    for (const [index, change] of [{ state: 'failed' }, { impaired: true }, { state: 'stopped' }].entries())
      Object.assign(plugin.machines[index] ?? {}, change);
    await minutes(2);
    expect(ids()).toEqual(['vm-002', 'vm-003', 'vm-004', 'vm-005', 'vm-006']);
    await minutes(6);
    expect(ids()).toEqual(['vm-003', 'vm-004', 'vm-005', 'vm-006']);
    expect((await view('web')).State).toMatchObject({ Condition: 'warning' });
  });
});

it('adopts the instances of a plugin again after an unwatch', async () => {
  const { plane, start, converged, minutes, ids, view } = await pluginPlane(EVERY_CAPABILITY);
  await start(onPlugin('web', ['a', 'b']));
  const before = (await view('web')).Instances.map(({ ID, ProviderID }) => [ID, ProviderID]);
  await plane.api('Group.Unwatch', { ID: 'web' });
  await minutes(1);
  await start(onPlugin('web', ['a', 'b']));
  await converged('web');
  expect((await view('web')).Instances.map(({ ID, ProviderID }) => [ID, ProviderID])).toEqual(before);
  expect(ids()).toEqual(['vm-001', 'vm-002']);
});

describe('an etcd on a plugin', () => {
  const etcd = (image?: string) =>
    onPlugin('etcd', ['10.0.0.11', '10.0.0.12', '10.0.0.13'], { Flavor: { Plugin: 'etcd' } }, image);
  const founded = async () => {
    const world = await pluginPlane(EVERY_CAPABILITY);
    const software = runModels(world.plane, world.plugin);
    await world.start(etcd());
    const voters = () =>
      software
        .clusters()
        .flatMap(({ members }) => members.map(({ instance }) => instance))
        .sort();
    const members = () =>
      world.plugin
        .existing()
        .map(({ member }) => member)
        .sort();
    return { ...world, voters, members };
  };

  it('replaces a lost member in its cluster, and rolls', async () => {
    const { commit, converged, minutes, ids, lose, voters, members } = await founded();
    lose('vm-002');
    await minutes(2);
    await converged('etcd');
    expect([ids(), voters()]).toEqual([['vm-001', 'vm-003', 'vm-004'], members()]);
    await commit(etcd('v2'));
    await converged('etcd', 30);
    expect([ids(), voters()]).toEqual([['vm-005', 'vm-006', 'vm-007'], members()]);
  });

  it('keeps a voter that the list omits', async () => {
    const { plugin, minutes, ids, voters, members } = await founded();
    plugin.wrong.hidden = new Set(['vm-002']);
    await minutes(20);
    expect([ids(), voters()]).toEqual([['vm-001', 'vm-002', 'vm-003'], members()]);
  });

  it('neither drains a duplicate nor rolls while it exists', async () => {
    const { plugin, commit, converged, minutes, view, ids, lose, voters, members } = await founded();
    const before = members();
    const { created } = plugin.nodes;
    delete plugin.nodes.created;
    const twin = plugin.create(plugin.machines[1]?.tags ?? {}, 'vm-000');
    Object.assign(plugin.nodes, { created });
    await commit(etcd('v2'));
    await minutes(20);
    expect((await view('etcd')).State).toMatchObject({
      Name: 'duplicate instance',
      Cause: expect.stringContaining('vm-000'),
    });
    expect([ids().length, voters()]).toEqual([4, before]);
    lose(twin.id);
    await converged('etcd', 30);
    expect(voters()).toEqual(members());
  });
});
