import { ListExecutionsCommand } from '@aws-sdk/client-sfn';
import { STATE_MACHINES } from '../../../lib/core/deployment.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import { isRolloutRunning } from '../../../lib/core/rollout.js';
import { stateMachineArn } from '../../../lib/local/states/local-states.js';
import { requestOf } from '../generators/request-of.js';
import { isFlawed } from '../generators/spec-of.js';
import type { Command, PlaneName, Step, Story, Upload, Wanted } from '../generators/story.js';
import { TAG_KEYS } from '../generators/tags.js';
import { raise } from '../runner/hazards.js';
import type { Plane } from '../runner/plane.js';
import type { SimulatedWorld } from '../runner/world.js';
import { allowanceInForce, propertiesOf, sizesForLoad } from './budget.js';
import { checkJointCommits } from './commit-witness.js';
import { missingExtras } from './node-witness.js';
import { checkRest } from './rest-witness.js';
import { checkHistory, whyDown } from './revision-witness.js';
import { currentLoad, followsSignals } from './signal-witness.js';
import { SKEW_MS } from './trouble.js';
import { isUnordered } from './truth.js';
import { wrongPool } from './warm-witness.js';

const MINUTE_MS = 60_000;
/** This allows half an hour for launches that back off, twenty minutes for each small rollout, and a margin. */
const LONGEST_MS = 90 * MINUTE_MS;
/** The groups are at rest when nothing was open at three observations in a row. */
const QUIET_LOOKS = 3;
/** A group with a bad revision in force has to stay in service for longer: its rollout may be about to terminate a member. */
const UP_LOOKS = 6;

/**
 * The faults stop, and users declare something that is possible: every group must converge. A group whose bad revision stays in force
 * must be in service instead.
 */
export const close = async (world: SimulatedWorld): Promise<void> => {
  const { clock, faults, planes, story } = world;
  world.note('> the faults stop');
  faults.clear();
  world.isClosing = true;
  for (const name of world.truth.signals.alarms.keys()) raise(world, { do: 'set-alarm', name, state: 'OK' });
  world.trouble.note();
  world.handler.alive = true;
  world.handler.prepares = true;
  for (const plane of Object.values(planes)) {
    plane.release = 2;
    plane.forget();
    plane.deployMachines(false);
  }
  startAll(world);
  reconnectAll(world);
  // Running functions are killed at their deadline, and their leases expire.
  await clock.advance(3 * MINUTE_MS);
  await checkTagsInPlace(world);
  checkJointCommits(world);
  findChecksAgain(world);
  restoreVolumes(world);
  if (story.rests) await checkRest(world);
  for (const command of closingCommands(world))
    await insist(
      world,
      command.plane,
      requestOf(command, () => ''),
    );
  await forgetLostVolumes(world);
  const from = clock.now();
  const keepsAny = story.steps.some((it) => 'group' in it && keepsBadRevision(story, it.plane, it.group));
  for (let quiet = 0; quiet < (keepsAny ? UP_LOOKS : QUIET_LOOKS); ) {
    await clock.advance(MINUTE_MS / 2);
    if (world.violations.length > 0) return;
    // A closing commit can adopt, too.
    findChecksAgain(world);
    freeAddresses(world);
    terminateRetained(world);
    const open = await whatIsOpen(world);
    quiet = open.length === 0 ? quiet + 1 : 0;
    if (open.length > 0 && clock.now() > from + LONGEST_MS) {
      for (const { rule, why } of open) world.check(rule, false, () => why);
      return;
    }
  }
  countAtRest(world);
  await checkEvents(world);
  for (const plane of Object.values(planes))
    for (const group of plane.table.groups.values())
      if (group.watch === 'watched') await checkHistory(world.truth, plane, group, world);
  checkJoined(world);
  checkFoundedOnce(world);
};

