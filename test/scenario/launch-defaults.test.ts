import type { RunInstancesRequest } from '@aws-sdk/client-ec2';
import { expect } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import type { Json } from '../../lib/core/base/json.js';
import { refusal } from '../../lib/local/ec2/errors.js';
import { releasedCode } from '../support/released.js';
import { scenario } from '../support/scenario/scenario.js';
import { ALIAS, age, publishImage } from '../support/scenario/scenario-images.js';
import { cattle, pets } from '../support/scenario/scenario-specs.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import type { World } from '../support/world.js';

type Fields = Record<string, Json>;

const ALONE = { alone: true };
const MODELS = { alone: true, models: true };
const NEXT = { ImageId: 'ami-0def' };
const OPEN = '2 hops, plain';
const CLOSED = '1 hops, encrypted';
const BOTH_NAMED = /hop limit 1.*\nEncrypted root volumes/;
const NONE_NAMED = /hop limit|root volumes/;
const UNSTATED = /must state its hop limit/;

const hops = (HttpPutResponseHopLimit: number) => ({ MetadataOptions: { HttpPutResponseHopLimit } });
const swarm = (role: string, run: Fields = {}, properties: Fields = {}) =>
  cattle(role, 1, { plugin: `swarm/${role}`, flavor: { Cluster: 'shop' }, run, properties });
const etcd = (run: Fields = {}, size = 1) =>
  pets('kv', ['10.0.1.50', '10.0.1.51', '10.0.1.52'].slice(0, size), { plugin: 'etcd', run });

/** Every image has a hop limit of 2, as Amazon Linux 2023 has. */
const likeAmazonLinux = ({ cloud }: World) =>
  cloud.ec2.changeWorld((it) => ({
    ...it,
    images: it.images.map((image) => ({ ...image, imdsSupport: 'v2.0' })),
  }));

const launches = (world: World) =>
  world.seen.flatMap((it) => (it.operation === 'RunInstances' ? [it.input as RunInstancesRequest] : []));

/** The hop limit and the root volume of each running member. */
const launched = (world: World, id: string): string =>
  world
    .members(id)
    .filter(({ state }) => state === 'running')
    .map(({ token, metadataOptions }) => {
      const mappings = launches(world).find((it) => it.ClientToken === token)?.BlockDeviceMappings;
      const root = mappings?.find(({ DeviceName }) => DeviceName === '/dev/xvda');
      return `${metadataOptions?.HttpPutResponseHopLimit} hops, ${root?.Ebs?.Encrypted ? 'encrypted' : 'plain'}`;
    })
    .join('; ');

const apply = async (world: World, spec: SpecDocument): Promise<string> => {
  const { Plan } = await world.commit(spec, { Confirm: true });
  await world.settle(spec.ID, 3600);
  return Plan;
};

/** Release 0.12.0 starts the groups, and is then upgraded. */
const startEarlier = async (world: World, ...specs: SpecDocument[]) => {
  likeAmazonLinux(world);
  world.plane.deploy(await releasedCode('0.12.0'));
  for (const spec of specs) await apply(world, spec);
  world.plane.deploy();
};

/** Waits until the action has replaced the group's only member. */
const replacing = async (world: World, id: string, action: (member: string) => unknown) => {
  const member = () => world.members(id).find(({ state }) => state === 'running')?.id;
  const old = member() ?? '';
  await action(old);
  await world.until(`a successor of ${old}`, () => (member() ?? old) !== old, 7200);
  await world.settle(id, 3600);
};

const restart = (world: World, ID: string) => replacing(world, ID, () => world.api('Group.Restart', { ID }));
const repair = (world: World, id: string) => replacing(world, id, (it) => world.others.terminate(it));
const rollBack = (world: World, ID: string, Revision: number) =>
  replacing(world, ID, () => world.api('Group.Rollback', { ID, Revision, Confirm: true }));
