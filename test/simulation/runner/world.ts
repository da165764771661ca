import { hash } from 'node:crypto';
import type { ApiMethod, ApiParams, RpcResponse } from '../../../lib/app/api-types.js';
import { groupId } from '../../../lib/core/base/ids.js';
import {
  createRuleBasedFaultInjector,
  type FaultInjector,
  type RuleBasedFaultInjector,
} from '../../../lib/local/faults/faults.js';
import { currentInvocation } from '../../../lib/local/lambda/invocation.js';
import { type LocalCloud, startLocalCloud } from '../../../lib/local/local-cloud.js';
import { simulateDiskMounts } from '../../../lib/local/models/disks.js';
import { models, type SimulatedMachines } from '../../../lib/local/models/index.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { type VirtualClock, virtualClock } from '../../../lib/local/time/clock.js';
import type { TimerClock } from '../../../lib/ports/clock.js';
import { AWS_TIMINGS } from '../../support/aws-timings.js';
import { pairName, pairsOf } from '../generators/features.js';
import { INTERFACES, SCARCE_TYPE, TARGET_GROUP } from '../generators/spec-of.js';
import type { PlaneName, Story } from '../generators/story.js';
import { watchAlarms } from '../laws/alarms.js';
import { pokeIdleGroups } from '../laws/poke.js';
import { watchPasses } from '../laws/watch-passes.js';
import { actingFeatures } from '../witnesses/acting-features.js';
import { undeclaredIn } from '../witnesses/budget.js';
import { witnessCalls } from '../witnesses/call-witness.js';
import { type Checks, type Counts, countingChecks, noCounts } from '../witnesses/checks.js';
import { DESCRIBE_MS } from '../witnesses/described.js';
import { Exceptions } from '../witnesses/exceptions.js';
import { witnessHealed } from '../witnesses/healed-witness.js';
import { HealthAnswers } from '../witnesses/health-answers.js';
import { witnessKept } from '../witnesses/kept-witness.js';
import { witnessLateCommands } from '../witnesses/late-witness.js';
import { witnessLaunches } from '../witnesses/launch-witness.js';
import { witnessNodeCommands } from '../witnesses/node-witness.js';
import { witnessOrders } from '../witnesses/order-witness.js';
import { witnessOutcomes } from '../witnesses/outcome-witness.js';
import { witnessPower } from '../witnesses/power-witness.js';
import { ServiceWitness } from '../witnesses/service-witness.js';
import { witnessForecasts } from '../witnesses/short-witness.js';
import { witnessSizes } from '../witnesses/size-witness.js';
import { softwareChecks } from '../witnesses/software-checks.js';
import { witnessReclaims } from '../witnesses/spot-witness.js';
import { witnessTraffic } from '../witnesses/traffic-witness.js';
import { Trouble } from '../witnesses/trouble.js';
import { Truth } from '../witnesses/truth.js';
import type { Rule, Violation } from '../witnesses/violation.js';
import { watchVolumes, witnessVolumes } from '../witnesses/volume-witness.js';
import { fallible } from './fallible-store.js';
import { answerBy, HookHandler } from './hook-handler.js';
import { deployPlane, type Plane, STACKS } from './plane.js';
import { playWarmMachines } from './warm-machines.js';

/** 2026-01-01T00:00:00Z */
const START = 1_767_225_600_000;

/** The cloud, the control planes and the witnesses of one story. */
export interface SimulatedWorld extends Checks {
  readonly story: Story;
  readonly clock: VirtualClock;
  readonly cloud: LocalCloud;
  readonly faults: RuleBasedFaultInjector;
  readonly models: SimulatedMachines | undefined;
  readonly planes: Readonly<Record<PlaneName, Plane>>;
  readonly truth: Truth;
  readonly trouble: Trouble;
  readonly service: ServiceWitness;
  /** The pairs of features that have acted in one group at the same moment, if they were asked for. */
  readonly pairs: ReadonlySet<string>;
  /** The handler that answers hooks. */
  readonly handler: HookHandler;
  readonly violations: Violation[];
  readonly counts: Counts;
  stepsDone: number;
  /** The faults have stopped. */
  isClosing: boolean;
  /** The trace. */
  readonly lines: string[];
  /** A hash of the trace. */
  digest(): string;
  /** Milliseconds since the start. */
  since(): number;
  note(line: string): void;
  /** EC2 has just announced that it reclaims this instance. */
  noteWarning(instance: string): void;
  /** Suspends the next call of any function for this long, or its next call of the store method `before`. */
  freezeProcess(ms: number, before?: string): void;
  pauseSweeps(ms: number): void;
  /** Sends a request to the group API, in a process of its own. */
  ask<M extends ApiMethod>(
    plane: PlaneName,
    method: M,
    params: ApiParams<M>,
    alias?: string,
  ): Promise<RpcResponse>;
  stop(): Promise<void>;
}

