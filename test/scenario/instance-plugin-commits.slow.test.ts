import { describe, expect, it } from 'vitest';
import { awsRuntime } from '../../lambdas/runtime.js';
import { ENVIRONMENT_VARIABLES } from '../../lib/core/deployment.js';
import { EVERY_CAPABILITY } from '../support/memory-instances.js';
import { onPlugin, PLUGIN, pluginPlane } from '../support/plugin-plane.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { ada, bob, signedNow } from '../support/signed-plane.js';

const ADDRESSES = ['10.0.0.11', '10.0.0.12', '10.0.0.13'];
const vanilla = (Properties: object) => ({ Flavor: { Plugin: 'vanilla', Properties } });

/** The message of a refused request. */
const refusal = (request: Promise<unknown>): Promise<string> =>
  request.then(
    () => 'accepted',
    (error: Error) => JSON.parse(error.message).message,
  );

describe('a commit to an instance plugin', () => {
  it('is refused, and stores nothing, when the plugin is unknown, rejects it or is down', async () => {
    const { plugin, commit, exists } = await pluginPlane(EVERY_CAPABILITY);
    const named = (Plugin: string) => refusal(commit(onPlugin('web', 1, { Instance: { Plugin } })));
    expect(await named('acme/metl')).toMatch(/no instance plugin "acme\/metl"; did you mean "acme\/metal"\?/);
    expect(await named('instance-docker')).toContain('holdfast up --instance-plugin instance-docker');
    expect(await refusal(commit(onPlugin('web', 1, {}, 'missing')))).toBe('acme/metal: no such image');
    plugin.wrong.down = true;
    expect(await refusal(commit(onPlugin('web', 1)))).toMatch(
      /being deployed; commit again when it answers$/,
    );
    expect(await exists('web')).toBe(false);
  });

  it.each([
    [undefined, vanilla({ StopCommand: { Command: 'sync' } }), 'its stop command needs the capability Run,'],
    [
      { Run: 'acts' },
      vanilla({ HealthCheck: { Command: 'true' } }),
      'its health check needs the capability Run (all),',
    ],
    [
      { Token: true, Run: 'all' },
      { Flavor: { Plugin: 'etcd' } },
      'a cluster needs the capabilities Ends, Address, Node,',
    ],
    [
      { InitBytes: 9 },
      vanilla({ Init: ['#!/bin/sh', 'é'] }),
      'boot script of 12 bytes, and acme/metal takes at most 9',
    ],
  ] as const)('with the capabilities %j refuses %j', async (capabilities, more, message) => {
    const { commit } = await pluginPlane(capabilities);
    expect(await refusal(commit(onPlugin('web', ADDRESSES, more)))).toContain(message);
  });

  it('keeps the pinned capabilities until a restart, and scales or rolls back without the plugin', async () => {
    const capabilities = { ...EVERY_CAPABILITY };
    const { plane, plugin, start, commit } = await pluginPlane(capabilities);
    const spec = (image: string, ids = ['a']) =>
      onPlugin('web', ids, vanilla({ StopCommand: { Command: 'sync' } }), image);
    await start(spec('v1'));
    await start(spec('v2'));
    delete capabilities.Run;
    expect(await commit(spec('v2'))).toMatchObject({ Changed: false });
    expect(await refusal(plane.api('Group.Restart', { ID: 'web' }))).toContain('needs the capability Run');
    plugin.wrong.down = true;
    expect((await commit(spec('v2', ['a', 'b']))).Warnings).toEqual([
      expect.stringMatching(/^not validated: /),
    ]);
    expect(await plane.api('Group.Rollback', { ID: 'web' })).toMatchObject({ Changed: true });
  });

  it('changes the plugin of a group only after its destroy', async () => {
    const { plane, start, commit, minutes, ids } = await pluginPlane(EVERY_CAPABILITY);
    await start(onPlugin('web', 1));
    expect(await refusal(commit(cattle('web', 1)))).toMatch(
      /^must stay "acme\/metal": destroy the group first/,
    );
    await plane.api('Group.Destroy', { ID: 'web' });
    await minutes(4);
    await start(cattle('web', 1));
    expect([ids(), plane.members('web').length]).toEqual([[], 1]);
    expect(await refusal(commit(onPlugin('web', 1)))).toMatch(/^must stay "aws\/ec2-instance"/);
    plane.cloud.ec2.others.terminate(plane.members('web')[0]?.id ?? '');
    await minutes(3);
    expect(plane.members('web')).toHaveLength(1);
  });

  it('refuses a cluster across two plugins', async () => {
    const { commit } = await pluginPlane(EVERY_CAPABILITY);
    await commit(cattle('managers', 1, { plugin: 'swarm/manager', flavor: { Cluster: 'shop' } }));
    const workers = (Cluster: string) =>
      onPlugin('workers', 1, { Flavor: { Plugin: 'swarm/worker', Properties: { Cluster } } });
    expect(await refusal(commit(workers('shop')))).toMatch(
      /^must be "aws\/ec2-instance", as in group "managers"/,
    );
    expect(await refusal(commit(workers('lab')))).toBe('accepted');
  });
});

