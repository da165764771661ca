/** Members that a `HealthCheck` does not judge in the usual way (docs/internals/protocol/health.md#waivers). */

import { describe, expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import { holdfast } from '../advice/operator.js';
import { fault, ID, start } from '../advice/story.js';
import { scenario } from '../support/scenario/scenario.js';
import { entries, isRelease, killsServers, NEW_IMAGE } from '../support/scenario/scenario-outage.js';
import { AS_ON_AWS } from '../support/scenario/scenario-rollbacks.js';
import { firingAlarms } from '../support/scenario/scenario-site.js';
import { pets } from '../support/scenario/scenario-specs.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import type { World } from '../support/world.js';

type Fields = Readonly<Record<string, Json>>;

const story = (title: string, play: (world: World) => Promise<void>) =>
  scenario(title, play, { ...AS_ON_AWS, models: true });

interface Pet {
  readonly names?: readonly string[];
  readonly run?: Fields;
  readonly port?: number;
  readonly instance?: Fields;
  readonly properties?: Fields;
}

const pet = ({ names = ['a'], run, port = 80, instance, properties }: Pet = {}) =>
  pets(ID, names, {
    run,
    instance: { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 10 } } }, ...instance },
    flavor: { HealthCheck: { HTTP: { Port: port } } },
    properties: { Updating: { HealthTimeout: '3m' }, ...properties },
  });

const idsOf = (world: World) => world.members(ID).map(({ id }) => id);
const serves = (world: World) => idsOf(world).some(world.software().serves);
const healthyCount = async (world: World) => (await world.view(ID)).Counts?.Healthy;
const shown = async (world: World, id: string) => (await world.view(ID)).Instances.find((it) => it.ID === id);
const minutesOld = (world: World, id: string) =>
  (world.now() - (world.books.get(id)?.launchedAt ?? 0)) / 60_000;

/** Nothing listens on port 81 of any instance. */
const closePort81 = (world: World) => {
  const nodes = world.software();
  world.cloud.ssm.useNodes({
    managed: nodes.managed,
    runOnNode: async (...call) => {
      const answer = await nodes.runOnNode(...call);
      const stdout = 'check fails 9 connection refused\nend 1\n';
      return JSON.stringify(call).includes('"81"') ? { ...answer, stdout } : answer;
    },
  });
};

describe('a member whose check is waived', () => {
  /** A release changes the check, and replaces no member yet. */
  const waived = async (world: World, { properties: more, ...given }: Pet = {}) => {
    const properties = { Updating: { Strategy: 'opportunistic' }, ...more };
    const ids = await start(world, pet({ ...given, properties }));
    closePort81(world);
    await world.commit(pet({ ...given, properties, run: NEW_IMAGE, port: 81 }));
    await world.advance(240);
    expect(await shown(world, ids[0])).toMatchObject({ Health: 'healthy', CheckWaived: true });
    return ids;
  };

  const failHost = async (world: World, id: string) => {
    world.software().cutOff(id);
    world.others.impair(id, 'system');
    await world.advance(120);
    expect((await shown(world, id))?.Health).toBe('unhealthy');
  };

  const passesIn = async (world: World, seconds: number) => {
    const { fence } = await world.record(ID);
    await world.advance(seconds);
    return (await world.record(ID)).fence - fence;
  };

  story('is replaced when its host fails', async (world) => {
    const [id] = await waived(world);
    expect(await passesIn(world, 300)).toBe(0);
    await failHost(world, id);
    await world.until('its termination', () => !idsOf(world).includes(id), 660);
  });

  story('is replaced when its host fails, if it was adopted', async (world) => {
    const id = world.others.launchForeign({
      tags: { 'infrakit.group': ID, 'infrakit.config.hash': 'old', 'infrakit.logical_id': 'a' },
    });
    await world.advance(200);
    closePort81(world);
    await world.commit(pets(ID, ['a'], { flavor: { HealthCheck: { HTTP: { Port: 81 } } } }));
    await world.advance(660);
    expect(await shown(world, id)).toMatchObject({ Health: 'healthy', CheckWaived: true });
    await failHost(world, id);
    await world.until('its termination', () => !idsOf(world).includes(id), 660);
  });

  story('is found unhealthy beside a member that is in standby', async (world) => {
    const [id, other] = await waived(world, { names: ['a', 'b'] });
    const { exitCode, err } = await holdfast(world, `group standby ${ID} ${other} --for 2h --reason audit`);
    expect(exitCode, err).toBe(0);
    await world.advance(180);
    expect(await healthyCount(world)).toBe(1);
    await failHost(world, id);
  });

  story(
    'costs no pass while its failure is on record, and is healthy when its host recovers',
    async (world) => {
      const [id] = await waived(world, { properties: { Repair: { UnhealthyTimeout: '30m' } } });
      await failHost(world, id);
      await world.advance(120);
      expect(await passesIn(world, 240)).toBe(0);
      world.others.heal(id);
      await world.advance(120);
      expect((await shown(world, id))?.Health).toBe('healthy');
    },
  );

  story('is announced by the plan of a commit that changes the check and replaces members', async (world) => {
    await start(world, pet());
    const planOf = async (spec: ReturnType<typeof pet>) =>
      (await holdfast(world, 'group commit - --pretend', { stdin: JSON.stringify(spec) })).out.replace(
        /\s+/g,
        ' ',
      );
    const line =
      "Until they are replaced, members that fail the new check are judged only by EC2's status checks";
    expect(await planOf(pet({ run: NEW_IMAGE, port: 81 }))).toContain(line);
    for (const change of [{ run: NEW_IMAGE }, { port: 81 }]) {
      const plan = await planOf(pet(change));
      expect(plan).toMatch(/ImageId|HealthCheck/);
      expect(plan).not.toContain(line);
    }
  });
});