/** These times are short, so that much can happen in half an hour. */
const TIMING = {
  bootMs: 6_000,
  shuttingDownMs: 15_000,
  stoppingMs: 10_000,
  tagsFadeMs: 20_000,
};
const SHORT_TIMINGS = { checksMs: 20_000, installMs: 0, drainSeconds: 30 };
/** The time for which a failure may stay unnoticed: a minute each for a sweep and its health check, plus their duration. */
const BLIND_MS = 180_000;

export interface Watching {
  /** Notes the pairs of features that act together. */
  readonly notesPairs?: boolean;
  /** `false` leaves out the laws, and the witnesses that read `describe`. They would end the story of many a mutant before its own rule does. */
  readonly judgesOutcomes?: boolean;
}

export const startSimulatedWorld = async (
  story: Story,
  { notesPairs = false, judgesOutcomes = true }: Watching = {},
): Promise<SimulatedWorld> => {
  const clock = virtualClock(START);
  const violations: Violation[] = [];
  const lines: string[] = [];
  const since = () => clock.now() - START;
  const note = (line: string) => void lines.push(`${(since() / 1000).toFixed(3)} ${line}`);
  const blame = (rule: Rule, message: string) => {
    note(`VIOLATION ${rule}: ${message}`);
    violations.push({ rule, message, at: since() });
  };
  const counts = noCounts();
  const checks = countingChecks(counts, blame);
  const count = countCalls(() => clock.now(), checks);
  const trouble = new Trouble(() => clock.now());
  const scripted = trouble.watch(createRuleBasedFaultInjector(clock, seededRandom(story.seed ^ 0x5eed)));
  const { checksMs, installMs, drainSeconds } = story.awsTimings ? AWS_TIMINGS : SHORT_TIMINGS;
  const cloud = await startLocalCloud({
    clock,
    seed: story.seed,
    faults: withScarceType(onlyFunctions(scripted)),
    withoutTable: true,
    timing: { ...TIMING, checksMs },
    authorise: (call) => {
      note(`${currentInvocation()?.functionName ?? call.principal} ${call.operation}`);
      count();
      witness.call(call);
      traffic(call);
      disks.call(call);
      kept.call(call);
      commands(call);
      power(call);
      return 'allow';
    },
    onError: ({ where, error }) => noteError(where, error),
  });
  const noteError = (where: string, error: unknown) => {
    const text = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    note(`error in ${where}: ${text}`);
    const isBug =
      error instanceof TypeError || error instanceof RangeError || error instanceof ReferenceError;
    checks.check('error', !isBug, () => `${where}: ${Object(error).stack}`);
  };
  cloud.ec2.changeWorld((now) => ({ ...now, interfaces: INTERFACES }));
  if (story.steps.some((step) => 'wanted' in step && step.wanted.balanced))
    cloud.elb.createTargetGroup({
      name: 'front',
      arn: TARGET_GROUP,
      deregistrationDelaySeconds: drainSeconds,
    });
  simulateDiskMounts(cloud);
  const machines = story.models ? models(cloud, { faults: scripted, timing: { installMs } }) : undefined;
  if (machines) cloud.ssm.useNodes(witnessLateCommands(machines, () => clock.now(), checks));
  else playWarmMachines(cloud);
  const exceptions = new Exceptions(
    (stack, group, id) =>
      Object.values(planes).some(
        (plane) => plane.stack === stack && plane.table.instances.get(groupId(group))?.has(id) === true,
      ),
    (id, group) =>
      planes.one.table.groups.get(group)?.reported?.some(({ instance }) => instance === id) === true,
    (id, group) =>
      Object.values(planes).some(({ table }) => table.instances.get(groupId(group))?.get(id)?.value.standIn),
    undeclaredIn(() => Object.values(planes).map(({ table }) => table)),
  );
  const configHashOf = (group: string) => planes.one.table.groups.get(group)?.configHash;
  const software = softwareChecks({ story, models: machines, faults: scripted, configHashOf, exceptions });
  const truth = new Truth(cloud, machines, exceptions, software);
  let frozen: { readonly ms: number; readonly before?: string | undefined } = { ms: 0 };
  const beforeCall = async (operation: string) => {
    if ((frozen.before ?? operation) !== operation) return;
    const { ms } = frozen;
    frozen = { ms: 0 };
    if (ms === 0 || currentInvocation() === undefined) return;
    trouble.note(ms);
    await clock.sleep(ms);
  };
  const skewed = skewedClock(clock, story);
  const deploy = (name: PlaneName): Promise<Plane> => {
    const sizes = witnessSizes({
      stack: STACKS[name],
      signals: truth.signals,
      trouble,
      messagesIn: (url) => cloud.sqs.find(url).messages().length,
      now: () => clock.now(),
      ...checks,
    });
    const forecasts = witnessForecasts({ stack: STACKS[name], now: () => clock.now(), ...checks });
    const health = new HealthAnswers();
    const laws = watchPasses(checks);
    return deployPlane({
      checksLaunches: story.changesAccount === true,
      needsSignatures: story.needsSignatures === true,
      health,
      ...(judgesOutcomes && {
        onPlan: laws.onPlan,
        alarms: watchAlarms(
          () => planes[name].status(),
          () => clock.now(),
          checks,
        ),
      }),
      cloud,
      name,
      clock: skewed,
      around: (table, store) =>
        fallible(
          witnessOrders(
            watchVolumes(
              sizes.watchStore(forecasts.watchStore(laws.watchStore(store), table), table),
              table,
              { ...checks, truth },
            ),
            {
              stack: STACKS[name],
              table,
              truth,
              trouble,
              now: () => clock.now(),
              health,
              lagMs: story.lagMs,
              blindMs: BLIND_MS + story.lagMs,
              note,
              ...checks,
            },
          ),
          onlyFunctions(scripted),
          async ({ operation }) => {
            note(`${currentInvocation()?.functionName} ${operation}`);
            count();
            await beforeCall(operation);
          },
        ),
      aroundQueues: sizes.watchQueues,
      aroundMetrics: forecasts.watchMetrics,
      onLog: (line) => note(line),
    });
  };
  const planes = { one: await deploy('one'), two: await deploy('two') };
  const witness = witnessCalls({ cloud, planes, truth, lagMs: story.lagMs, ...checks });
  const traffic = witnessTraffic({ cloud, planes, story, ...checks });
  const power = witnessPower({ cloud, models: machines, trouble, ...checks });
  const commands = witnessNodeCommands({
    models: machines,
    planes,
    truth,
    trouble,
    now: () => clock.now(),
    ...checks,
  });
  witnessLaunches({ cloud, planes, truth, ...checks, note });
  const disks = witnessVolumes({ cloud, truth, ...checks });
  const kept = witnessKept({ cloud, models: machines, planes, truth, ...checks });
  const reclaims = witnessReclaims({
    cloud,
    faults: scripted,
    story,
    startedAt: START,
    planes,
    truth,
    ...checks,
  });
  const checkOutcomes = witnessOutcomes({
    story,
    faults: scripted,
    cloud,
    planes,
    truth,
    trouble,
    ...checks,
  });
  const bootMs = Math.max(60_000, TIMING.bootMs + checksMs);
  const service = new ServiceWitness({
    cloud,
    models: machines,
    faults: scripted,
    trouble,
    bootMs,
    heals: story.heals === true,
    ...checks,
  });
  const checkHealed = witnessHealed({ cloud, truth, plane: planes.one, bootMs, ...checks });
  const pairs = new Set<string>();
  const notePairs = (plane: Plane) => {
    for (const group of plane.table.groups.values())
      if (group.watch === 'watched')
        for (const pair of pairsOf(actingFeatures(cloud, truth, plane, group))) pairs.add(pairName(pair));
  };
  let sweepsResumeAt = START;
  const look = async () => {
    truth.look();
    reclaims.look();
    const skipped = Math.max(0, Math.floor((sweepsResumeAt - clock.now()) / LOOK_MS) - 1);
    clock.at(clock.now() + (1 + Math.min(skipped, MOST_SKIPPED)) * LOOK_MS, look);
    if (notesPairs) Object.values(planes).forEach(notePairs);
    if ((judgesOutcomes || story.heals) && since() % DESCRIBE_MS === 0) service.look();
    if (story.heals && since() % DESCRIBE_MS === 0) checkHealed();
    if (judgesOutcomes && since() % DESCRIBE_MS === 0) await checkOutcomes();
  };
  await look();

  const handler = new HookHandler(
    { cloud, truth, story },
    answerBy(() => world),
  );
  const world: SimulatedWorld = {
    story,
    clock,
    cloud,
    faults: scripted,
    models: machines,
    planes,
    truth,
    trouble,
    service,
    pairs,
    handler,
    violations,
    counts,
    stepsDone: 0,
    isClosing: false,
    lines,
    digest: () => hash('sha256', lines.join('')).slice(0, 16),
    since,
    note,
    noteWarning: reclaims.noteWarning,
    ...checks,
    freezeProcess: (ms, before) => {
      frozen = { ms, before };
    },
    pauseSweeps: (ms) => {
      sweepsResumeAt = clock.now() + ms;
      trouble.note(ms);
      const sweepEvery = (period: string) => {
        for (const name of Object.values(planes).map((plane) => plane.functionName('sweep')))
          cloud.addSchedule({ name, expression: `rate(${period})`, targets: [{ kind: 'function', name }] });
      };
      sweepEvery('1000 hours');
      // The first sweep comes a minute after its rule.
      clock.at(sweepsResumeAt - 60_000, () => sweepEvery('1 minute'));
    },
    ask: async (plane, method, params, alias) => {
      const name = planes[plane].functionName('group-api');
      const request = { jsonrpc: '2.0', id: 1, method, params };
      const succeeded = service.request(plane, method, params);
      const outcome = await cloud.lambda.invoke(alias === undefined ? name : `${name}:${alias}`, request);
      if (outcome.kind === 'answered') {
        const response: RpcResponse = JSON.parse(outcome.payload);
        if ('result' in response) succeeded?.();
        return response;
      }
      return { jsonrpc: '2.0', id: 1, error: { code: 0, message: outcome.payload } };
    },
    stop: () => cloud.stop(),
  };
  if (story.pokes) pokeIdleGroups(world);
  return world;
};