const refresh = (world: World, id: string) =>
  replacing(world, id, async () => {
    publishImage(world);
    await age(world, id, 2);
  });

scenario.slow(
  'a new cluster has one hop and encrypted roots, keeps them, and is repaired by 0.12.0',
  async (world) => {
    likeAmazonLinux(world);
    const workers = swarm('worker', { ImageId: ALIAS }, { Refresh: '1d' });
    for (const spec of [swarm('manager'), workers]) {
      expect(await apply(world, spec)).toMatch(BOTH_NAMED);
      expect(launched(world, spec.ID)).toBe(CLOSED);
    }
    expect(await world.commit(workers)).toMatchObject({ Changed: false });
    for (const replace of [restart, refresh]) {
      await replace(world, 'worker');
      expect(launched(world, 'worker')).toBe(CLOSED);
    }
    expect(await apply(world, swarm('worker', NEXT))).not.toMatch(NONE_NAMED);
    expect(launched(world, 'worker')).toBe(CLOSED);

    world.plane.deploy(await releasedCode('0.12.0'));
    await repair(world, 'worker');
    expect(await world.commit(swarm('worker', NEXT))).toMatchObject({ Changed: false });
    world.plane.deploy();
    await repair(world, 'worker');
    expect(launched(world, 'worker')).toBe(CLOSED);
  },
  MODELS,
);

scenario(
  'a group outside a cluster keeps its hops, and stated values and launch templates win',
  async (world) => {
    likeAmazonLinux(world);
    await apply(world, cattle('web', 1));
    expect(launched(world, 'web')).toBe('2 hops, encrypted');
    const dryRun = async (spec: SpecDocument) => {
      const { Plan } = await world.api('Group.CommitGroup', { Spec: spec, Pretend: true });
      const { BlockDeviceMappings, MetadataOptions } = launches(world).at(-1) ?? {};
      return [BlockDeviceMappings, MetadataOptions?.HttpPutResponseHopLimit, NONE_NAMED.test(Plan)];
    };
    const root = (Ebs: Fields) => ({ DeviceName: '/dev/xvda', Ebs });
    const scratch = { DeviceName: '/dev/sdb', Ebs: { VolumeSize: 5 } };
    expect(await dryRun(etcd({ BlockDeviceMappings: [scratch, root({ VolumeSize: 30 })] }))).toEqual([
      [scratch, root({ VolumeSize: 30, Encrypted: true })],
      1,
      true,
    ]);
    const plain = [root({ Encrypted: false })];
    expect(await dryRun(etcd({ ...hops(2), BlockDeviceMappings: plain }))).toEqual([plain, 2, false]);
    const templated = etcd({ LaunchTemplate: { LaunchTemplateId: 'lt-1' } });
    expect(await dryRun(templated)).toEqual([undefined, undefined, false]);
  },
  MODELS,
);

scenario.slow(
  "the containers of a running swarm keep their node's role until a commit states a limit",
  async (world) => {
    const workers = swarm('worker', { ImageId: ALIAS }, { Refresh: '1d' });
    await startEarlier(world, swarm('manager'), workers);
    expect(await world.commit(workers)).toMatchObject({ Changed: false });
    for (const replace of [repair, restart, refresh]) {
      await replace(world, 'worker');
      expect(launched(world, 'worker')).toBe(OPEN);
    }
    await expect(world.commit(swarm('worker', NEXT))).rejects.toThrow(UNSTATED);
    const { Flavor, ...others } = Object(workers.Properties);
    const combo = { ...others, Flavor: { Plugin: 'combo', Properties: [Flavor] } };
    await expect(world.commit({ ID: 'worker', Properties: combo })).rejects.toThrow(UNSTATED);

    await apply(world, swarm('worker', hops(2)));
    await expect(world.commit(swarm('worker', NEXT))).rejects.toThrow(UNSTATED);
    await world.commit(swarm('worker', hops(1)));
    // Its member still has two hops.
    await expect(world.commit(swarm('worker', NEXT))).rejects.toThrow(UNSTATED);
    await world.settle('worker', 3600);
    await apply(world, workers);
    expect(launched(world, 'worker')).toBe(CLOSED);

    // The first revision has the same config, without the defaults.
    await rollBack(world, 'worker', 1);
    expect(launched(world, 'worker')).toBe(OPEN);
  },
  MODELS,
);