/** The model of the flavor `cluster` forms a new cluster from any majority of empty members. Only a destroy may lead to that. */
const checkFoundedOnce = ({ story: { steps }, models, check }: SimulatedWorld): void => {
  const groups = new Set(
    steps.flatMap((step) => ('wanted' in step && step.wanted.kind === 'cluster' ? step.group : [])),
  );
  if (groups.size === 0) return;
  const again = steps.filter((step) => step.do === 'destroy' && groups.has(step.group));
  const formed = (models?.clusters() ?? []).filter(({ software }) => software === 'cluster');
  check(
    'quorum',
    formed.length <= groups.size + again.length,
    () => `founded again: ${JSON.stringify(formed)}`,
  );
};

/** A group that joined a cluster has founded no other, and the joined cluster still has its quorum. */
const checkJoined = ({ story, models, truth, planes, check }: SimulatedWorld): void => {
  const hasJoined = story.steps.some(
    (step) =>
      step.do === 'commit' && truth.members(planes[step.plane].stack, step.wanted.joins ?? '').length > 0,
  );
  const clusters = models?.clusters() ?? [];
  if (hasJoined)
    check(
      'quorum',
      clusters.length === 1 && clusters[0]?.decides === true,
      () => `after a Join: ${JSON.stringify(clusters)}`,
    );
};

/** The user who stopped an instance starts it again, because nothing else ends that state. */
const startAll = ({ cloud: { ec2 } }: SimulatedWorld): void => {
  for (const { id, state } of ec2.instances()) if (state === 'stopped') ec2.others.start(id);
};

/** A detached pet keeps its address, and the status asks its user to terminate it. */
const freeAddresses = ({ cloud: { ec2 }, truth }: SimulatedWorld): void => {
  for (const { id, tags } of ec2.instances())
    if (tags['infrakit.logical_id'] !== undefined && truth.isDetached(id)) ec2.others.terminate(id);
};

/** The status asks users to terminate retained instances. */
const terminateRetained = ({ cloud: { ec2 }, planes }: SimulatedWorld): void => {
  for (const plane of Object.values(planes))
    for (const group of plane.table.groups.values())
      for (const { instance, retained } of group.aside ?? [])
        if (retained && ec2.instance(instance) !== undefined) ec2.others.terminate(instance);
};

/** The members and volumes whose tags are not as `Tags` declares. Its values are letters, and those under `Instance` are numbers. */
const wronglyTagged = (
  { truth, cloud }: Pick<SimulatedWorld, 'truth' | 'cloud'>,
  plane: Plane,
  group: GroupRecord,
): readonly string[] => {
  const { Tags: declared } = Object(propertiesOf(plane.table, group));
  if (declared === undefined) return [];
  const volumes = cloud.ec2.volumes().filter(({ id }) => group.volumes?.some((it) => it.id === id));
  const isRight = (key: string, value: string | undefined) =>
    key === 'Version' && declared[key] === undefined ? /^\d+$/.test(value ?? '') : value === declared[key];
  return [...truth.members(plane.stack, group.id), ...volumes]
    .filter(({ tags }) => !TAG_KEYS.every((key) => isRight(key, tags[key])))
    .map(({ id, tags }) => `${id} has ${JSON.stringify(tags)}, with Tags ${JSON.stringify(declared)}`);
};

/** The closing commit replaces every instance, so the changes in place are checked before it, once no read can predate them. */
const checkTagsInPlace = async (world: SimulatedWorld): Promise<void> => {
  if (!world.story.steps.some((step) => 'wanted' in step && step.wanted.tags !== undefined)) return;
  await world.clock.advance(6 * MINUTE_MS);
  for (const plane of Object.values(world.planes))
    for (const group of plane.table.groups.values()) {
      // The next sweep wakes a group whose freeze has expired.
      const isFrozen = [group.freeze, group.fleetFreeze].some(
        (it) =>
          it !== undefined &&
          world.clock.now() < (it.until ?? Number.POSITIVE_INFINITY) + MINUTE_MS + SKEW_MS,
      );
      if (group.watch !== 'watched' || isFrozen) continue;
      const wrong = wronglyTagged(world, plane, group);
      world.check('liveness', wrong.length === 0, () => wrong.join('; '));
    }
};

