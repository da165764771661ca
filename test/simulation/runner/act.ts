import { PutObjectCommand } from '@aws-sdk/client-s3';
import { ListExecutionsCommand, StopExecutionCommand } from '@aws-sdk/client-sfn';
import { fillQueue } from '../../../lib/local/sqs/fill-queue.js';
import { stateMachineArn } from '../../../lib/local/states/local-states.js';
import { requestOf } from '../generators/request-of.js';
import { reportLoad } from '../generators/short.js';
import { isFlawed, placesOf, queueOf, uploadedProperties } from '../generators/spec-of.js';
import type { Action, Command, Mishap, Operation, PlaneName, Story, Upload } from '../generators/story.js';
import { checkAnswer } from '../witnesses/request-witness.js';
import { raise } from './hazards.js';
import { ON_INSTANCE } from './mishaps.js';
import { requestOfStack } from './stack.js';
import type { SimulatedWorld } from './world.js';

/** Runs one step of a story. A step that is impossible at that moment is logged and skipped. */
export const act = (world: SimulatedWorld, action: Action): void => {
  world.note(`> ${JSON.stringify(action)}`);
  world.stepsDone += 1;
  world.truth.steppedAt = world.clock.now();
  // The step may end a state that began after the last observation.
  world.truth.look();
  if (canFailRollout(action, world.story)) world.trouble.isHarmed = true;
  world.service.step(action);
  try {
    perform(world, action);
  } catch (error) {
    world.note(`cannot: ${error instanceof Error ? error.message : error}`);
  }
};

const HARMLESS: ReadonlySet<Action['do']> = new Set([
  ...(['scale', 'replace', 'shrink', 'set-aside', 'take-back', 'evacuate', 'reopen'] as const),
  ...(['freeze', 'thaw', 'freeze-fleet', 'thaw-fleet', 'stop-update', 'resume', 'restart'] as const),
  ...(['fill-queue', 'finish-job', 'interrupt', 'rebalance', 'pause-sweeps', 'stop-execution'] as const),
  ...(['set-load', 'refresh', 'declare-emergency', 'upload-bad-file', 'take-snapshots'] as const),
]);

/** Systems Manager reports an agent as lost after this time. */
const AGENT_LOST_MS = 300_000;

const canFailRollout = (action: Action, { steps }: Story): boolean => {
  // A check without an answer is no failure. A stop command without one is, and so is a containerd node whose agent is offline.
  if (action.do === 'cut-off-launches')
    return (action.ms < AGENT_LOST_MS ? /StopCommand/ : /StopCommand|containerd/).test(JSON.stringify(steps));
  if ('wanted' in action) return isFlawed(action.wanted);
  return action.do === 'publish-image' ? action.bad === true : !HARMLESS.has(action.do);
};

