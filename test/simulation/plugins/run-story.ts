import { awsRuntime } from '../../../lambdas/runtime.js';
import { TASKS } from '../../../lambdas/tasks.js';
import type { ApiMethod, ApiParams, ApiResult, GroupView } from '../../../lib/app/api-types.js';
import type { Json } from '../../../lib/core/base/json.js';
import { nodeDocuments } from '../../../lib/flavors/index.js';
import { deployLocalControlPlane } from '../../../lib/local/deploy-local.js';
import { interceptStoreCalls } from '../../../lib/local/hooked-store.js';
import {
  currentInvocation,
  InvocationKilledError,
  killInvocation,
} from '../../../lib/local/lambda/invocation.js';
import type { LambdaHandler } from '../../../lib/local/lambda/invoke-function.js';
import { startLocalCloud } from '../../../lib/local/local-cloud.js';
import { virtualClock } from '../../../lib/local/time/clock.js';
import type { GroupStore } from '../../../lib/ports/group-store.js';
import { completed } from '../../support/completed.js';
import { EVERY_CAPABILITY, memoryInstances, type PluginCall } from '../../support/memory-instances.js';
import { memoryGroupStore, memoryTable } from '../../support/memory-store.js';
import type { Action, PluginStory } from './story.js';
import { type Check, GROUP, type PluginRule, pluginWitness, type Response, STACK } from './witness.js';

const START = Date.UTC(2026, 0, 1);
const MINUTE_MS = 60_000;

export interface PluginOutcome {
  readonly violations: readonly { readonly rule: PluginRule; readonly message: string }[];
  /** The rules that were checked at least once. */
  readonly checked: ReadonlySet<PluginRule>;
  readonly lines: readonly string[];
}

/** Plays a story until its faults have ended, its group has converged and is destroyed; or until the first violation. */
export const runStory = async (story: PluginStory): Promise<PluginOutcome> => {
  const world = await startWorld(story);
  try {
    await play(story, world);
  } catch (error) {
    world.check('error', false, error instanceof Error ? (error.stack ?? error.message) : String(error));
  } finally {
    await world.cloud.stop();
  }
  return world.outcome;
};

const startWorld = async (story: PluginStory) => {
  const clock = virtualClock(START);
  const cloud = await startLocalCloud({ clock, seed: story.seed, withoutTable: true });
  const outcome = {
    violations: [] as PluginOutcome['violations'][number][],
    checked: new Set<PluginRule>(),
    lines: [] as string[],
  };
  const say = (line: string) =>
    outcome.lines.push(`${((clock.now() - START) / 1000).toFixed(1).padStart(8)} ${line}`);
  const check: Check = (rule, holds, message) => {
    outcome.checked.add(rule);
    if (holds) return;
    outcome.violations.push({ rule, message });
    say(`VIOLATION ${rule}: ${message}`);
  };
  const plugin = memoryInstances(clock.now, story.capabilities);
  const sound = memoryInstances(clock.now, EVERY_CAPABILITY);
  const witness = pluginWitness(story, plugin, clock.now, check);
  const watched: LambdaHandler = async (event, context) => {
    const call = { ...(event as PluginCall), alias: context.invokedFunctionArn.split(':')[7] };
    if (!plugin.wrong.down) witness.beforeCall(call);
    const response: Response = await plugin.handler(event, context).catch(() => undefined);
    witness.afterCall(call, response);
    if (/Provision|Destroy/.test(call.method))
      say(
        `${call.method} ${call.params.Instance ?? call.params.Member}: ${JSON.stringify(response?.result ?? response?.error)}`,
      );
    if (response === undefined) throw new Error('the plugin has crashed');
    return response;
  };

  const table = memoryGroupStore({ table: memoryTable() });
  const witnessed: GroupStore = {
    ...table,
    update: async (id, ...rest) => {
      const group = await table.update(id, ...rest);
      if (id === GROUP) witness.wroteGroup(group);
      return group;
    },
    putInstances: async (id, records, fence) => {
      await table.putInstances(id, records, fence);
      if (id === GROUP) for (const record of records) witness.recorded(record);
    },
    putEvents: (events) => {
      for (const { group, event, instance = '', reason } of events)
        if (group === GROUP) say(`${event} ${instance} ${reason}`);
      return table.putEvents(events);
    },
  };
  const crash = { writesLeft: 0, after: false };
  const store = interceptStoreCalls(witnessed, async (method, next) => {
    const invocation = currentInvocation();
    if (invocation?.killed !== undefined) throw new InvocationKilledError(invocation);
    const isWrite = method === 'update' || method === 'putInstances';
    if (invocation === undefined || !isWrite || crash.writesLeft-- !== 1) return next();
    if (crash.after) await next();
    witness.crashed();
    killInvocation(invocation, 'crashed');
    throw new InvocationKilledError(invocation);
  });
  const error = (message: string, fields?: object) =>
    check('error', false, `${message} ${JSON.stringify(fields)}`);
  const log = { info: () => {}, warn: () => {}, error };
  const plane = await deployLocalControlPlane(
    cloud,
    STACK,
    (name, principal, environment) => {
      const surroundings = { clients: cloud.clients(principal), clock, random: cloud.random, log, store };
      const task = TASKS[name](awsRuntime(environment, { ...surroundings, writeMetrics: () => {} }));
      return (event, context) =>
        task(event, context).catch((failure: Error) => {
          // A step of a rollout reports these to its state machine, which retries.
          const isExpected =
            currentInvocation()?.killed !== undefined || /^(?:Unanswered|Conflict)$/.test(failure.name);
          check('error', isExpected && name !== 'sweep', `${name}: ${failure.stack}`);
          throw failure;
        });
    },
    nodeDocuments,
    [],
    {},
    { 'acme/flaky': watched, 'acme/sound': sound.handler },
  );
  /** `undefined` when the request is refused. */
  const api = async <M extends ApiMethod>(
    method: M,
    params: ApiParams<M>,
  ): Promise<ApiResult<M> | undefined> => {
    const request = { jsonrpc: '2.0', id: 1, method, params };
    const { payload } = await completed(clock, () =>
      cloud.lambda.invoke(plane.functionName('group-api'), request),
    );
    const { result, error } = JSON.parse(payload);
    if (error !== undefined) say(`${method} is refused: ${error.message}`);
    return result;
  };
  return { clock, cloud, outcome, say, check, plugin, sound, witness, crash, api };
};

