import { CreateVolumeCommand } from '@aws-sdk/client-ec2';
import { findingByName } from '../../../lib/core/problem/lasting-problems.js';
import type { ProblemName } from '../../../lib/core/problem/problem.js';
import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import { completed } from '../../support/completed.js';
import type { UnderTest } from './under-test.js';
import { ID, type Rule, Violation } from './witness.js';

const WEIGHTS = { stale: 4, 'old snapshot': 2, damaged: 2, 'failed boot': 1, restore: 1, 'last copy': 1 };

/** One incident with the data on a volume, which an operator ends by following `status`. */
export const dataEpisode = async (it: UnderTest): Promise<void> => {
  const kind = it.luck.weighted(WEIGHTS);
  const member = it.luck.one(
    it.members().filter(({ id }) => !['damaged', 'old snapshot'].includes(kind) || id !== it.leader()),
  );
  it.world.note(`> ${kind}: ${member.id}`);
  harm(it);
  await EPISODES[kind](it, member);
  it.world.faults.clear();
  await it.converge();
};

type Episode = (it: UnderTest, member: TrueInstanceState) => Promise<void>;

const EPISODES: Readonly<Record<keyof typeof WEIGHTS, Episode>> = {
  stale: async (it, member) => {
    const letIn = keepOut(it, member);
    lose(it, member.id);
    await it.within(it.luck.from(200, 400));
    await staleFirst(it, member, async () => letIn());
  },

  /** The member was current, but its volume is exchanged for an older copy while the cluster is down. */
  'old snapshot': async (it, member) => {
    const { cloud, clock } = it.world;
    const { id, tags } = volumeOf(it, member);
    const SnapshotId = cloud.ec2.others.snapshotVolume(id);
    await it.within(120);
    const letIn = keepOut(it, member);
    await staleFirst(it, member, async () => {
      const Tags = Object.entries(tags).map(([Key, Value]) => ({ Key, Value }));
      const create = new CreateVolumeCommand({
        SnapshotId,
        AvailabilityZone: member.zone,
        VolumeType: 'gp3',
        TagSpecifications: [{ ResourceType: 'volume', Tags }],
      });
      await giveUp(it, id, () => completed(clock, () => cloud.clients('user').ec2.send(create)));
      letIn();
    });
  },

  damaged: async (it, member) => {
    it.facts.damaged.add(volumeOf(it, member).id);
    it.models.replication.damage(member.id);
    await expectWithin(it, 1_800, 'bad data', 'no volume was named', () => {
      const { cause } = finding(it, 'volume suspect') ?? {};
      return cause?.kind === 'bad-data' && cause.canCopy;
    });
    await it.within(it.luck.upTo(300));
    const { cause, instance } = finding(it, 'volume suspect') ?? {};
    if (cause?.kind !== 'bad-data') throw new Violation('bad data', 'the volume is no longer named');
    await giveUp(it, cause.resource);
    if (instance === undefined) return;
    it.facts.named.add(instance);
    await it.ask('Group.ReplaceInstances', { ID, Instances: [instance] });
  },

  'failed boot': async (it, member) => {
    lose(it, member.id);
    await expectWithin(it, 600, 'repair', 'no successor started', () => hasStarted(it, member));
    harm(it);
    it.models.kill(successorOf(it, member));
    await it.within(300);
  },

  restore: async (it, member) => {
    const SnapshotId = it.world.cloud.ec2.others.snapshotVolume(volumeOf(it, member).id);
    const { position } = it.models.replication.replicas()[member.id] ?? {};
    await it.within(120);
    await destroy(it);
    it.facts.recoveries += 1;
    it.wanted.instance = {
      Volumes: { [`data${it.facts.recoveries}`]: { Mount: '/data', Ebs: { VolumeSize: 10, SnapshotId } } },
    };
    await it.commit();
    await it.converge();
    const set = it.models.replication.sets().at(-1);
    if (set?.restoredFrom?.position !== position) throw new Violation('restore', JSON.stringify(set));
  },

  'last copy': async (it, member) => {
    const { wanted } = it;
    const { places } = wanted;
    wanted.places = [Number(member.privateIp.split('.')[3])];
    await it.commit();
    await it.converge();
    const { id } = volumeOf(it, member);
    lose(it, member.id);
    await giveUp(it, id);
    await it.within(it.luck.upTo(400));
    if (it.luck.chance(0.5)) await destroy(it);
    wanted.places = places;
    await it.commit();
    await recoverAsOffered(it);
  },
};

