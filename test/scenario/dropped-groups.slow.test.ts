import { Stack as CdkStack } from 'aws-cdk-lib';
import { afterEach, describe, expect, it } from 'vitest';
import { UNREADABLE_STACK_STATUS } from '../../lib/app/group-resource.js';
import { seededRandom } from '../../lib/local/seeded-random.js';
import { Account } from '../simulation/deployments/account.js';
import { type App, IMAGES, OLD_TYPE, type Stateful } from '../simulation/deployments/app.js';
import { CommandLine } from '../simulation/deployments/command-line.js';
import { Stack, type Trouble } from '../simulation/deployments/stack.js';
import { type Templates, templatesOf } from '../simulation/deployments/synthesize.js';
import { dice } from '../simulation/generators/dice.js';
import { LIMIT_MS } from '../support/scenario/scenario.js';
import { pets } from '../support/scenario/scenario-specs.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import { ENV, pet, statefulApp } from '../support/stateful-app.js';
import { startWorld, type World } from '../support/world.js';

const EMPTY: App = { tag: 'shop', waitMinutes: 10 };
const PET: Stateful = { software: 'pet', members: 'a', image: IMAGES.old, type: OLD_TYPE, gib: 20 };
const ON_ROOT_DISKS = { software: 'etcd', members: 'abc', hasVolumes: false } as const;

const appWith = (kv: Partial<Stateful> = {}) => templatesOf({ ...EMPTY, kv: { ...PET, ...kv } });
const appWithout = (more: Partial<App> = {}) => templatesOf({ ...EMPTY, ...more });

/** The templates of 0.12.0, whose list has only the groups with `Protect: true`. */
const unlisted = (templates: Templates): Templates =>
  new Map(JSON.parse(JSON.stringify([...templates], (key, it) => (key === 'Protected' ? undefined : it))));

const only = (name: string, templates: Templates): Templates =>
  new Map([...templates].filter(([it]) => it === name));

/** The CDK adds this resource when its CLI synthesizes the app, except in some regions. The CLI then updates an emptied stack. */
const withMetadata = (templates: Templates): Templates =>
  new Map(
    [...templates].map(([name, it]) => [
      name,
      { ...it, Resources: { ...it.Resources, CDKMetadata: { Type: 'AWS::CDK::Metadata' } } },
    ]),
  );

const worlds: World[] = [];
afterEach(async () => {
  for (const world of worlds.splice(0)) await world.stop();
});

async function anAccount() {
  const world = await startWorld({ alone: true, models: true, allows: () => true, cloud: { pages: 'real' } });
  worlds.push(world);
  const stacks = new Map<string, Stack>();
  const around = { world, account: new Account(world), luck: dice(seededRandom(3)), stacks };
  const stack = (name: string) => {
    const it = stacks.get(name) ?? new Stack(name, { ...around, say: () => {}, during: async () => {} });
    stacks.set(name, it);
    return it;
  };
  /** `cdk deploy --all`. @returns the reason of its failure. */
  const deploy = async (templates: Templates, trouble?: Trouble) => {
    for (const [name, template] of templates) {
      await stack(name).deploy(template, trouble);
      if (stack(name).reason !== undefined) return stack(name).reason;
    }
    return undefined;
  };
  const members = () => world.members('kv').map(({ id }) => id);
  return { world, stack, deploy, members, cli: new CommandLine(world, stacks) };
}

const REFUSAL = /lacks the protected group \w+\/kv.*protected by default/;

describe('a deployment that lacks a group with data', { timeout: LIMIT_MS }, () => {
  it('fails each time, as group diff says, also after a destroy, until Protect: false was deployed', async () => {
    const { world, deploy, members, cli } = await anAccount();
    await deploy(appWith());
    const before = members();
    expect(await cli.diff(appWithout(), 'Prod')).toMatch(
      new RegExp(`kv: would be refused.*${REFUSAL.source}`),
    );
    // The second deployment's first read shows the status of the first one's rollback.
    for (const _ of [1, 2]) expect(await deploy(appWithout())).toMatch(REFUSAL);
    expect([before.length, members()]).toEqual([1, before]);
    await cli.run('group destroy kv --yes');
    await world.advance(600);
    expect(await deploy(appWithout())).toMatch(REFUSAL);
    expect(await deploy(appWith({ isProtected: false }))).toBeUndefined();
    expect(await cli.diff(appWithout(), 'Prod')).not.toMatch(/refused|do not deploy/);
    expect([await deploy(appWithout()), members()]).toEqual([undefined, []]);
  });

  it('fails only after the upgrade, which sends the group no request and can be taken back', async () => {
    const { world, stack, deploy } = await anAccount();
    await deploy(unlisted(appWith()));
    await deploy(appWith(), { failsAfter: 'all' });
    expect(stack('Prod').status).toBe('UPDATE_ROLLBACK_COMPLETE');
    expect([await deploy(appWith()), stack('Prod').answers]).toEqual([undefined, []]);
    expect(await deploy(appWithout())).toMatch(REFUSAL);
    expect(await deploy(unlisted(appWith()))).toBeUndefined();
    expect((await world.record('kv'))?.revision).toBe(1);
  });

  it('does not stop a rollback or cdk destroy from ending a cluster without volumes', async () => {
    const { stack, deploy, members } = await anAccount();
    await deploy(appWithout());
    await deploy(appWith(ON_ROOT_DISKS), { failsAfter: 'all' });
    expect([stack('Prod').status, members()]).toEqual(['UPDATE_ROLLBACK_COMPLETE', []]);
    expect([await deploy(appWith(ON_ROOT_DISKS)), members().length]).toEqual([undefined, 3]);
    await stack('Prod').destroy();
    expect([stack('Prod').status, members()]).toEqual(['DELETE_COMPLETE', []]);
  });
});