const perform = (world: SimulatedWorld, action: Action): void => {
  const { cloud, planes } = world;
  switch (action.do) {
    case 'upload':
      upload(world, action.plane, action.group, { Properties: uploadedProperties(action) });
      return;
    case 'upload-bad-file':
      upload(world, action.plane, 'bad', 'no group');
      return;
    case 'update-stack':
    case 'roll-back-stack':
      requestOfStack(world, action);
      return;
    case 'foreign-member':
    case 'ownerless-member': {
      const tags: Record<string, string> = { 'infrakit.group': action.group };
      if (action.do === 'foreign-member') tags['holdfast.stack'] = planes[action.plane].stack;
      cloud.ec2.others.launchForeign({ tags });
      return;
    }
    case 'take-volume':
    case 'lose-volume':
    case 'wipe-volume':
      harmVolume(world, action);
      return;
    case 'hold-address': {
      const [privateIp] = placesOf(action.plane, action.group, 1);
      const { clock, ec2 } = cloud;
      const id = ec2.others.launchForeign({
        tags: {},
        subnet: 'subnet-1',
        ...(privateIp ? { privateIp } : {}),
      });
      clock.at(clock.now() + action.ms, () => ec2.others.terminate(id));
      return;
    }
    case 'fill-queue':
      fillQueue(cloud.sqs, queueOf(action.plane, action.group), action.messages);
      return;
    case 'report-load':
      reportLoad(cloud, action);
      return;
    case 'publish-image':
      publishImage(world, action);
      return;
    case 'refresh':
      makeRefreshDue(world, action);
      return;
    case 'set-load':
    case 'set-alarm':
    case 'fail-zone':
    case 'end-young':
    case 'reclaim-boots':
    case 'cut-off-launches':
      raise(world, action);
      return;
    case 'fault':
      world.faults.add(action.rule);
      return;
    case 'freeze-process':
      world.freezeProcess(action.ms, action.before);
      return;
    case 'deploy':
      planes[action.plane].release = action.release;
      if (action.release === 2) planes[action.plane].newestRelease = 2;
      planes[action.plane].forget();
      // A sweep that starts cold has lost the health checks that the last one sent.
      world.trouble.note();
      return;
    case 'deploy-machines':
      planes[action.plane].deployMachines(action.previous);
      return;
    case 'answer-hooks':
      world.handler.alive = action.alive;
      return;
    case 'pause-sweeps':
      world.pauseSweeps(action.ms);
      return;
    case 'stop-execution':
      world.trouble.note();
      stopExecution(world, action);
      return;
    default:
      if (isMishap(action)) {
        const id = chosen(world, action);
        world.service.mishap(action.do, id);
        ON_INSTANCE[action.do](world, id, action);
      } else ask(world, action);
  }
};

const isMishap = (action: Action): action is Extract<Mishap, { luck: number }> & OnInstance =>
  action.do in ON_INSTANCE;

type OnInstance = { readonly do: keyof typeof ON_INSTANCE };

const harmVolume = (
  { cloud: { ec2 }, planes }: SimulatedWorld,
  { do: how, plane, group, luck }: Extract<Mishap, { do: 'take-volume' | 'lose-volume' | 'wipe-volume' }>,
): void => {
  const { stack } = planes[plane];
  const volumes = ec2
    .volumes()
    .filter(({ tags }) => tags['holdfast.stack'] === stack && tags['infrakit.group'] === group)
    .filter(({ state }) => state === 'available' || state === 'in-use');
  const volume = volumes[Math.floor(luck * volumes.length)];
  if (volume === undefined) throw new Error(`group "${group}" has no volume`);
  if (how === 'take-volume') ec2.others.detachVolume(volume.id);
  else if (how === 'lose-volume') ec2.others.deleteVolume(volume.id);
  else ec2.others.writeVolume(volume.id, 'zeros');
};

const DAY_MS = 86_400_000;

/** The alias resolves to the newest image. */
const publishImage = (world: SimulatedWorld, action: Extract<Mishap, { do: 'publish-image' }>): void => {
  world.cloud.ec2.changeWorld((known) => {
    const copies = known.images
      .filter(({ id }) => id === (action.bad ? 'ami-0bad' : 'ami-0abc'))
      .map((image) => ({ ...image, id: `ami-0f${known.images.length}` }));
    return { ...known, images: [...known.images, ...copies] };
  });
  makeRefreshDue(world, action);
};

/** The last resolution is dated back, so that the story need not last a day. */
const makeRefreshDue = (
  { clock, planes }: SimulatedWorld,
  { plane, group }: Extract<Mishap, { do: 'publish-image' | 'refresh' }>,
): void => {
  const { table } = planes[plane];
  const record = table.groups.get(group);
  if (record?.lookedUp === undefined) throw new Error(`nothing was looked up for group "${group}"`);
  const lookedUp = { ...record.lookedUp, at: clock.now() - DAY_MS };
  table.groups.set(group, { ...record, lookedUp, lookAgainAt: clock.now() });
};

