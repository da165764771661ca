import { AttachVolumeCommand } from '@aws-sdk/client-ec2';
import { describe, expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import { BLANK_VOLUME_TAG, VOLUME_TAG } from '../../lib/core/member/tags.js';
import { models } from '../../lib/local/models/index.js';
import { holdfast } from '../advice/operator.js';
import { fault, refusing } from '../advice/story.js';
import { AWS_TIMINGS } from '../support/aws-timings.js';
import { completed } from '../support/completed.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { destroy } from '../support/scenario/scenario-destroys.js';
import { firingAlarms } from '../support/scenario/scenario-site.js';
import { PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import type { World } from '../support/world.js';

const ID = 'db';
const HOUR_MS = 3_600_000;
const LARGE = { InstanceType: 'm5.large' };
const ROLLS_BACK = { Updating: { OnFailure: 'rollback' } };

type Fields = Readonly<Record<string, Json>>;

const onVolume = (Mount: string) => ({ Volumes: { data: { Mount, Ebs: { VolumeSize: 20 } } } });
const pet = (run: Fields = {}, properties: Fields = {}) =>
  pets(ID, ['a'], {
    run,
    properties,
    instance: onVolume('/data'),
    flavor: { HealthCheck: { HTTP: { Port: 80 } } },
  });
const etcd = (run: Fields = {}, properties: Fields = {}) =>
  pets(ID, PET_ADDRESSES, { plugin: 'etcd', run, properties, instance: onVolume('/var/lib/etcd') });

const toolsOf = (world: World) => {
  const nodes = models(world.cloud, { faults: world.faults, timing: { installMs: AWS_TIMINGS.installMs } });
  world.cloud.ssm.useNodes(nodes);
  return {
    nodes,
    start: async (spec: ReturnType<typeof pet>) => {
      await world.commit(spec);
      await world.settle(ID, 1_800);
      return idsOf(world, ID);
    },
    serving: () => idsOf(world, ID).filter((id) => nodes.serves(id)),
    status: async () => (await holdfast(world, 'status')).out.replace(/\s+/g, ' '),
    volumeOf: (id = '') => world.cloud.ec2.volumes().find((it) => it.attachment?.instance === id)?.id ?? '',
    failHost: (id = '') => {
      nodes.cutOff(id);
      world.others.impair(id, 'system');
    },
    refuseLarge: () =>
      refusing(
        world,
        'AttachVolume',
        'AttachmentLimitExceeded',
        ({ InstanceId }) => world.books.get(String(InstanceId))?.instanceType === LARGE.InstanceType,
      ),
  };
};

const story = (title: string, play: (world: World, tools: ReturnType<typeof toolsOf>) => Promise<void>) =>
  scenario(title, (world) => play(world, toolsOf(world)), {
    alone: true,
    cloud: { timing: { checksMs: AWS_TIMINGS.checksMs } },
  });

const stuckIn = async (world: World) =>
  (await world.record(ID)).status.problems?.find(({ name }) => name === 'volume stuck');

describe('a new member that waits for its volume', () => {
  story('is kept, and status names the volume and its holder', async (world, it) => {
    const [old = ''] = await it.start(pet());
    const volume = it.volumeOf(old);
    fault(world, { kind: 'slow-volume-release', ms: 6 * HOUR_MS, times: 1 });
    world.others.terminate(old);
    await world.advance(420);
    const successor = idsOf(world, ID);
    const named = `waits for volume "data" (${volume}), which is still attached to ${old}`;
    expect(await it.status()).toContain(named);

    await world.advance(1_500);
    expect(await it.status()).toContain(named);
    expect(await it.status()).not.toMatch(/correct the image|Repair.Grace|destroy-instance/);
    expect((await stuckIn(world))?.cause).toMatchObject({ held: volume, instances: old });

    world.others.detachVolume(volume);
    await world.settle(ID, 300);
    expect(it.serving()).toEqual(successor);
  });

  story('raises the alarm as early as one that fails its check', async (world, it) => {
    const [old = ''] = await it.start(pet());
    fault(world, { kind: 'throttle', operation: 'AttachVolume' });
    world.others.terminate(old);
    await world.until('the alarm', () => firingAlarms(world).includes('groupsdivergent'), 18 * 60);
  });

  story('asks first to unmount it on an instance that runs', async (world, it) => {
    const [old = ''] = await it.start(pet());
    const VolumeId = it.volumeOf(old);
    const allow = fault(world, { kind: 'throttle', operation: 'AttachVolume' });
    const InstanceId = world.others.launchForeign({ tags: {} });
    world.others.terminate(old);
    await world.advance(120);
    allow();
    const attach = new AttachVolumeCommand({ VolumeId, InstanceId, Device: '/dev/sdf' });
    await completed(world.clock, () => world.cloud.clients('user').ec2.send(attach));
    await world.advance(300);
    expect(await it.status()).toContain(`still attached to ${InstanceId}`);
    expect(await it.status()).toContain(`unmount ${VolumeId} on ${InstanceId}`);
  });

  story('is replaced if its software fails after the volume has come', async (world, it) => {
    const [old = ''] = await it.start(pet());
    fault(world, { kind: 'slow-volume-release', ms: 900_000, times: 1 });
    world.others.terminate(old);
    await world.advance(180);
    const [successor = ''] = idsOf(world, ID);
    it.nodes.kill(successor);
    await world.advance(840);
    expect(idsOf(world, ID)).toEqual([successor]);
    await world.until('it is replaced', () => it.serving().length === 1, 1_200);
  });

  story('restores a quorum as soon as the volumes are detached', async (world, it) => {
    const lost = (await it.start(etcd())).slice(1);
    const volumes = lost.map((id) => it.volumeOf(id));
    fault(world, { kind: 'slow-volume-release', ms: 6 * HOUR_MS });
    for (const id of lost) world.others.terminate(id);
    await world.advance(900);
    const members = idsOf(world, ID);
    for (const volume of volumes) expect(await it.status()).toContain(`waits for volume "data" (${volume})`);
    for (const volume of volumes) world.others.detachVolume(volume);
    await world.settle(ID, 360);
    expect(it.serving()).toEqual(members);
  });

  story('fails no rollout while EC2 throttles the attachment, and status quotes EC2', async (world, it) => {
    await it.start(etcd({}, ROLLS_BACK));
    fault(world, { kind: 'throttle', operation: 'AttachVolume', forMs: 1_200_000 });
    await world.commit(etcd({ ImageId: 'ami-0def' }, ROLLS_BACK));
    await world.advance(900);
    expect(await it.status()).toMatch(/waits for volume "data" \(vol-\w+\): RequestLimitExceeded/);
    await world.settle(ID, 1_800);
    expect(world.members(ID).map(({ imageId }) => imageId)).toEqual(Array(3).fill('ami-0def'));
    expect(world.books.all()).toHaveLength(6);
  });

  story('is kept in a freeze, which status gives as the reason', async (world, it) => {
    const [old = ''] = await it.start(pet());
    fault(world, { kind: 'slow-volume-release', ms: 300_000, times: 1 });
    world.others.terminate(old);
    await world.advance(180);
    const successor = idsOf(world, ID);
    await holdfast(world, `freeze ${ID} --reason incident --for 2h`);
    await world.advance(900);
    expect(await it.status()).toMatch(/frozen.*waits for volume.*as a result: volume stuck/);
    expect(await it.status()).not.toContain('detach');
    await holdfast(world, `thaw ${ID}`);
    await world.settle(ID, 300);
    expect(it.serving()).toEqual(successor);
  });

  for (const [kind, spec] of [
    ['a pet', pet()],
    ['a member of etcd', etcd()],
  ] as const)
    story(`is replaced if it is ${kind} on a failed host, which takes no volume`, async (world, it) => {
      const ids = await it.start(spec);
      let broken: unknown;
      refusing(world, 'AttachVolume', 'IncorrectState', ({ InstanceId }) => {
        broken ??= InstanceId;
        return broken === InstanceId;
      });
      world.others.terminate(ids[0] ?? '');
      await world.until('a successor', () => broken !== undefined, 300);
      it.failHost(String(broken));
      await world.until('all members serve', () => it.serving().length === ids.length, 1_200);
    });
});

describe('a lasting transient error of AttachVolume', () => {
  /** The call fails for the first instance that it is made for. */
  const failForOneInstance = (world: World) => {
    let failing: unknown;
    refusing(world, 'AttachVolume', 'IncorrectState', ({ InstanceId }) => {
      failing ??= InstanceId;
      return InstanceId === failing;
    });
  };

  story("ends the wait of a cluster's member while the others serve", async (world, it) => {
    const [old = ''] = await it.start(etcd());
    failForOneInstance(world);
    world.others.terminate(old);
    await world.advance(60);
    await world.settle(ID, 900);
    expect(it.serving()).toHaveLength(3);
  });

  story('rolls back a release that adds the volume', async (world, it) => {
    await it.start(etcd({}, ROLLS_BACK));
    const known = world.cloud.ec2.volumes().map(({ id }) => id);
    refusing(world, 'AttachVolume', 'IncorrectState', ({ VolumeId }) => !known.includes(String(VolumeId)));
    const Volumes = { ...onVolume('/var/lib/etcd').Volumes, logs: onVolume('/logs').Volumes.data };
    await world.commit(
      pets(ID, PET_ADDRESSES, { plugin: 'etcd', properties: ROLLS_BACK, instance: { Volumes } }),
    );
    await world.advance(1_320);
    expect([(await world.view(ID)).Rollout?.Status, it.serving().length]).toEqual(['rolled-back', 3]);
  });

  story('leaves the termination of a plain pet to the user, as the last step', async (world, it) => {
    const [old = ''] = await it.start(pet());
    failForOneInstance(world);
    world.others.terminate(old);
    await world.advance(60);
    const successor = idsOf(world, ID);
    await world.advance(840);
    const { Steps = [] } = (await world.view(ID)).State?.Problems[0] ?? {};
    expect(Steps.at(-1)?.Command).toBe(`holdfast group destroy-instance ${ID} ${successor}`);
    await holdfast(world, `group destroy-instance ${ID} ${successor} --yes`);
    await world.settle(ID, 600);
  });

  story('costs no instance of a cluster that is down, which a shortage could prolong', async (world, it) => {
    const old = await it.start(etcd());
    const allow = refusing(world, 'AttachVolume', 'IncorrectState');
    old.forEach(world.others.terminate);
    await world.advance(240);
    fault(world, { kind: 'no-capacity' });
    await world.advance(780);
    allow();
    await world.until('the service', () => it.serving().length === 3, 300);
  });

  story('costs one instance in an outage of the call, and delays no return', async (world, it) => {
    const [old = ''] = await it.start(etcd());
    const allow = refusing(world, 'AttachVolume', 'IncorrectState');
    world.others.terminate(old);
    await world.advance(900);
    const members = idsOf(world, ID);
    await world.advance(1_500);
    expect(idsOf(world, ID)).toEqual(members);
    expect(firingAlarms(world)).toContain('groupsdivergent');
    allow();
    await world.until('all members', () => it.serving().length === 3, 180);
    await world.settle(ID, 300);
    expect(idsOf(world, ID)).toEqual(members);
  });

  story('does not count throttling', async (world, it) => {
    const [old = ''] = await it.start(etcd());
    const allow = fault(world, { kind: 'throttle', operation: 'AttachVolume' });
    world.others.terminate(old);
    await world.advance(120);
    const members = idsOf(world, ID);
    await world.advance(720);
    allow();
    await world.settle(ID, 600);
    expect(idsOf(world, ID)).toEqual(members);
  });

  story('does not count a brief error after a late release of the volume', async (world, it) => {
    const [old = ''] = await it.start(etcd());
    fault(world, { kind: 'slow-volume-release', ms: 720_000, times: 1 });
    let failedAt: number | undefined;
    refusing(world, 'AttachVolume', 'IncorrectState', () => {
      failedAt ??= world.now();
      return world.now() < failedAt + 90_000;
    });
    world.others.terminate(old);
    await world.advance(120);
    const members = idsOf(world, ID);
    await world.settle(ID, 1_200);
    expect(idsOf(world, ID)).toEqual(members);
  });
});

describe('an attachment that EC2 refuses', () => {
  story("is named with EC2's error in a cluster", async (world, it) => {
    it.refuseLarge();
    await world.commit(etcd(LARGE));
    for (const seconds of [360, 480]) {
      await world.advance(seconds);
      expect(await it.status()).toContain('AttachmentLimitExceeded');
    }
  });

  story('still rolls back a release whose type cannot take the volume', async (world, it) => {
    await it.start(pet({}, ROLLS_BACK));
    it.refuseLarge();
    await world.commit(pet(LARGE, ROLLS_BACK));
    await world.advance(1_320);
    expect([(await world.view(ID)).Rollout?.Status, it.serving().length]).toEqual(['rolled-back', 1]);
  });

  story('also rolls it back if EC2 accepts each attachment and then drops it', async (world, it) => {
    const properties = { Updating: { ...ROLLS_BACK.Updating, HealthTimeout: '6m' } };
    const volume = it.volumeOf((await it.start(pet({}, properties)))[0]);
    world.before(({ operation }) => {
      if (operation === 'AttachVolume' && world.members(ID).at(-1)?.instanceType === LARGE.InstanceType)
        world.clock.at(world.now() + 600, () => world.others.detachVolume(volume));
    });
    await world.commit(pet(LARGE, properties));
    await world.advance(720);
    const { Status, Failure } = (await world.view(ID)).Rollout ?? {};
    expect([Status, it.serving().length]).toEqual(['rolled-back', 1]);
    expect(Failure?.Cause).toContain('drops');
  });

  story('fails a deployment after HealthTimeout, and its rollback restores the pet', async (world, it) => {
    const send = stackResource(world, 'Shop/db', pet(), { Wait: 'true' });
    await send('Create', { timeoutSeconds: 1_800 });
    it.refuseLarge();
    const startedAt = world.now();
    const update = await send('Update', { spec: pet(LARGE), timeoutSeconds: 3_300 });
    expect(update).toMatchObject({
      Status: 'FAILED',
      Reason: expect.stringContaining('AttachmentLimitExceeded'),
    });
    expect(world.now() - startedAt).toBeLessThan(20 * 60_000);
    await send('Update', { spec: pet(), rollsBack: true, timeoutSeconds: 1_800 });
    await world.until('the pet serves', () => it.serving().length === 1, 300);
  });

  story(
    'leaves no blank tag after a destroy, because a user may have attached the volumes',
    async (world) => {
      refusing(world, 'AttachVolume', 'UnauthorizedOperation');
      await world.commit(etcd());
      await world.advance(180);
      await destroy(world, ID);
      const volumes = world.cloud.ec2.volumes().filter(({ tags }) => tags[VOLUME_TAG] !== undefined);
      expect(volumes.map(({ tags }) => tags[BLANK_VOLUME_TAG] === 'true')).toEqual([false, false, false]);
    },
  );

  story('ends with a commit that corrects the first type', async (world, it) => {
    it.refuseLarge();
    await world.commit(pet(LARGE));
    await world.advance(960);
    await world.commit(pet());
    await world.until('the pet serves', () => it.serving().length === 1, 900);
  });
});