scenario.slow(
  'a running Kubernetes group must state its limit, and etcd takes the default',
  async (world) => {
    const kubernetes = (run: Fields = {}) =>
      cattle('nodes', 0, { plugin: 'kubernetes/worker', flavor: { Cluster: 'k' }, run });
    await startEarlier(world, etcd({}, 3), kubernetes());
    await expect(world.commit(kubernetes(NEXT))).rejects.toThrow(UNSTATED);
    expect(await apply(world, etcd(NEXT, 3))).toMatch(BOTH_NAMED);
    expect(launched(world, 'kv')).toBe([CLOSED, CLOSED, CLOSED].join('; '));
  },
  MODELS,
);

scenario.slow(
  "a stack's rollback returns a swarm to its hops",
  async (world) => {
    await startEarlier(world, swarm('manager'), swarm('worker'));
    const send = stackResource(world, 'Shop/Workers', swarm('worker'));
    await send('Create');
    expect((await send('Update', { spec: swarm('worker', NEXT) })).Reason).toMatch(UNSTATED);
    const undo = () => send('Update', { spec: swarm('worker'), rollsBack: true });
    expect(await undo()).toMatchObject({ Status: 'SUCCESS' });
    await replacing(world, 'worker', () => send('Update', { spec: swarm('worker', hops(1)) }));
    await replacing(world, 'worker', undo);
    expect(launched(world, 'worker')).toBe(OPEN);
  },
  MODELS,
);

scenario.slow(
  'with a default EBS key that is not usable, a reverted file brings a pet back',
  async (world) => {
    const pet = (run: Fields = {}) =>
      pets('ci', ['a'], { run, properties: { Updating: { OnFailure: 'pause' } } });
    await startEarlier(world, pet());
    let fault: ReturnType<World['faults']['add']> | undefined;
    world.before(({ operation, input }) => {
      if (operation !== 'RunInstances') return;
      if (fault !== undefined) world.faults.remove(fault);
      fault = (input as RunInstancesRequest).BlockDeviceMappings?.some(({ Ebs }) => Ebs?.Encrypted)
        ? world.faults.add({ kind: 'launch-dies', code: 'Client.InvalidKMSKey.InvalidState' })
        : undefined;
    });
    expect((await world.commit(pet(NEXT))).Plan).toMatch(/Encrypted root volumes.*volumeKeys/);
    await world.until('a failed launch', () => fault !== undefined && launched(world, 'ci') === '', 900);
    await world.advance(300);
    await apply(world, pet());
    expect(launched(world, 'ci')).toBe(OPEN);
  },
  ALONE,
);

scenario.slow(
  'while images cannot be described, only a new config with another image is refused',
  async (world) => {
    await apply(world, cattle('web', 1));
    await apply(world, cattle('web', 1, { run: NEXT }));
    const allow = world.before(({ operation }) => {
      if (operation === 'DescribeImages') throw refusal('UnauthorizedOperation', 'not authorized', 403);
    });
    await expect(world.commit(cattle('web', 1, { run: { InstanceType: 't3.large' } }))).rejects.toThrow(
      /not authorized/,
    );
    await restart(world, 'web');
    await rollBack(world, 'web', 1);
    await apply(world, cattle('web', 2));
    await apply(world, cattle('web', 2, { run: { InstanceType: 't3.large' } }));
    expect(launched(world, 'web')).toBe('1 hops, encrypted; 1 hops, encrypted');
    allow();
  },
  ALONE,
);