describe('a fallback', () => {
  /** No release writes to the volume, so the steady revision may return. */
  const writesNothing = (world: World, managed = world.software().managed) =>
    world.cloud.ssm.useNodes({
      managed,
      runOnNode: async (...call) => {
        const answer = await world.software().runOnNode(...call);
        return call[1].endsWith('-writes') ? { ...answer, stdout: 'volumes unwritten\nend 1\n' } : answer;
      },
    });

  const fallbackOf = async (world: World, first: string) => {
    const find = () => world.members(ID).find((it) => it.id !== first && !isRelease(it))?.id;
    await world.until('a fallback', () => find() !== undefined, 900);
    return find() ?? '';
  };

  /** No boot works for eight minutes, so the release fails, and so does the first fallback. */
  const deadFallback = async (world: World, given: Pet = {}) => {
    const [first] = await start(world, pet(given));
    writesNothing(world);
    const endsAt = world.now() + 480_000;
    killsServers(world, ({ id }) => id !== first && world.now() < endsAt);
    await world.commit(pet({ ...given, run: NEW_IMAGE }));
    const id = await fallbackOf(world, first);
    await world.advance((endsAt - world.now()) / 1000 + 120);
    return id;
  };

  /** The release never works, and each later instance of the steady revision boots for this long. */
  const slowFallback = async (world: World, minutes: number) => {
    const [first] = await start(world, pet());
    writesNothing(world);
    world.cloud.ec2.onBoot(({ id, imageId }) => {
      if (minutesOld(world, id) >= minutes) return;
      world.software().kill(id);
      world.clock.at(world.now() + minutes * 60_000, () => {
        if (imageId !== NEW_IMAGE.ImageId && idsOf(world).includes(id)) world.software().reboot(id, 1);
      });
    });
    await world.commit(pet({ run: NEW_IMAGE }));
    return fallbackOf(world, first);
  };

  /** The release never works, and Systems Manager does not reach later instances of the steady revision. */
  const silentFallback = async (world: World, given: Pet = {}) => {
    const [first] = await start(world, pet(given));
    const nodes = world.software();
    const isSilent = (id: string) => {
      const { imageId, instanceType } = world.cloud.ec2.instance(id) ?? {};
      return id !== first && imageId !== NEW_IMAGE.ImageId && instanceType === 't3.small';
    };
    writesNothing(world, (ids) => nodes.managed(ids).filter(({ instanceId }) => !isSilent(instanceId)));
    killsServers(world, isRelease);
    await world.commit(pet({ ...given, run: NEW_IMAGE }));
    return fallbackOf(world, first);
  };

  const FIX = { InstanceType: 't3.large' };

  story('is never called healthy while it is dead, and is replaced after twice the grace', async (world) => {
    const id = await deadFallback(world);
    expect((await shown(world, id))?.CheckWaived).toBeUndefined();
    while (minutesOld(world, id) < 18) {
      expect([idsOf(world), await healthyCount(world)]).toEqual([[id], 0]);
      await world.advance(120);
    }
    await world.until('the service', () => serves(world), 360);
  });

  story('is replaced within the usual grace after a rollback', async (world) => {
    const id = await deadFallback(world);
    await holdfast(world, `group rollback ${ID} --yes`);
    await world.until('the service', () => serves(world), (13 - minutesOld(world, id)) * 60);
  });

  story('is replaced at once by a fix', async (world) => {
    await deadFallback(world);
    await world.commit(pet({ run: FIX }));
    await world.until('the service', () => serves(world), 120);
  });

  story('keeps the usual grace when its host has failed', async (world) => {
    const id = await deadFallback(world);
    world.others.impair(id, 'system');
    await world.until('the service', () => serves(world), (13 - minutesOld(world, id)) * 60);
  });

  story("is replaced within the usual grace after a stack's rollback", async (world) => {
    const send = stackResource(world, `Shop/${ID}`, pet(), { Wait: 'true' });
    await send('Create');
    writesNothing(world);
    const [first, endsAt] = [idsOf(world), world.now() + 480_000];
    killsServers(world, ({ id }) => !first.includes(id) && world.now() < endsAt);
    const update = await send('Update', { spec: pet({ run: NEW_IMAGE }) });
    const rollback = await send('Update', { spec: pet(), rollsBack: true });
    expect([update.Status, rollback.Status, (await world.record(ID)).revision]).toEqual([
      'FAILED',
      'SUCCESS',
      3,
    ]);
    await world.until('the service', () => serves(world), 780);
  });

  story('may boot for longer than the grace, also while its checks are denied', async (world) => {
    const id = await slowFallback(world, 17);
    await world.advance(660);
    const allow = fault(world, { kind: 'deny', service: 'SSM', operation: 'SendCommand' });
    await world.advance(180);
    allow();
    await world.advance(300);
    expect([idsOf(world), await healthyCount(world)]).toEqual([[id], 1]);
  });

  story('gets twice the time after another fallback has failed', async (world) => {
    const id = await slowFallback(world, 25);
    await world.until('its termination', () => !idsOf(world).includes(id), 22 * 60);
    await world.until('the service', () => serves(world), 28 * 60);
  });

  story('loses the longer grace in a rollback, and status then names the key', async (world) => {
    const id = await slowFallback(world, 13);
    await holdfast(world, `group rollback ${ID} --yes`);
    await world.until('its termination', () => !idsOf(world).includes(id), 12 * 60);
    await world.advance(120);
    const { out } = await holdfast(world, 'status');
    expect(out.replace(/\s+/g, ' ')).toMatch(
      /Repair\.Grace.{0,10}raise it if the recovery of its data takes longer than 1200 s/,
    );
  });

  story('is unknown while it is silent, raises an alarm, and is kept until a fix', async (world) => {
    const id = await silentFallback(world);
    await world.advance(24 * 60);
    expect([idsOf(world), (await shown(world, id))?.Bucket]).toEqual([[id], 'unknown']);
    expect(firingAlarms(world)).toContain('groupsdivergent');
    expect((await entries(world)).map(({ Name }) => Name)).toContain('health unknown');
    await world.commit(pet({ run: FIX }));
    await world.settle(ID, 420);
  });

  story('does not delay a fix while it is silent within its grace', async (world) => {
    await silentFallback(world);
    await world.advance(300);
    await world.commit(pet({ run: FIX }));
    await world.settle(ID, 420);
  });

  story('is registered with its target group although it is silent', async (world) => {
    const arn = world.cloud.elb.createTargetGroup({ name: 'web', deregistrationDelaySeconds: 10 });
    const id = await silentFallback(world, { instance: { TargetGroupARNs: [arn] } });
    const isTarget = () => world.cloud.elb.targets(arn).some((it) => it.id === id && it.state === 'healthy');
    await world.until('its registration', isTarget, 420);
  });
});