it('refuses to detach the member of a plugin', async () => {
  const { plane, start, view } = await pluginPlane(EVERY_CAPABILITY);
  await start(onPlugin('web', 1));
  const Instance = (await view('web')).Instances[0]?.ID ?? '';
  expect(
    await refusal(plane.api('Group.SetAside', { ID: 'web', Instance, As: 'detached', Reason: 'test' })),
  ).toBe('group detach needs aws/ec2-instance; acme/metal has no method to remove tags');
});

it('lets a team use only the plugins that it was granted, and calls no other', async () => {
  const team = { groups: ['web*'], clusters: [], profiles: ['web'] };
  const teams = { plain: team, lab: { ...team, instancePlugins: [PLUGIN] } };
  const { plane, plugin } = await pluginPlane(EVERY_CAPABILITY, { teams });
  const commit = (name: string, image?: string) =>
    refusal(plane.apiBy(`team-${name}`, 'Group.CommitGroup', { Spec: onPlugin('web', 1, {}, image) }));
  const notAllowed = 'team "plain" may not use instance plugin "acme/metal": its instancePlugins are none';
  expect(await commit('plain')).toBe(notAllowed);
  expect(plugin.calls).toEqual([]);
  expect(await commit('lab')).toBe('accepted');
  expect(await commit('plain', 'v2')).toBe(notAllowed);
  expect(await refusal(plane.apiBy('team-plain', 'Group.SetSize', { ID: 'web', Size: 2 }))).toBe('accepted');
});

it("needs signatures over a plugin's properties", async () => {
  const signers = { threshold: 2, keys: [ada.line, bob.line] };
  const { plane, commit, converged, ids } = await pluginPlane(EVERY_CAPABILITY, { signers });
  expect(await refusal(commit(onPlugin('web', 1)))).toMatch(/sign/);
  const signed = signedNow(plane, [onPlugin('web', 1)]);
  const changed = { ...signed, Document: signed.Document.replace('v1', 'v2') };
  expect(await refusal(plane.api('Group.CommitGroups', changed))).toMatch(/sign/);
  await plane.api('Group.CommitGroups', signed);
  await converged('web');
  expect(ids()).toEqual(['vm-001']);
});

describe('a control plane that only observes', () => {
  const environment = { [ENVIRONMENT_VARIABLES.observeOnly]: 'true' };

  it('reports what it would launch on a plugin', async () => {
    const { commit, minutes, events, ids } = await pluginPlane(EVERY_CAPABILITY, { environment });
    await commit(onPlugin('web', 1));
    await minutes(3);
    expect([ids(), await events('web', 'group.observed')]).toMatchObject([
      [],
      [{ Reason: 'would launch 1 instance' }],
    ]);
  });

  it('sends a plugin no mutating call', async () => {
    const names = Object.fromEntries(
      Object.values(ENVIRONMENT_VARIABLES)
        .slice(0, 8)
        .map((name) => [name, 'x']),
    );
    const { call } = awsRuntime({ ...names, ...environment }).instancePlugins;
    const run = (Document: string) =>
      call(PLUGIN, 'Instance.Run', { Command: 'c', Instances: [], Document, Parameters: {} });
    const Spec = { Properties: {}, Tags: {}, Init: '' };
    await expect(call(PLUGIN, 'Instance.Provision', { Spec })).rejects.toThrow('without observeOnly');
    await expect(
      call(PLUGIN, 'Instance.Destroy', { Instance: 'a', Context: { Reason: 'terminate' } }),
    ).rejects.toThrow('without observeOnly');
    await expect(run('etcd-drain')).rejects.toThrow('without observeOnly');
    await expect(run('etcd-look')).rejects.toThrow('has no instance plugin');
  });
});