const reconnectAll = ({ models, cloud }: SimulatedWorld): void => {
  if (models === undefined) return;
  for (const { id, state } of cloud.ec2.instances()) if (state === 'running') models.reconnect(id);
};

/**
 * EC2's status checks reach a verdict. Until then a member that was healthy, or was adopted, is unknown, and only an operator can
 * replace it.
 */
const findChecksAgain = ({ cloud: { ec2 }, truth }: SimulatedWorld): void => {
  for (const { id, state, checks, checksEndAs } of ec2.instances()) {
    const isStuck = checksEndAs === 'initializing' && truth.exceptions.adopted.has(id);
    if (state === 'running' && (checks.instance === 'insufficient-data' || isStuck)) ec2.others.heal(id);
  }
};

/** Thaws everything, and commits documents that can converge. */
const closingCommands = ({ planes, story }: SimulatedWorld): readonly Exclude<Command, Upload>[] =>
  Object.values(planes).flatMap((plane) => [
    { do: 'thaw-fleet' as const, plane: plane.name },
    ...story.steps.flatMap((step) =>
      step.do === 'evacuate' && step.plane === plane.name
        ? [{ do: 'reopen' as const, plane: plane.name, zone: step.zone }]
        : [],
    ),
    ...[...plane.table.groups.values()].flatMap(({ id: group, watch }) => {
      if (watch !== 'watched') return [];
      const wanted = keepsBadRevision(story, plane.name, group)
        ? undefined
        : lastWanted(story.steps, plane.name, group);
      const of = { plane: plane.name, group };
      return [
        { do: 'thaw' as const, ...of },
        ...(wanted === undefined ? [] : [{ do: 'commit' as const, ...of, wanted }]),
        { do: 'override' as const, ...of },
      ];
    }),
  ]);

/** The group's last document, or the image behind its alias, cannot work, and its user does not correct that. */
const keepsBadRevision = ({ keepsBadRevisions, steps }: Story, plane: PlaneName, group: string): boolean => {
  if (!keepsBadRevisions) return false;
  const own = steps
    .filter((step) => 'group' in step && step.plane === plane && step.group === group)
    .sort((a, b) => a.at - b.at);
  const last = own.findLast((step) => 'wanted' in step);
  const hasBadAlias = own.some((step) => step.do === 'publish-image' && step.bad);
  return hasBadAlias || (last !== undefined && isFlawed(last.wanted));
};

/** The closing document has a new config, so that no held rollout applies to it, and nothing in it waits for a user. */
const lastWanted = (steps: readonly Step[], plane: PlaneName, group: string): Wanted | undefined => {
  const wants = steps
    .flatMap((step) => ('wanted' in step && step.plane === plane ? step : []))
    .flatMap((step) => [step, ...(step.do === 'commit' && step.along ? [step.along] : [])])
    .flatMap((it) => (it.group === group ? it.wanted : []));
  const last = wants.at(-1);
  if (last === undefined) return undefined;
  // Without `Encryption`, the step that is in force stays.
  const { bad: _, scarce: _type, encryption: _step, updating, scaling, ...kept } = last;
  const {
    Checkpoints: __,
    Strategy: ___,
    Deadline: ____,
    MaintenanceWindows: _windows,
    ...steady
  } = updating ?? {};
  const { Schedules: _____, ...constant } = scaling ?? {};
  // Volumes that have grown never get smaller.
  const sizeGib = Math.max(...wants.map(({ disk }) => disk?.sizeGib ?? 0));
  // A later step of a story may take effect earlier, or be refused. So any of its configs may still be held after a failure.
  const newest = Math.max(...wants.map(({ version }) => version));
  // A small saving has to last 96 times as long.
  const soon: NonNullable<Wanted['scaling']> = constant.ScaleIn
    ? { ScaleIn: { ...Object(constant.ScaleIn), After: '30s' } }
    : {};
  return {
    ...kept,
    size: Math.max(1, kept.size),
    ...(kept.keys?.Protect ? { keys: { ...kept.keys, Protect: false } } : {}),
    version: newest + 1,
    ...(kept.disk ? { disk: { ...kept.disk, sizeGib } } : {}),
    ...(updating ? { updating: steady } : {}),
    ...(scaling ? { scaling: { ...constant, ...soon } } : {}),
  };
};

