import { iamAction } from '../../../lib/core/base/iam-action.js';
import type { FaultRule } from '../../../lib/local/faults/fault-rule.js';
import { currentInvocation } from '../../../lib/local/lambda/invocation.js';
import { ApiError, startWorld, type World } from '../../support/world.js';
import type { Work } from './work.js';
import { BASIC_WORKS, FEATURE_WORKS, furnish } from './works.js';

export const WORKS = { ...BASIC_WORKS, ...FEATURE_WORKS };

/** What happened in one run. Times are seconds. */
export interface Played {
  /** The SDK's operations behind each `function action` that was called. */
  readonly calls: ReadonlyMap<string, ReadonlySet<string>>;
  /** How long each work took from its command's answer, if it ended under the fault. */
  readonly took: ReadonlyMap<string, number>;
  /** The errors of commands, by work. */
  readonly refused: ReadonlyMap<string, string>;
  /** The invocations that made the faulty call, with their group. */
  readonly hits: ReadonlyMap<string | undefined, string | undefined>;
  /** The problems that `status` showed, and the alarms that fired, within ten minutes of the first faulty call. */
  readonly shown: ReadonlySet<string>;
  readonly alarms: ReadonlySet<string>;
  /** The sum of all delays of late responses. */
  readonly delayed: number;
  readonly violations: readonly string[];
}

export interface Fault {
  /** `function action` */
  readonly call: string;
  readonly rules: readonly FaultRule[];
  /** The call takes effect, and responds this much later. */
  readonly lateMs?: number;
}

const STEP = 5;
const NAMED_WITHIN = 600;
/** The fault outlasts the slowest work, and ends once all work has been done for `AFTERMATH`. */
const FAULT_LASTS = 15 * 60;
const AFTERMATH = 120;
const CONVERGES_WITHIN = 75 * 60;

interface Task {
  readonly id: string;
  readonly work: Work;
  readonly members: readonly string[];
}

export const playWorks = async (names: readonly string[], fault?: Fault): Promise<Played> => {
  const world = await startWorld({ alone: true, models: true, cloud: { pages: 'real' } });
  try {
    const tasks = await setUp(world, names);
    const violations = watchTerminations(world, tasks);
    if (fault?.lateMs) watchDrains(world, fault, violations);
    const played = await underFault(world, tasks, fault);
    world.interruptions.responding.clear();
    world.faults.clear();
    if (fault) violations.push(...(await unconverged(world, tasks, played)));
    return { ...played, violations: [...violations, ...new Set(world.denials)] };
  } finally {
    await world.stop();
  }
};

const setUp = async (world: World, names: readonly string[]): Promise<readonly Task[]> => {
  furnish(world);
  const works = Object.entries(WORKS).filter(([id]) => names.includes(id));
  for (const [, { prepare }] of works) await prepare?.(world);
  for (const [id, { before }] of works) if (before) await world.commit(before(id, world));
  await world.advance(4 * 60 + 20);
  for (const [id, { before }] of works) if (before) await world.settle(id);
  // Cold functions have cached no answer.
  world.plane.redeploy();
  return works.map(([id, work]) => ({ id, work, members: world.members(id).map((it) => it.id) }));
};

const underFault = async (
  world: World,
  tasks: readonly Task[],
  fault: Fault | undefined,
): Promise<Omit<Played, 'violations'>> => {
  const played = {
    calls: new Map<string, Set<string>>(),
    took: new Map<string, number>(),
    refused: new Map<string, string>(),
    hits: new Map<string | undefined, string | undefined>(),
    shown: new Set<string>(),
    alarms: new Set<string>(),
    delayed: 0,
  };
  const seconds = () => world.now() / 1000;
  let firstHit: number | undefined;
  const unhook = world.before(({ function: name, group, service, operation, input }) => {
    const call = `${name} ${iamAction(service, operation, input)}`;
    played.calls.set(call, (played.calls.get(call) ?? new Set<string>()).add(operation));
    if (call !== fault?.call) return;
    firstHit ??= seconds();
    played.hits.set(currentInvocation()?.requestId, group);
  });
  for (const rule of fault?.rules ?? []) world.faults.add(rule);
  const { call: faulty, lateMs } = fault ?? {};
  if (lateMs)
    world.interruptions.responding.add(async ({ function: name, service, operation, input }) => {
      if (`${name} ${iamAction(service, operation, input)}` !== faulty) return;
      played.delayed += lateMs / 1000;
      await world.clock.sleep(lateMs);
    });
  const open = new Map<Task, number>();
  const noteDone = async () => {
    for (const [task, begunAt] of open) {
      if (!(await task.work.isDone(task.id, world, task.members))) continue;
      played.took.set(task.id, seconds() - begunAt);
      open.delete(task);
    }
  };
  for (const task of tasks) {
    try {
      await task.work.begin(task.id, world, task.members);
      open.set(task, seconds());
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      played.refused.set(task.id, `${error.message} ${JSON.stringify(error.data)}`);
    }
    await noteDone();
  }
  for (let step = 1, end = seconds() + FAULT_LASTS; seconds() < end; step += 1) {
    await world.advance(STEP);
    await noteDone();
    if (open.size === 0) end = Math.min(end, seconds() + AFTERMATH);
    if (step % (60 / STEP) !== 0 || firstHit === undefined || seconds() > firstHit + NAMED_WITHIN) continue;
    for (const problem of await problemsOf(world).catch(() => [])) played.shown.add(problem);
    for (const { state, definition } of world.cloud.cloudwatch.alarms())
      if (state === 'ALARM') played.alarms.add(definition.AlarmDescription ?? '');
  }
  unhook();
  return played;
};