describe('a stack that loses its last group', { timeout: LIMIT_MS }, () => {
  const removal = (more: Partial<App> = {}) => appWithout({ keepsSecondStack: true, ...more });

  it('leaves a cluster without volumes running, and status says so', async () => {
    const { world, stack, deploy, members, cli } = await anAccount();
    await deploy(appWith({ ...ON_ROOT_DISKS, inSecondStack: true }));
    const before = members();
    expect(await cli.diff(removal(), 'Data')).toContain('it has data, so do not deploy this');
    await deploy(only('Data', withMetadata(removal())));
    expect(stack('Data').answers.at(-1)?.reason).toContain("its cluster's data is on no volume");
    expect([before.length, members()]).toEqual([3, before]);
    expect(await cli.run('status')).toMatch(/left running.*on no volume; no stack declares it now/);
    expect((await cli.run('group events kv --limit 200')).match(/group\.kept/g)).toHaveLength(1);
    await cli.run('group destroy kv --yes');
    await world.advance(600);
    expect(members()).toEqual([]);
  });

  it.each(['UPDATE_IN_PROGRESS', UNREADABLE_STACK_STATUS])(
    'keeps such a cluster if the status reads %s, until the stack is deleted',
    async (status) => {
      const { world, members } = await anAccount();
      const send = stackResource(world, 'Data/Kv', pets('kv', ['10.0.1.20'], { plugin: 'etcd' }), {
        Wait: 'true',
      });
      await send('Create');
      expect([(await send('Delete', { status })).Status, members().length]).toEqual(['FAILED', 1]);
      expect([(await send('Delete', { status: 'DELETE_IN_PROGRESS' })).Status, members()]).toEqual([
        'SUCCESS',
        [],
      ]);
    },
  );

  it('destroys such a cluster after Protect: false, when the emptied stack is deployed first', async () => {
    const { deploy, members } = await anAccount();
    await deploy(appWith({ ...ON_ROOT_DISKS, inSecondStack: true }));
    await deploy(appWith({ ...ON_ROOT_DISKS, inSecondStack: true, isProtected: false }));
    expect(await deploy(removal())).toMatch(/Export .* is in use by Data/);
    expect([await deploy(only('Data', removal())), members()]).toEqual([undefined, []]);
    expect(await deploy(removal())).toBeUndefined();
  });

  it.each([
    ['a pet', {}],
    ['a cluster without volumes', ON_ROOT_DISKS],
  ])('keeps %s, although the CDK would delete the empty stack', async (_, kv) => {
    const { deploy, members } = await anAccount();
    await deploy(appWith({ ...kv, inSecondStack: true }));
    const before = members();
    expect(before).not.toEqual([]);
    expect([await deploy(removal()), members()]).toEqual([expect.stringMatching(REFUSAL), before]);
  });

  it('destroys a pet if it is deployed alone, and the pet gets its volume back with its construct', async () => {
    const { world, deploy, members } = await anAccount();
    const volumes = () => world.cloud.ec2.volumes().map(({ id, state }) => `${id} ${state}`);
    await deploy(appWith({ inSecondStack: true }));
    const before = volumes();
    expect([await deploy(only('Data', removal())), members()]).toEqual([undefined, []]);
    expect([await deploy(appWith({ inSecondStack: true })), volumes()]).toEqual([undefined, before]);
  });

  it('keeps a group with Protect: true, because synth demands the order of the stacks', async () => {
    const { app, group } = statefulApp();
    group('kv', { ...pet(), properties: { Protect: true } }, new CdkStack(app, 'Data', { env: ENV }));
    expect(() => app.synth()).toThrow('add data.addStackDependency(prod) to the app');
    const { deploy, members } = await anAccount();
    await deploy(appWith({ inSecondStack: true, isProtected: true }));
    expect([await deploy(removal({ keepsOrder: true })), members().length]).toEqual([
      expect.stringMatching(REFUSAL),
      1,
    ]);
  });
});