type World = Awaited<ReturnType<typeof startWorld>>;

const bystander = (ID: string, Plugin: string, Properties: Json) => ({
  ID,
  Properties: { Allocation: { Size: 1 }, Instance: { Plugin, Properties }, Flavor: { Plugin: 'vanilla' } },
});

const play = async (story: PluginStory, world: World): Promise<void> => {
  const { clock, plugin, outcome, api, check } = world;
  const act = actor(story, world);
  await api('Group.CommitGroup', { Spec: bystander('sound', 'acme/sound', {}) });
  const ec2 = { RunInstancesInput: { ImageId: 'ami-0abc', InstanceType: 't3.small' } };
  await api('Group.CommitGroup', { Spec: bystander('ec2', 'aws/ec2-instance', ec2) });
  plugin.create({ 'holdfast.stack': 'another', 'infrakit.group': GROUP, 'holdfast.order': 'theirs' });
  await act({ do: 'scale', size: story.size });
  const ends = story.steps.map((step) => step.at + ('forMs' in step ? step.forMs : 0));
  const steps = [...story.steps];
  let failingSince: number | undefined;
  for (let at = 0; at <= Math.max(...ends); at += MINUTE_MS) {
    for (let step = steps[0]; step !== undefined && step.at < at + MINUTE_MS; step = steps[0]) {
      await clock.advanceTo(Math.max(clock.now(), START + step.at));
      steps.shift();
      await act(step);
    }
    await clock.advanceTo(Math.max(clock.now(), START + at + MINUTE_MS));
    const { down, lists } = plugin.wrong;
    failingSince = down || lists === 'error' || lists === 'malformed' ? (failingSince ?? at) : undefined;
    if (failingSince !== undefined && at - failingSince === 6 * MINUTE_MS) await checkOutage(world);
    if (outcome.violations.length > 0) return;
  }
  world.crash.writesLeft = 0;
  const isConverged = (view: GroupView | undefined) =>
    view?.Converged === true && view.Foreign.length === 0 && launched(world).length === view.Declared;
  if (!(await followAdvice(world, isConverged))) return;
  await api('Group.Destroy', { ID: GROUP });
  if (await followAdvice(world, (view) => view === undefined))
    check(
      'liveness',
      launched(world).length === 0,
      `${launched(world).map(({ id }) => id)} outlive their group`,
    );
};

const launched = ({ plugin }: World) => plugin.existing(GROUP).filter(({ member }) => member !== undefined);