/** Repeats a request until it succeeds, since leases and tables may still be busy. */
const insist = async (
  world: SimulatedWorld,
  plane: PlaneName,
  { method, params }: ReturnType<typeof requestOf>,
): Promise<void> => {
  const { clock, note } = world;
  note(`> ${method} ${JSON.stringify(params)}`);
  for (let tries = 0; tries < 10; tries += 1) {
    let answer: string | undefined;
    world.stepsDone += 1;
    world.truth.steppedAt = clock.now();
    void clock
      .run(() => world.ask(plane, method, params, world.story.needsSignatures && 'template'), 'user')
      .then((response) => {
        answer = 'error' in response ? response.error.message : '';
      });
    await clock.runUntil(() => answer !== undefined, { limitMs: MINUTE_MS });
    note(`< ${method}: ${answer || 'ok'}`);
    if (answer === '') return;
    untagStrangers(world, answer ?? '');
    await clock.advance(MINUTE_MS);
  }
};

/** Removes the group's tag from the unmanaged instances that a refused commit names, as its message asks. */
const untagStrangers = ({ cloud: { ec2 } }: SimulatedWorld, refusal: string): void => {
  if (!refusal.includes('infrakit.group')) return;
  for (const { id, tags } of ec2.instances())
    if (refusal.includes(id) && tags['holdfast.stack'] === undefined)
      ec2.others.untag(id, ['infrakit.group']);
};

/** Users restore volumes that read as zeros, or that came from the snapshot of an empty one. */
const restoreVolumes = ({ cloud: { ec2 } }: SimulatedWorld): void => {
  for (const { id, holds, formats, state, snapshot } of ec2.volumes())
    if ((snapshot !== undefined || (holds === 'zeros' && formats > 0)) && state !== 'deleted')
      ec2.others.writeVolume(id, 'data');
};

const forgetLostVolumes = async (world: SimulatedWorld): Promise<void> => {
  const { ec2 } = world.cloud;
  for (const plane of Object.values(world.planes))
    for (const { id: ID, volumes = [] } of plane.table.groups.values())
      for (const { id: Volume } of volumes) {
        const state = ec2.volumes().find(({ id }) => id === Volume)?.state;
        if (state === 'deleted' || state === 'error')
          await insist(world, plane.name, { method: 'Volume.Forget', params: { ID, Volume } });
      }
};

interface Open {
  readonly rule: 'liveness' | 'rollout' | 'leftover' | 'forgotten' | 'down';
  readonly why: string;
}

const whatIsOpen = async (world: SimulatedWorld): Promise<readonly Open[]> => {
  const found: Open[] = [];
  for (const plane of Object.values(world.planes)) {
    for (const group of plane.table.groups.values()) found.push(...openIn(world, plane, group));
    found.push(...strays(world, plane));
    if (!isHalted(world, plane)) found.push(...(await executions(world, plane)));
  }
  return found;
};

