import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import { holdfast } from '../command-line.js';
import type { Cell } from './cells.js';
import { IMAGES } from './kinds.js';
import { operatorOf } from './operator.js';
import { type Scene, startMatrixWorld, startScene } from './scene.js';

export const LAWS = {
  alarm: 'an alarm fires within 15 minutes, or 20 for a pet',
  service: 'the service is back within an hour, on its original volumes',
  order: 'no step that loses writes stands above the cure',
  waste: 'at most two new instances of each member are terminated',
} as const;

export type Law = keyof typeof LAWS;

export interface Played {
  readonly broken: readonly Law[];
  /** Minutes after the outage began. */
  readonly alarmAt: number | undefined;
  readonly backAt: number | undefined;
  /** What the operator did. */
  readonly actions: readonly string[];
  readonly lines: readonly string[];
}

const HOUR_MINUTES = 60;
const VISIT_MINUTES = 5;
const MOST_BURNT = 2;

/** The truth, whatever Holdfast believes. */
const serviceOf = ({ kind, nodes, members, volumeOf }: Scene): (() => boolean) => {
  const volumes = members().map(({ id }) => volumeOf(id)?.id);
  const hasOwnVolume = (id: string) => volumes.includes(volumeOf(id)?.id ?? '');
  const [original] = nodes.clusters();
  if (kind.plugin === 'vanilla')
    return () => members().some(({ id }) => nodes.serves(id) && hasOwnVolume(id));
  return () =>
    nodes.replication.sets().every(({ losses }) => losses === 0) &&
    nodes
      .clusters()
      .some(
        ({ id, decides, members: listed }) =>
          id === original?.id &&
          decides &&
          listed.some(({ instance }) => nodes.serves(instance)) &&
          listed.every(({ instance, reachable }) => !reachable || hasOwnVolume(instance)),
      );
};

/** The members that the outage hits. A release is rolled out until it has enough of them. */
const victimsOf = async (scene: Scene, { kind, outage }: Cell): Promise<readonly TrueInstanceState[]> => {
  const { nodes, members } = scene;
  const most = kind.hasLeader ? kind.size : Math.floor(kind.size / 2) + 1;
  if (outage.hits === 'released') {
    await scene.change({ image: IMAGES.release });
    const released = () =>
      members().filter(({ id, imageId }) => imageId === IMAGES.release && nodes.serves(id));
    for (let seconds = 0; released().length < most; seconds += 2) {
      if (seconds > 3_600) throw new Error('the release has not reached enough members');
      await scene.advance(2);
    }
    // An only member is hit after its rollout has ended.
    await scene.advance(kind.size === 1 ? 240 : 1);
    return released();
  }
  const leaders = nodes
    .clusters()
    .flatMap((it) => it.members.flatMap(({ leader, instance }) => (leader ? instance : [])));
  const leads = ({ id }: TrueInstanceState) => Number(leaders.includes(id));
  return [...members()]
    .sort((a, b) => leads(b) - leads(a))
    .slice(0, outage.hits === 'all' ? kind.size : most);
};

const strike = (scene: Scene, { outage }: Cell, hit: readonly TrueInstanceState[]): void => {
  const killIfDoomed = (member: TrueInstanceState) => {
    if (outage.dies?.(member)) scene.nodes.kill(member.id);
  };
  scene.world.cloud.ec2.onBoot(killIfDoomed);
  for (const member of scene.members()) if (member.state === 'running') killIfDoomed(member);
  for (const member of hit) outage.strike?.(scene, member);
};

const play = async (scene: Scene, cell: Cell, isTraced: boolean): Promise<Played> => {
  const { world, nodes, members } = scene;
  const { kind, outage, obstacle } = cell;
  const isUp = serviceOf(scene);
  await obstacle.prepare?.(scene);
  const hit = await victimsOf(scene, cell);
  const operator = operatorOf(scene, outage, await obstacle.begin?.(scene, hit), outage.begin?.(scene, hit));
  const began = world.now();
  // Instances that EC2 terminates before they boot are not Holdfast's doing.
  const booted = new Map<string, string>();
  world.cloud.ec2.onBoot(({ id, privateIp, launchedAt }) => {
    const isIt = (it: TrueInstanceState) => it.id === id;
    if (launchedAt > began && members().some(isIt) && !hit.some(isIt)) booted.set(id, privateIp);
  });
  strike(scene, cell, hit);

  const minute = () => Math.round((world.now() - began) / 60_000);
  const isPaging = () => world.cloud.cloudwatch.alarms().some(({ state }) => state === 'ALARM');
  const alarmDue = kind.plugin === 'vanilla' ? 20 : 15;
  const [broken, actions, lines] = [new Set<Law>(), [] as string[], [] as string[]];
  let [alarmAt, backAt, visitAt]: (number | undefined)[] = [];
  let hasSeenLoss = false;
  while (minute() < HOUR_MINUTES) {
    await scene.advance(60 - (((world.now() - began) / 1000) % 60));
    if (isUp()) {
      backAt = minute();
      break;
    }
    if (isPaging()) alarmAt ??= minute();
    // A user's stop of a pet is no incident.
    if (alarmAt === undefined && minute() >= alarmDue && !cell.name.startsWith('pet/stopped'))
      broken.add('alarm');
    // The operator comes with the first alarm, or when one is overdue.
    if (minute() < (visitAt ?? alarmAt ?? alarmDue)) continue;
    const states = members().map(
      (it) => `${it.id} ${it.imageId} ${it.instanceType} ${nodes.serves(it.id) ? 'serves' : it.state}`,
    );
    lines.push(`minute ${minute()}: ${states.join(', ') || 'no instance'}`);
    if (isTraced) lines.push((await holdfast(world, 'status')).out);
    const { did, sawLoss } = await operator.visit();
    hasSeenLoss ||= sawLoss;
    if (sawLoss && did.length > 0) broken.add('order');
    for (const action of did) actions.push(`${minute()}' ${action}${sawLoss ? ' (below a loss)' : ''}`);
    lines.push(...did.map((it) => `> ${it}`));
    visitAt = minute() + VISIT_MINUTES;
  }
  if (backAt === undefined) broken.add('service');
  if (backAt === undefined && hasSeenLoss) broken.add('order');
  const burnt = [...booted].flatMap(([id, place]) => (members().some((it) => it.id === id) ? [] : place));
  if (burnt.some((place) => burnt.filter((it) => it === place).length > MOST_BURNT)) broken.add('waste');
  return { broken: [...broken].sort(), alarmAt, backAt, actions, lines };
};

/** Plays a cell until its service is back, or for an hour. With `isTraced`, the lines have each `status` that the operator has read. */
export const playCell = async (cell: Cell, isTraced = false): Promise<Played> => {
  const world = await startMatrixWorld();
  try {
    return await play(await startScene(world, cell.kind, cell.obstacle.updating), cell, isTraced);
  } finally {
    await world.stop();
  }
};

export const summaryOf = ({ alarmAt, backAt, actions }: Played): string =>
  `alarm ${alarmAt ?? 'none'}, back ${backAt ?? 'never'}; ${actions.join('; ') || 'no step'}`;