const actor = (story: PluginStory, { clock, plugin, witness, crash, api, say }: World) => {
  let wanted = { size: story.size, version: 1 };
  const commit = async (next: typeof wanted) => {
    const LogicalIDs = Array.from({ length: Math.max(1, next.size) }, (_, index) => `10.0.0.${index + 1}`);
    const Properties = {
      Allocation: story.pets ? { LogicalIDs } : { Size: next.size },
      Instance: { Plugin: 'acme/flaky', Properties: { Image: `v${next.version}` } },
      Flavor: {
        Plugin: 'vanilla',
        Properties: story.capabilities?.Run ? { StopCommand: { Command: 'sync' } } : {},
      },
      Updating: { MaxSurge: 0, MaxUnavailable: 1 },
    };
    witness.declared(story.pets ? LogicalIDs.length : next.size);
    if (await api('Group.CommitGroup', { Spec: { ID: GROUP, Properties }, Confirm: true })) wanted = next;
  };
  const during = (how: object, ms: number) => {
    Object.assign(plugin.wrong, how);
    const over = Object.fromEntries(Object.keys(how).map((key) => [key, undefined]));
    clock.at(clock.now() + ms, () => void Object.assign(plugin.wrong, over));
  };
  return async (action: Action): Promise<void> => {
    say(JSON.stringify(action));
    if (action.do === 'scale') return commit({ ...wanted, size: action.size });
    if (action.do === 'roll') return commit({ ...wanted, version: wanted.version + 1 });
    if (action.do === 'crash')
      return void Object.assign(crash, { writesLeft: action.write, after: action.after });
    if (action.do === 'misbehave') {
      // A group without members takes any scope for its own.
      const isMoot = action.how.lists === 'elsewhere' && story.capabilities?.Ends;
      return during(isMoot && !witness.hasMembers() ? {} : action.how, action.forMs);
    }
    const among = plugin.machines.filter((it) =>
      action.do === 'return'
        ? it.endedAt && it.member && witness.wasDestroyed(it)
        : plugin.existing().includes(it) && it.member,
    );
    const machine = among[Math.floor(action.luck * among.length)];
    if (machine === undefined) return;
    if (action.do === 'hide') return during({ hidden: new Set([machine.id]) }, action.forMs);
    if (action.do === 'fail') machine.state = 'failed';
    if (action.do === 'lose' || action.do === 'reuse') plugin.lose(machine.id);
    if (action.do === 'reuse') plugin.create({ owner: 'another' }, machine.id);
    if (action.do === 'return' && !plugin.existing().some(({ id }) => id === machine.id)) {
      delete machine.endedAt;
      witness.excuse(machine);
    }
  };
};

/** The plugin has failed to list for six minutes. */
const checkOutage = async ({ api, check, sound, clock }: World): Promise<void> => {
  const view = await api('Group.DescribeGroup', { ID: GROUP });
  const isReported = view?.NotObservedSince !== undefined && view.Divergence > 0 && !view.Converged;
  check('unread', isReported, `the group does not report that it is not observed: ${view?.Reasons}`);
  const { Groups = [] } = (await api('Group.List', {})) ?? {};
  const touched = Groups.filter(({ ID, NotObservedSince }) => ID !== GROUP && NotObservedSince !== undefined);
  check('isolated', touched.length === 0, `${touched.map(({ ID }) => ID)} are not observed`);
  const [victim] = sound.existing();
  sound.lose(victim?.id ?? '');
  clock.at(clock.now() + 4 * MINUTE_MS, () =>
    check('isolated', sound.existing().length === 1, 'the group of the sound plugin was not repaired'),
  );
};

/** Does what the group's problems ask of a person, with the truth at hand, until `isDone`. */
const followAdvice = async (
  world: World,
  isDone: (view: GroupView | undefined) => boolean,
): Promise<boolean> => {
  const { clock, plugin, witness, api, check, outcome } = world;
  for (let minutes = 0; outcome.violations.length === 0; minutes += 1) {
    await clock.advance(MINUTE_MS);
    const view = await api('Group.DescribeGroup', { ID: GROUP });
    const returned = launched(world).filter(witness.wasDestroyed);
    if (minutes === 4) check('returned', returned.length === 0, `${returned[0]?.id} was not destroyed again`);
    if (minutes >= 4 && isDone(view)) return true;
    check('liveness', minutes < 75, `not done after 75 minutes: ${view?.Reasons.join('; ')}`);
    const problems = view?.State?.Problems.map(({ Name }) => Name) ?? [];
    const members = new Set(view?.Instances.map(({ ProviderID }) => ProviderID));
    // A person deletes duplicates, and instances that appeared too late to be members.
    for (const machine of view?.Foreign.length ? launched(world) : [])
      if (!members.has(machine.id) && !returned.includes(machine)) plugin.lose(machine.id);
    if (problems.some((name) => name === 'rollout failed' || name === 'rollout stopped'))
      await api('Group.Resume', { ID: GROUP });
    if (problems.includes('breaker open')) await api('Group.OverrideBreaker', { ID: GROUP, For: '10m' });
    const missing = view?.Instances.filter(({ State }) => State === 'missing').map(({ ID }) => ID) ?? [];
    if (!problems.includes('instance missing') || missing.length === 0) continue;
    for (const id of missing) witness.named(id);
    await api('Group.ReplaceInstances', { ID: GROUP, Instances: missing });
  }
  return false;
};
