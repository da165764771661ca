import { afterEach, describe, expect, it, vi } from 'vitest';
import type { FlavorDefinition } from '../../lib/plugin/index.js';
import { flavor } from '../../lib/plugin/index.js';
import { type LocalPlane, startLocalPlane } from '../support/local-plane.js';
import { cattle, PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import { isThorough } from '../support/thorough.js';

interface Redis {
  readonly Maxmemory?: string;
}

/** A flavor by others, and what its author can do to it. */
const acme = () => {
  const state = {
    isDown: false,
    version: 1,
    sick: new Set<string>(),
    reason: 'master_link_status:down',
    busy: 0,
    calls: [] as string[],
    drained: [] as string[],
  };
  const definition: FlavorDefinition<Redis> = {
    validate: ({ properties }) =>
      properties.Maxmemory === 'lots' ? 'Maxmemory must be a size such as "2gb"' : undefined,
    prepare: ({ properties, logicalId }) => ({
      init: `#!/bin/bash\n# version ${state.version} for ${logicalId ?? 'all'}, ${properties.Maxmemory}`,
      tags: { role: 'cache' },
    }),
    healthy: ({ instance }) =>
      state.sick.has(instance.id)
        ? { health: 'unhealthy', reason: state.reason }
        : { health: 'healthy', reason: 'PONG' },
    drain: ({ instance }) => {
      state.drained.push(instance.id);
      state.busy -= 1;
      return state.busy < 0;
    },
  };
  const handler = flavor(definition);
  return {
    state,
    handler: async (event: unknown) => {
      state.calls.push((event as { method: string }).method);
      if (state.isDown) throw new Error('it is being deployed');
      return handler(event);
    },
  };
};

const bootOf = ({ userData = '' }: { readonly userData?: string }) =>
  Buffer.from(userData, 'base64').toString('utf8');

/** As it stands in the message of an error, which is JSON. */
const inJson = (text: string) => JSON.stringify(text).slice(1, -1);

describe('a group with a flavor plugin', () => {
  let plane: LocalPlane | undefined;
  afterEach(() => plane?.stop());

  const start = async () => {
    const plugin = acme();
    const started = await startLocalPlane({ strict: false, plugins: { 'acme/redis': plugin.handler } });
    plane = started;
    const commit = (Spec: ReturnType<typeof cattle>, Pretend = false) =>
      started.api('Group.CommitGroup', { Spec, Pretend, Confirm: true });
    const view = (ID: string) => started.api('Group.DescribeGroup', { ID });
    const settled = (id: string) => started.until(`${id} is whole`, async () => (await view(id)).Converged);
    return { plane: started, commit, view, settled, ...plugin };
  };
  const redis = { plugin: 'acme/redis', flavor: { Maxmemory: '2gb' } };

  it('launches what the plugin prepared, and is healthy when the plugin says so', async () => {
    const { plane, commit, view, settled } = await start();
    await commit(cattle('cache', 2, redis));
    await settled('cache');
    const members = plane.members('cache');
    expect(members.map(bootOf)).toEqual(
      members.map(() => expect.stringContaining('# version 1 for all, 2gb')),
    );
    expect(members[0]?.tags).toMatchObject({ role: 'cache', 'infrakit.group': 'cache' });
    expect((await view('cache')).Instances.map(({ Reason }) => Reason)).toEqual(['PONG', 'PONG']);
  });

  it.runIf(isThorough)(
    'heals from the prepared launch while its plugin is down, and terminates nothing for the missing answers',
    async () => {
      const { plane, commit, settled, state } = await start();
      await commit(cattle('cache', 2, redis));
      await settled('cache');
      Object.assign(state, { isDown: true, version: 2 });
      const [lost, kept] = plane.members('cache').map(({ id }) => id);
      plane.cloud.ec2.others.terminate(lost ?? '');
      await plane.until('another is there', async () => plane.members('cache').length === 2);
      await plane.clock.advance(3 * 3_600_000);
      const now = plane.members('cache');
      expect(now).toHaveLength(2);
      expect(now.map(({ id }) => id)).toContain(kept);
      expect(now.map(bootOf)).toEqual(now.map(() => expect.stringContaining('# version 1')));
      state.isDown = false;
      await settled('cache');
    },
  );

  it('replaces a member that the plugin reports as unhealthy, after the plugin has drained it', async () => {
    const { plane, commit, settled, state } = await start();
    await commit(cattle('cache', 2, redis));
    await settled('cache');
    const id = plane.members('cache')[0]?.id ?? '';
    Object.assign(state, { busy: 2 });
    state.sick.add(id);
    await plane.until('it is gone', async () => plane.members('cache').every((one) => one.id !== id));
    expect(state.drained).toEqual([id, id, id]);
    await settled('cache');
  });

  it('replaces an unhealthy member after its grace when the plugin gives the reason "stopped"', async () => {
    const { plane, commit, settled, state } = await start();
    await commit(cattle('cache', 2, redis));
    await settled('cache');
    const id = plane.members('cache')[0]?.id ?? '';
    state.reason = 'stopped';
    state.sick.add(id);
    await plane.clock.advance(20 * 60_000);
    expect(state.drained).toEqual([id]);
    expect(plane.members('cache').map((member) => member.id)).not.toContain(id);
  });

  it("is refused with its plugin's message, and when the plugin is needed but does not answer", async () => {
    const { commit, state } = await start();
    await expect(commit(cattle('cache', 1, { ...redis, flavor: { Maxmemory: 'lots' } }))).rejects.toThrow(
      inJson('Maxmemory must be a size such as "2gb"'),
    );
    await expect(commit(cattle('cache', 1, { plugin: 'acme/reddis' }))).rejects.toThrow(
      inJson('this control plane has no flavor "acme/reddis"; did you mean "acme/redis"?'),
    );
    state.isDown = true;
    await expect(commit(cattle('cache', 1, redis), true)).rejects.toThrow(
      'acme/redis failed: Error: it is being',
    );
  });

  it('can be scaled while its plugin is down, unless that needs another boot script', async () => {
    const { commit, settled, state } = await start();
    await commit(cattle('cache', 1, redis));
    await commit(pets('pets', PET_ADDRESSES.slice(0, 2), redis));
    await settled('cache');
    await settled('pets');
    state.isDown = true;
    const { Warnings } = await commit(cattle('cache', 2, redis));
    expect(Warnings).toEqual([
      'acme/redis failed: Error: it is being deployed; what it prepared before stays',
    ]);
    await expect(commit(pets('pets', PET_ADDRESSES, redis))).rejects.toThrow('it is being deployed');
    state.isDown = false;
    await commit(pets('pets', PET_ADDRESSES, redis));
    await settled('pets');
  });

  it('stays as it is when its plugin changes, until it is restarted', async () => {
    const { plane, commit, settled, state } = await start();
    await commit(cattle('cache', 1, redis));
    await settled('cache');
    state.version = 2;
    const { Plan, Changed } = await commit(cattle('cache', 1, redis));
    expect(Changed).toBe(false);
    expect(Plan).toContain(
      'acme/redis prepares instances differently by now: group restart cache replaces them',
    );
    await plane.api('Group.Restart', { ID: 'cache' });
    await plane.until('the new one serves', async () =>
      plane.members('cache').every((one) => bootOf(one).includes('# version 2')),
    );
  });

  it('can be part of a combo, whose flavors all clean up before an instance is terminated', async () => {
    const { plane, commit, settled, state } = await start();
    const stop = vi.fn(async (_id: string) => ({ exitCode: 0, stdout: '', stderr: '' }));
    const { ssm } = plane.cloud;
    ssm.useNodes({
      managed: () => plane.members('mixed').map(({ id }) => ({ instanceId: id, pingStatus: 'Online' })),
      runOnNode: async (id, document, _parameters, delivery) => {
        delivery.arrived();
        return document.endsWith('vanilla-stop') ? stop(id) : { exitCode: 0, stdout: '', stderr: '' };
      },
    });
    const Flavor = {
      Plugin: 'combo',
      Properties: [
        { Plugin: 'vanilla', Properties: { StopCommand: { Command: 'true' } } },
        { Plugin: 'acme/redis', Properties: { Maxmemory: '1gb' } },
      ],
    };
    await commit(cattle('mixed', 1, { properties: { Flavor } }));
    await settled('mixed');
    const [member] = plane.members('mixed');
    expect(bootOf(member ?? {})).toContain('# version 1 for all, 1gb');
    await plane.api('Group.Destroy', { ID: 'mixed' });
    await plane.until('it is gone', async () => plane.members('mixed').length === 0);
    expect(stop).toHaveBeenCalledTimes(1);
    expect(state.drained).toEqual([member?.id]);
  });
});