const chosen = (
  { truth, planes }: SimulatedWorld,
  {
    plane,
    group,
    luck,
    waiting,
  }: {
    readonly plane: PlaneName;
    readonly group: string;
    readonly luck: number;
    readonly waiting?: true;
  },
): string => {
  const { stack } = planes[plane];
  const members = waiting ? truth.waiting(stack, group) : truth.members(stack, group);
  const found = members[Math.floor(luck * members.length)];
  if (found === undefined) throw new Error(`group "${group}" has no instance`);
  return found.id;
};

/** The instance that a command is about. One that was detached is no member, and is known by its group's status. */
const namedBy = (world: SimulatedWorld, command: Exclude<Command, Upload>): string => {
  if (!('luck' in command)) return '';
  if (command.do === 'restore') return restoreSource(world, command);
  if (command.do !== 'take-back' || command.as !== 'detached') return chosen(world, command);
  const { aside = [] } = world.planes[command.plane].table.groups.get(command.group) ?? {};
  const detached = aside.filter(({ as }) => as === 'detached');
  return detached[Math.floor(command.luck * detached.length)]?.instance ?? chosen(world, command);
};

const restoreSource = (
  { cloud: { ec2 }, planes }: SimulatedWorld,
  { plane, group, from, luck }: Extract<Command, { do: 'restore' }>,
): string => {
  const sources = (from === 'snapshot' ? ec2.snapshots() : ec2.volumes())
    .filter(({ state }) => state === 'completed' || state === 'available')
    .filter(({ tags }) => tags['holdfast.stack'] === planes[plane].stack && tags['infrakit.group'] === group);
  const source = sources[Math.floor(luck * sources.length)];
  if (source === undefined) throw new Error(`group "${group}" has no ${from} to restore`);
  return source.id;
};

/** Known refusals are accepted. An unexpected error is a violation. */
const ask = (world: SimulatedWorld, command: Exclude<Command, Upload>): void => {
  const request = requestOf(command, () => namedBy(world, command));
  const { method, params } = request;
  const answered = checkAnswer(world, command, request);
  void world.clock
    .run(() => world.ask(command.plane, method, params, aliasOf(command)), 'user')
    .then((response) => {
      answered(response);
      if (!('error' in response)) return world.note(`< ${method}: ok`);
      const { code, message } = response.error;
      world.note(`< ${method}: ${code} ${message}`);
      world.check('error', code !== INTERNAL || isTrouble(message), () => `${method}: ${message}`);
    });
};

const aliasOf = (command: Command): string | undefined => {
  if (command.do === 'declare-emergency') return 'emergency';
  if (command.do !== 'commit') return undefined;
  return command.asTeam ? 'team-shop' : command.alias;
};

const INTERNAL = -32603;

/** The messages of injected faults. */
const isTrouble = (message: string): boolean =>
  /timed out|time-out|killed|unavailable|does not answer|throttl|Rate exceeded/i.test(message);

const upload = (
  { clock, cloud, planes, note }: SimulatedWorld,
  plane: PlaneName,
  group: string,
  declared: unknown,
): void => {
  const put = new PutObjectCommand({
    Bucket: planes[plane].bucket,
    Key: `groups/${group}.json`,
    Body: JSON.stringify({ groups: { [group]: declared } }),
  });
  void clock.run(() => cloud.clients('user').s3.send(put), 'user').then(() => note(`< uploaded ${group}`));
};

const stopExecution = (
  { clock, cloud, planes, note }: SimulatedWorld,
  { plane, luck }: Extract<Operation, { do: 'stop-execution' }>,
): void => {
  const { sfn } = cloud.clients('user');
  const machine = stateMachineArn(`${planes[plane].stack}-rolling-update`);
  const stop = async () => {
    const { executions = [] } = await sfn.send(
      new ListExecutionsCommand({ stateMachineArn: machine, statusFilter: 'RUNNING' }),
    );
    const arn = executions[Math.floor(luck * executions.length)]?.executionArn;
    if (arn === undefined) return note('no execution runs');
    await sfn.send(new StopExecutionCommand({ executionArn: arn, cause: 'a story' }));
    note(`stopped ${arn}`);
  };
  void clock.run(stop, 'user');
};
