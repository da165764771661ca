import { isStoppingOrStopped } from '../../../lib/core/member/instance.js';
import { startSimulatedWorld } from '../runner/world.js';
import { dataEpisode } from './data-episodes.js';
import { leaderUnderTest, type Theme, type UnderTest } from './under-test.js';
import { ID, type Rule, Violation } from './witness.js';

export interface Outcome {
  readonly violation?: { readonly rule: Rule; readonly message: string };
  /** The terminations that the witness has judged. */
  readonly terminations: number;
  readonly lines: readonly string[];
}

const EPISODES = 2;
const OPERATIONS = { none: 3, roll: 3, resize: 2, replace: 2, 'slow copy': 1, 'idle Leave': 1 };
const FAULTS = {
  none: 4,
  'leader lost': 2,
  'replicas lost': 2,
  'all lost': 1,
  crash: 2,
  'all stopped': 1,
  'cut off': 2,
  'lag, then leader lost': 2,
  'lag, then leader crashes': 2,
  'commands lost': 1,
};
/** Two sweeps, and the pass that the second starts. */
const NOTICED_SECONDS = 200;

/** Plays one seed: a group with a leader goes through operations and faults, and an operator ends each incident. */
export const runStory = async (
  seed: number,
  theme: Theme = 'machines',
  cloudSeed = seed,
): Promise<Outcome> => {
  const story = { seed: cloudSeed, skewMs: 0, lagMs: 0, models: true, steps: [] };
  const world = await startSimulatedWorld(story, { judgesOutcomes: false });
  const it = leaderUnderTest(world, seed, theme);
  const outcome = () => ({ terminations: it.checks.terminations, lines: world.lines });
  try {
    await it.commit();
    await it.converge();
    for (let count = 0; count < EPISODES; count += 1) await (theme === 'data' ? dataEpisode : episode)(it);
    return outcome();
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    return { ...outcome(), violation: { rule: error.rule, message: error.message } };
  } finally {
    await world.stop();
  }
};

/** A recovery leaves out a replica that a rollout still checks. That depends on the order of instance IDs, so several clouds are tried. */
export const recoveryDuringRollout = async (cloudSeed = 1): Promise<Outcome> => {
  const outcome = await runStory(43_035_013, 'machines', cloudSeed);
  return outcome.violation || cloudSeed === 8 ? outcome : recoveryDuringRollout(cloudSeed + 1);
};

const episode = async (it: UnderTest): Promise<void> => {
  const { world, luck, facts, leaders } = it;
  const [operation, fault] = [luck.weighted(OPERATIONS), luck.weighted(FAULTS)];
  world.note(`> ${operation}; ${fault}`);
  facts.faultAt = undefined;
  leaders.clear();
  await operate(it, operation);
  if (fault !== 'none') {
    await it.within(luck.upTo(90));
    await strike(it, fault, operation === 'none');
    await it.within(luck.from(20, 200));
    if (luck.chance(0.3)) await replace(it);
  }
  if (fault !== 'none' || operation === 'idle Leave') await it.within(luck.from(60, 300));
  await endIncident(it);
  await it.converge();
  if (operation === 'roll' && fault === 'none' && leaders.size !== 2)
    throw new Violation('handover', `the leaders were ${[...leaders].join(', ')}`);
};

const replace = async ({ members, luck, facts, ask }: UnderTest, id?: string): Promise<void> => {
  if (members().length === 0) return;
  const named = id ?? luck.one(members()).id;
  facts.named.add(named);
  // Naming a member of a stopped cluster gives up its data, as a termination in EC2 does.
  if (members().every(({ state }) => isStoppingOrStopped(state))) facts.terminatedByOthers.add(named);
  await ask('Group.ReplaceInstances', { ID, Instances: [named] });
};

const operate = async (it: UnderTest, operation: keyof typeof OPERATIONS): Promise<void> => {
  const { wanted, luck, world } = it;
  if (operation === 'none') return;
  const before = wanted.places;
  if (operation === 'roll') wanted.version += 1;
  if (operation === 'resize') {
    const places = [31, 32, 33, 34, 35].filter(() => luck.chance(0.6));
    if (places.length > 1) wanted.places = places;
  }
  if (operation === 'idle Leave') wanted.Leave = luck.one(['exit 0', 'exit 1']);
  if (operation === 'slow copy') world.faults.add({ kind: 'slow-join', ms: 420_000, times: 1 });
  const isRefused = (await it.commit()) === undefined;
  // Only a document with `Abandon` may leave all volumes behind. Any other refusal keeps the story from converging.
  if (isRefused && it.facts.hasVolumes && !wanted.places.some((place) => before.includes(place)))
    wanted.places = before;
  if (operation === 'idle Leave') await replace(it, it.leader());
  if (operation === 'replace' || operation === 'slow copy') await replace(it);
};