const openIn = (
  { truth, cloud, story }: SimulatedWorld,
  plane: Plane,
  group: GroupRecord,
): readonly Open[] => {
  const name = `${plane.stack} "${group.id}"`;
  const live = truth.members(plane.stack, group.id);
  const found: Open[] = [];
  const open = (rule: Open['rule'], why: string) => void found.push({ rule, why: `${name}: ${why}` });
  if (group.watch === 'destroying' || group.watch === 'freeing')
    open('liveness', `still ${group.watch}, ${live.length} live, orders ${JSON.stringify(group.orders)}`);
  if (group.watch === 'destroyed' && live.length > 0) open('leftover', `${live.length} live after its end`);
  if (group.watch !== 'watched') return found;
  if (isLost(truth, plane, group)) return found;
  const properties = propertiesOf(plane.table, group);
  const { size } = allowanceInForce(properties, { scaled: group.scaled }, cloud.clock.now());
  const wrong = live.filter(
    ({ id, tags }) =>
      !truth.isAvailable(id) ||
      ![tags['infrakit.config.hash'], truth.exceptions.adopted.get(id)].includes(group.configHash),
  );
  const state = () =>
    JSON.stringify({
      status: group.status,
      orders: group.orders,
      rollout: group.rollout,
      backoff: group.backoff,
      breaker: group.breaker,
      lookAgainAt: group.lookAgainAt - cloud.clock.now(),
    });
  if (keepsBadRevision(story, plane.name, group.id)) {
    const why = canFallBack(truth, plane, group)
      ? whyDown(truth, plane, group, cloud.clock.now())
      : undefined;
    if (why !== undefined) open('down', `${why}; ${state()}`);
    return found;
  }
  const spares = live.filter(
    ({ id }) => Object(properties).Ephemeral && truth.exceptions.isStandIn(id, group.id),
  );
  if (live.length - Math.min(spares.length, size) !== size || wrong.length > 0)
    open('liveness', `${live.length} live of ${size}, ${wrong.length} of no use or outdated; ${state()}`);
  else if (!group.status.converged)
    open('liveness', `as declared in truth, and does not know it; ${state()}`);
  for (const why of wronglyTagged({ truth, cloud }, plane, group)) open('liveness', why);
  for (const why of missingExtras({ truth, cloud }, plane, group)) open('liveness', why);
  const pool = wrongPool({ truth, table: plane.table, stack: plane.stack }, group);
  if (pool !== undefined) open('liveness', pool);
  const load = sizesForLoad(properties, (url) =>
    followsSignals(properties)
      ? currentLoad(properties, truth.signals)
      : cloud.sqs.find(url).messages().length,
  );
  if (load !== undefined && (size < load.min || size > load.max))
    open('liveness', `${size} in force, its load needs ${load.min} to ${load.max}; ${state()}`);
  if (isRolloutRunning(group.rollout))
    open('rollout', `its rollout is ${group.rollout.status}: ${group.rollout.reason}`);
  const forgotten = group.aside?.filter(({ until }) => until < cloud.clock.now() - 3 * MINUTE_MS) ?? [];
  if (forgotten.length > 0) open('forgotten', `set aside ${JSON.stringify(forgotten)}`);
  if (group.orders.length > 0) open('leftover', `orders ${JSON.stringify(group.orders)}`);
  if (group.lease !== undefined && group.lease.until < cloud.clock.now())
    open('leftover', 'a lease that has run out');
  return found;
};

/** A commit to an unwatched group requests no roll, and has no fallback (docs/internals/protocol.md#known-limits). */
const canFallBack = (truth: SimulatedWorld['truth'], { stack }: Plane, { id, rolls }: GroupRecord): boolean =>
  rolls === true && truth.hadGoodRevision.has(`${stack} ${id}`);

/** Counts what `whatIsOpen` has found to be at rest. A group that has lost its cluster is not judged. */
const countAtRest = ({ planes, story, truth, check, skip }: SimulatedWorld): void => {
  for (const plane of Object.values(planes))
    for (const group of plane.table.groups.values()) {
      if (group.watch === 'watched' && keepsBadRevision(story, plane.name, group.id)) {
        if (isLost(truth, plane, group) || !canFallBack(truth, plane, group)) skip('down');
        else check('down', true, () => '');
        continue;
      }
      const rules: Open['rule'][] = ['liveness', 'leftover'];
      if (group.watch === 'watched' && group.rollout !== undefined) rules.push('rollout');
      const hadAside = story.steps.some(
        (it) => it.do === 'set-aside' && it.plane === plane.name && it.group === group.id,
      );
      if (group.watch === 'watched' && hadAside) rules.push('forgotten');
      if (group.watch === 'watched' && isLost(truth, plane, group)) skip(...rules);
      else for (const rule of rules) check(rule, true, () => '');
    }
};