const problemsOf = async (world: World): Promise<readonly string[]> => {
  const { Groups, Fleet = [] } = await world.api('Group.List', {});
  return [
    ...Fleet.filter(({ Level }) => Level !== 'notice').map(({ Name, Cause }) => `${Name}: ${Cause}`),
    ...Groups.flatMap(({ ID, State }) =>
      (State?.Problems ?? []).map(({ Name, Cause }) => `${ID}: ${Name}: ${Cause}`),
    ),
  ];
};

/** Only uploads, failed commands and work that gives up are repeated. Everything else has to recover by itself. */
const unconverged = async (
  world: World,
  tasks: readonly Task[],
  { refused }: Pick<Played, 'refused'>,
): Promise<readonly string[]> => {
  await world.advance(60);
  for (const { id, work, members } of tasks)
    if (
      id.startsWith('upload') ||
      ((refused.has(id) || work.givesUp) && !(await work.isDone(id, world, members)))
    )
      await work.begin(id, world, members);
  for (const end = world.now() + CONVERGES_WITHIN * 1000; ; await world.advance(60)) {
    const left = [...(await problemsOf(world))];
    for (const { id, work, members } of tasks)
      if (!(await work.isDone(id, world, members))) left.push(`${id} is not done`);
    for (const { id, watch, status } of await world.plane.store.list())
      if (watch === 'watched' && !status.converged) left.push(`${id} is not converged`);
    if (left.length === 0 || world.now() >= end) return left.map((it) => `after the fault, ${it}`);
  }
};

const watchDrains = (world: World, { call, rules }: Fault, violations: string[]): void => {
  // The first drain times out too, since the short limits after an earlier timeout may have ended.
  const unhook = world.before(({ input }) => {
    if (call !== 'reconcile ssm:SendCommand' || !/stop|drain/.test(Object(input).DocumentName)) return;
    unhook();
    for (const rule of rules) world.faults.add(rule);
  });
  const sent = new Set<string>();
  world.interruptions.responding.add(({ input }) => {
    const { DocumentName = '', InstanceIds, Parameters } = Object(input);
    if (!/stop|drain/.test(DocumentName)) return;
    const drain = `${DocumentName} on ${InstanceIds} with ${JSON.stringify({ ...Parameters, Deadline: undefined })}`;
    if (sent.has(drain)) violations.push(`${drain} was sent again`);
    sent.add(drain);
  });
};

const watchTerminations = (world: World, tasks: readonly Task[]): string[] => {
  const violations: string[] = [];
  const judged = new Set<string>();
  world.before(({ operation, input }) => {
    if (operation !== 'TerminateInstances') return;
    for (const instance of Object(input).InstanceIds as string[]) {
      const task = tasks.find(({ id }) => id === world.cloud.ec2.instance(instance)?.tags['infrakit.group']);
      if (task === undefined || judged.has(instance)) continue;
      judged.add(instance);
      const wrong = whyWrong(world, task, instance, task.members.filter((it) => judged.has(it)).length);
      if (wrong) violations.push(`${task.id}: ${instance} was terminated, but ${wrong}`);
    }
  });
  return violations;
};

const whyWrong = (
  world: World,
  { id, work, members }: Task,
  instance: string,
  nth: number,
): string | undefined => {
  if (work.startsWarm && world.cloud.ec2.instance(instance)?.tags['holdfast.warm']) return undefined;
  if (!members.slice(0, work.terminates ?? 0).includes(instance)) return 'nothing was wrong with it';
  if (work.rolls === undefined) return undefined;
  if (world.members(id).filter(({ state }) => state === 'running').length < members.length)
    return 'another member was missing';
  const { elb } = world.cloud;
  if (
    elb
      .targetGroups()
      .some(({ arn }) => elb.targets(arn).some((it) => it.id === instance && it.state === 'healthy'))
  )
    return 'it took traffic';
  const drains = world.seen.filter(({ input }) => {
    const { DocumentName = '', InstanceIds: [node = ''] = [] } = Object(input);
    return /stop|drain/.test(DocumentName) && world.books.get(node)?.tagsAtLaunch['infrakit.group'] === id;
  });
  return work.rolls === 'drained' && drains.length < nth ? 'it was not drained' : undefined;
};