const strike = async (it: UnderTest, fault: keyof typeof FAULTS, wasConverged: boolean): Promise<void> => {
  const { world, models, luck, facts } = it;
  const harm = (act: (id: string) => void, ids: readonly (string | undefined)[]) => {
    facts.faultAt = world.clock.now();
    world.trouble.isHarmed = true;
    for (const { id } of it.members().filter((member) => ids.includes(member.id))) {
      world.note(`> ${fault}: ${id}`);
      act(id);
    }
  };
  const terminate = (id: string) => {
    facts.terminatedByOthers.add(id);
    world.cloud.ec2.others.terminate(id);
  };
  const all = it.members().map(({ id }) => id);
  const replicas = all.filter((id) => id !== it.leader());
  if (fault === 'leader lost') harm(terminate, [it.leader()]);
  else if (fault === 'replicas lost') harm(terminate, replicas);
  else if (fault === 'all lost') harm(terminate, all);
  else if (fault === 'all stopped') harm(world.cloud.ec2.others.stop, all);
  else if (fault === 'crash') harm(models.kill, [luck.one(all)]);
  else if (fault === 'cut off') harm(models.cutOff, [luck.one(all)]);
  else if (fault === 'commands lost') {
    harm(() => {}, []);
    world.faults.add({ kind: 'command-lost', chance: 0.3 });
  } else {
    const seconds = luck.one([0, 20, 70, NOTICED_SECONDS]);
    harm((id) => models.replication.setLagging(id, true), replicas);
    await it.within(seconds);
    harm(fault === 'lag, then leader lost' ? terminate : models.kill, [it.leader()]);
    if (!wasConverged || seconds < NOTICED_SECONDS || !facts.isAsynchronous || facts.hasVolumes) return;
    if (!(await it.within(420, () => it.record()?.status.quorumLost !== undefined)))
      throw new Violation('stale leader', `${it.leader()} leads, and nothing was reported`);
  }
};

/** Ends the faults. If the quorum stays lost, the operator restarts the servers, and recovers only if that does not help. */
const endIncident = async (it: UnderTest): Promise<void> => {
  const { world, models, facts, wanted } = it;
  if (wanted.Leave !== 'leave') {
    wanted.Leave = 'leave';
    await it.commit();
  }
  if (facts.faultAt === undefined) return;
  facts.faultAt = world.clock.now();
  world.faults.clear();
  for (const { id, state } of world.truth.members(world.planes.one.stack, ID))
    if (state === 'stopped') world.cloud.ec2.others.start(id);
  for (const { id } of it.members()) {
    models.reconnect(id);
    models.replication.setLagging(id, false);
  }
  if (await it.within(420, it.isConverged)) return;
  const hasLeader = async () => (await it.ask('Flavor.Healthy', { ID }))?.Cluster?.Quorum === 'kept';
  if (await hasLeader()) return;
  facts.faultAt = world.clock.now();
  const { replicas } = models.replication;
  for (const { id } of it.members())
    if (!models.serves(id) || replicas()[id]?.isStopped) models.reboot(id, 5_000);
  await it.within(300);
  if (await hasLeader()) return;
  const set = models.replication.sets().at(-1);
  if (set?.leader !== undefined && set.losses === 0 && facts.terminatedByOthers.size === 0)
    throw new Violation('repair', `${set.leader} leads with all data, and is not confirmed`);
  facts.recoveries += 1;
  if (await recover(it)) return;
  // No survivor has a complete copy. The runbook says to bring back a volume that has one, or else to terminate them and recover again.
  if (await declareSlotsWithData(it)) {
    await it.within(420, it.isConverged);
    if ((await hasLeader()) || (await recover(it))) return;
  }
  for (const { id } of it.members()) {
    facts.terminatedByOthers.add(id);
    world.cloud.ec2.others.terminate(id);
  }
  await it.within(1_200, () => it.record()?.status.quorumCause?.kind === 'all-terminated');
  await recover(it);
};

/** Declares the removed logical IDs whose volumes hold data again. @returns whether there are any. */
const declareSlotsWithData = async ({ record, wanted, commit }: UnderTest): Promise<boolean> => {
  const removed = (record()?.volumes ?? [])
    .filter(({ current }) => current)
    .map(({ slot }) => Number(slot.split('.').at(-1)))
    .filter((place) => !wanted.places.includes(place));
  if (removed.length === 0) return false;
  wanted.places = [...wanted.places, ...removed];
  await commit();
  return true;
};

/** Recovers from the survivor with the newest data that is not refused. */
const recover = async ({ ask, models }: UnderTest): Promise<boolean> => {
  const positionOf = (id: string) => models.replication.replicas()[id]?.position ?? -1;
  const { Survivors = [] } = (await ask('Flavor.Healthy', { ID })) ?? {};
  const [best] = Survivors.filter(({ Refused }) => !Refused).sort(
    (a, b) => positionOf(b.ID) - positionOf(a.ID) || Number(b.Recommended ?? 0) - Number(a.Recommended ?? 0),
  );
  return (await ask('Flavor.Recover', { ID, Confirm: ID, Instance: best?.ID ?? '' })) !== undefined;
};