/** All members are lost or destroyed, and only the stale one can be launched. Then one current member returns, or a user gives up on them. */
const staleFirst = async (it: UnderTest, stale: TrueInstanceState, letStaleIn: () => Promise<unknown>) => {
  const {
    luck,
    models: { replication },
  } = it;
  const current = it.members().filter(({ zone }) => zone !== stale.zone);
  const returns = current.map((member) => ({ member, letIn: keepOut(it, member) }));
  const losses = () => replication.sets().at(-1)?.losses;
  const before = losses();
  const expectWaiting = async (seconds: number) => {
    if ((await it.within(seconds, () => hasStarted(it, stale))) || !finding(it, 'member waiting'))
      throw new Violation('stale start', `${successorOf(it, stale)} is not shown as waiting`);
  };
  if (luck.chance(0.5)) {
    await destroy(it);
    await it.commit();
  } else for (const { id } of it.members()) lose(it, id);
  await it.within(60);
  await letStaleIn();
  await expectWithin(it, 1_200, 'repair', 'the stale member was not launched', () => successorOf(it, stale));
  await expectWaiting(luck.from(120, 600));
  const ending = luck.one(['election', 'election with its vote', 'recovery']);
  it.world.note(`> ${ending}`);
  replication.setVotesNeeded(ending === 'election with its vote' ? 2 : 1);
  if (ending === 'recovery') return recoverAsOffered(it);
  const positionOf = ({ id }: TrueInstanceState) => replication.replicas()[id]?.position;
  const { member, letIn } = luck.one(
    returns.filter((one) => positionOf(one.member) === replication.sets().at(-1)?.position),
  );
  letIn();
  await expectWithin(it, 1_200, 'repair', 'the current member did not start', () => hasStarted(it, member));
  if (ending === 'election with its vote') await expectWaiting(295);
  await expectWithin(
    it,
    150,
    'repair',
    'the stale member still waits',
    () => hasStarted(it, stale) && it.leader(),
  );
  replication.setVotesNeeded(1);
  if (losses() !== before) throw new Violation('lost writes', JSON.stringify(replication.sets()));
};

const recoverAsOffered = async (it: UnderTest): Promise<void> => {
  const offered = () => {
    const cause = it.record()?.status.quorumCause;
    return (cause && 'survivor' in cause && cause.survivor) || '';
  };
  await expectWithin(it, 1_200, 'repair', 'no survivor was offered', offered);
  await it.within(60);
  const sets = it.models.replication.sets().length;
  it.facts.recoveries += 1;
  const answer = await it.ask('Flavor.Recover', { ID, Confirm: ID, Instance: offered() });
  if (answer === undefined || it.leader() !== answer.Instance || it.models.replication.sets().length !== sets)
    throw new Violation('repair', 'the offered survivor does not lead with its data');
};

const expectWithin = async (
  it: UnderTest,
  seconds: number,
  rule: Rule,
  otherwise: string,
  holds: () => unknown,
) => {
  if (!(await it.within(seconds, () => Boolean(holds()))))
    throw new Violation(rule, `${otherwise}: ${JSON.stringify(it.record()?.status)}`);
};

const finding = ({ record }: UnderTest, name: ProblemName) => findingByName(record()?.status ?? {}, name);

const successorOf = ({ members }: UnderTest, { id, privateIp }: TrueInstanceState): string =>
  members().find((other) => other.privateIp === privateIp && other.id !== id)?.id ?? '';

const hasStarted = (it: UnderTest, predecessor: TrueInstanceState): boolean =>
  successorOf(it, predecessor) in it.models.replication.replicas();

const volumeOf = ({ world }: UnderTest, { id }: TrueInstanceState) => {
  const volume = world.cloud.ec2
    .volumes()
    .find(({ attachment, tags }) => attachment?.instance === id && 'holdfast.volume' in tags);
  if (volume === undefined) throw new Error(`${id} has no volume`);
  return volume;
};

const harm = ({ facts, world }: UnderTest): void => {
  facts.faultAt = world.clock.now();
  world.trouble.isHarmed = true;
};

const lose = (it: UnderTest, id: string): void => {
  harm(it);
  it.facts.terminatedByOthers.add(id);
  it.world.cloud.ec2.others.terminate(id);
};

/** @returns the function that gives the member's zone capacity again. */
const keepOut = ({ world: { faults } }: UnderTest, { zone }: TrueInstanceState) => {
  const id = faults.add({ kind: 'no-capacity', zone });
  return () => faults.remove(id);
};

const giveUp = async (
  { world, ask }: UnderTest,
  Volume: string,
  replace?: () => Promise<unknown>,
): Promise<void> => {
  const { ec2 } = world.cloud;
  const { 'holdfast.volume': _, ...tags } = ec2.volumes().find(({ id }) => id === Volume)?.tags ?? {};
  ec2.others.tagVolume(Volume, tags);
  await replace?.();
  await ask('Volume.Forget', { ID, Volume });
};

const destroy = async (it: UnderTest): Promise<void> => {
  for (const { id } of it.members()) it.facts.terminatedByOthers.add(id);
  await it.ask('Group.Destroy', { ID });
  await expectWithin(it, 900, 'repair', 'it was not destroyed', () => it.record()?.watch === 'destroyed');
};