/**
 * Only an operator can help a cluster without a majority, or without a member that answers. Its status has to say so: in
 * `quorumLost`, or by repeating why its flavor cannot read the member list.
 */
const isLost = (truth: SimulatedWorld['truth'], plane: Plane, { id, status }: GroupRecord): boolean =>
  (status.quorumLost !== undefined ||
    [...plane.health.unreadable].some((why) => status.reasons.some((line) => line.includes(why)))) &&
  truth.members(plane.stack, id).every((member) => !truth.isAvailable(member.id));

/** Whether a rollout of the control plane may never end. */
const isHalted = ({ truth, story }: SimulatedWorld, plane: Plane): boolean =>
  [...plane.table.groups.values()].some(
    (group) =>
      group.watch === 'watched' &&
      (isLost(truth, plane, group) || keepsBadRevision(story, plane.name, group.id)),
  );

/** Checks for orphaned instances. */
const strays = ({ cloud, truth }: SimulatedWorld, plane: Plane): readonly Open[] =>
  cloud.ec2.books
    .live()
    .filter(({ foreign, tagsAtLaunch }) => !foreign && tagsAtLaunch['holdfast.stack'] === plane.stack)
    .filter((entry) => {
      const { id, tagsAtLaunch } = entry;
      const group = plane.table.groups.get(tagsAtLaunch['infrakit.group'] ?? '');
      if (group === undefined) return true;
      if (group.watch !== 'watched' || plane.table.instances.get(group.id)?.has(id)) return false;
      // Without its group's tag the instance cannot be taken back. Its user is told so, and it stays unmanaged.
      if (truth.isDetached(id))
        return !truth.untagged.has(id) && !group.aside?.some(({ instance }) => instance === id);
      const isForeign = isUnordered(entry) || truth.isLeft(id, plane.stack, group.id);
      return !isForeign || !group.foreign.some((foreign) => foreign === id);
    })
    .map(({ id }) => ({ rule: 'leftover', why: `${plane.stack}: ${id} is on no record` }));

const executions = async ({ cloud }: SimulatedWorld, plane: Plane): Promise<readonly Open[]> => {
  const { sfn } = cloud.clients('user');
  const found: Open[] = [];
  for (const machine of STATE_MACHINES) {
    const { executions: running = [] } = await sfn.send(
      new ListExecutionsCommand({
        stateMachineArn: stateMachineArn(`${plane.stack}-${machine}`),
        statusFilter: 'RUNNING',
      }),
    );
    for (const { name } of running)
      found.push({ rule: 'leftover', why: `${plane.stack}: execution ${name} still runs` });
  }
  return found;
};

/** Every termination has an event that gives its cause, and every event has a reason. */
const checkEvents = async ({ cloud, planes, clock, truth, check }: SimulatedWorld): Promise<void> => {
  for (const plane of Object.values(planes)) {
    const told = new Map<string, Set<string>>();
    for (const { id } of plane.table.groups.values()) {
      const events = await plane.store.events(id, { limit: 100_000, now: clock.now() });
      for (const { event, instance, reason } of events) {
        check('event', reason !== '', () => `${plane.stack} "${id}": ${event} without a reason`);
        if (instance !== undefined) told.set(instance, (told.get(instance) ?? new Set()).add(event));
      }
    }
    for (const { id, endedBy, tagsAtLaunch } of cloud.ec2.books.all()) {
      if (endedBy !== 'api' || tagsAtLaunch['holdfast.stack'] !== plane.stack || truth.endedByHand.has(id))
        continue;
      const events = told.get(id);
      const isPublished = events?.has('instance.destroyed') || events?.has('instance.draining');
      check('event', isPublished === true, () => `${plane.stack}: no event says why ${id} was terminated`);
    }
  }
};