const LOOK_MS = 5_000;
/** While no sweep runs, the witnesses observe the world every ten minutes. */
const MOST_SKIPPED = 119;

const withScarceType = (faults: FaultInjector): FaultInjector => ({
  ...faults,
  noCapacity: (place) => place.instanceType === SCARCE_TYPE || faults.noCapacity(place),
});

/** Calls by users and by the cloud itself always succeed, because they are not under test. */
const onlyFunctions = (faults: RuleBasedFaultInjector): FaultInjector => ({
  ...faults,
  call: (service, operation) => (currentInvocation() === undefined ? {} : faults.call(service, operation)),
});

/** Each invocation runs in a sandbox whose clock is off by its own share of the skew. */
const skewedClock = (clock: VirtualClock, { skewMs }: Story): TimerClock => {
  const now = () => {
    const id = currentInvocation()?.requestId;
    if (skewMs === 0 || id === undefined) return clock.now();
    const share = Number.parseInt(id.slice(0, 6), 16) / 0xff_ffff;
    return clock.now() + Math.round((share - 0.5) * skewMs);
  };
  return { now, sleep: clock.sleep, at: (time, callback) => clock.at(time + clock.now() - now(), callback) };
};

/** Far more than all functions of a story make at one moment. */
const MOST_CALLS_AT_ONCE = 20_000;

/** Ends a function that keeps making calls while no virtual time passes, which nothing else would. */
const countCalls = (now: () => number, { check }: Checks): (() => void) => {
  let [at, calls] = [now(), 0];
  return () => {
    calls = now() === at ? calls + 1 : 1;
    at = now();
    check('stall', calls !== MOST_CALLS_AT_ONCE, () => `${calls} calls at one moment`);
    if (calls >= MOST_CALLS_AT_ONCE) throw new Error(`${calls} calls at one moment`);
  };
};
