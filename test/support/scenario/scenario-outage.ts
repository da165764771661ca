/** What the scenarios of a cluster that is down share: its documents, its faults, and a user who reads `status`. */

import { expect } from 'vitest';
import type { SpecDocument } from '../../../lib/app/api-types.js';
import type { AdviceStepView } from '../../../lib/app/views/api-views.js';
import type { Json } from '../../../lib/core/base/json.js';
import { holdfast } from '../../advice/operator.js';
import { ID, start } from '../../advice/story.js';
import type { World } from '../world.js';
import { PET_ADDRESSES, pets } from './scenario-specs.js';
import { stackResource } from './scenario-stack.js';

export const OUTAGE = { alone: true, models: true };
export const NEW_IMAGE = { ImageId: 'ami-0def' };
export const LARGE = { InstanceType: 'm5.large' };
export const CONSENT = `holdfast group resume ${ID} --without-canary`;

type More = NonNullable<Parameters<typeof pets>[2]> & { readonly addresses?: readonly string[] };
type Member = ReturnType<World['members']>[number];

const onVolumes =
  (plugin: string, Mount: string, flavor: Record<string, Json>) =>
  ({ addresses = PET_ADDRESSES, ...more }: More = {}) =>
    pets(ID, addresses, {
      plugin,
      flavor,
      instance: { Volumes: { data: { Mount, Ebs: { VolumeSize: 20 } } } },
      ...more,
    });

export const etcd = onVolumes('etcd', '/var/lib/etcd', { Cluster: ID });
export const galera = onVolumes('mysql', '/var/lib/mysql', { Cluster: ID });
export const postgres = onVolumes('postgres', '/data', {
  Version: 17,
  Etcd: { Cluster: 'etcd', Addresses: ['10.0.1.91'] },
});

/** Starts a cluster, and waits until its volumes are older than any stale read. */
export const found = async (world: World, spec: SpecDocument) => {
  const members = await start(world, spec);
  await world.advance(330);
  return members;
};

export const volumeOf = (world: World, instance: string) =>
  world.cloud.ec2.volumes().find(({ attachment }) => attachment?.instance === instance)?.id ?? '';

export const terminate = (world: World, ids: readonly string[] = world.members(ID).map(({ id }) => id)) => {
  for (const id of ids) world.others.terminate(id);
};

export const isUp = (world: World): boolean =>
  world
    .software()
    .clusters()
    .some(({ decides }) => decides);

/** From now on the servers of these instances die. @returns the volumes that they have had. */
export const killsServers = (world: World, isBad: (member: Member) => boolean): ReadonlySet<string> => {
  const volumes = new Set<string>();
  const kill = () => {
    for (const { id } of world.members(ID).filter((it) => it.state === 'running' && isBad(it))) {
      world.software().kill(id);
      if (volumeOf(world, id) !== '') volumes.add(volumeOf(world, id));
    }
    world.clock.at(world.now() + 5_000, kill);
  };
  kill();
  return volumes;
};

export const isSmall = ({ instanceType }: Pick<Member, 'instanceType'>) => instanceType === 't3.small';
export const isRelease = ({ imageId }: Member) => imageId === NEW_IMAGE.ImageId;

export const entries = async (world: World) =>
  ((await world.view(ID)).State?.Problems ?? []).filter(({ Diagnosis }) => !Diagnosis?.ConsequenceOf);

/** The steps of all entries that change something, from the top. */
export const remedies = async (world: World): Promise<readonly AdviceStepView[]> =>
  (await entries(world)).flatMap(({ Steps = [] }) => Steps).filter(({ Kind }) => Kind !== 'inspect');

/** Runs a command of `status`. */
export const take = async (world: World, { Command = '' }: Pick<AdviceStepView, 'Command'> = {}) => {
  const [, ids] = /^aws ec2 terminate-instances --instance-ids (.*)$/.exec(Command) ?? [];
  if (ids !== undefined) return terminate(world, ids.split(' '));
  const line = Command.replace(/^holdfast /, '');
  const { exitCode, err } = await holdfast(world, line.includes('rollback') ? `${line} --yes` : line);
  expect(exitCode, `${Command}: ${err}`).toBe(0);
};

/** Every three minutes, takes the first step if it is a command that keeps the data. @returns those commands, without their IDs. */
export const obey = async (world: World, minutes: number): Promise<readonly string[]> => {
  const taken: string[] = [];
  for (
    const end = world.now() + minutes * 60_000;
    !isUp(world) && world.now() < end;
    await world.advance(180)
  ) {
    const [step] = await remedies(world);
    const [name] = /without-canary|rollback|terminate/.exec(step?.Command ?? '') ?? [];
    if (name === undefined) continue;
    taken.push(name);
    await take(world, step);
  }
  expect(isUp(world), `service after ${taken.join(', ')}`).toBe(true);
  return taken;
};

/** Creates the group by a stack. The result deploys a document, while a user acts at the given minutes. */
export const stackOf = async (world: World, first: SpecDocument) => {
  const send = stackResource(world, `Shop/${ID}`, first, { Wait: 'true' });
  await send('Create', { timeoutSeconds: 1_800 });
  await world.advance(330);
  return async (spec: SpecDocument, acts: Readonly<Record<number, () => unknown>> = {}) => {
    const [startedAt, { advance }, left] = [world.now(), world, Object.entries(acts)];
    const acting = async (seconds: number) => {
      await advance(seconds);
      if (world.now() >= startedAt + Number(left[0]?.[0]) * 60_000) await left.shift()?.[1]();
    };
    Object.assign(world, { advance: acting });
    const { Status, Reason } = await send('Update', { spec, timeoutSeconds: 1_500 });
    Object.assign(world, { advance });
    const minutes = (world.now() - startedAt) / 60_000;
    if (Status !== 'SUCCESS') await send('Update', { spec: first, rollsBack: true, timeoutSeconds: 300 });
    return { Status, Reason, minutes };
  };
};
