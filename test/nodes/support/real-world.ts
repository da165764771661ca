import { InvokeCommand } from '@aws-sdk/client-lambda';
import type {
  ApiMethod,
  ApiParams,
  ApiResult,
  GroupView,
  RpcResponse,
  SpecDocument,
} from '../../../lib/app/api-types.js';
import { dynamoGroupStore } from '../../../lib/aws/dynamo/dynamo-group-store.js';
import { groupId } from '../../../lib/core/base/ids.js';
import type { GroupEvent } from '../../../lib/core/group/group-event.js';
import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import {
  createRuleBasedFaultInjector,
  type RuleBasedFaultInjector,
} from '../../../lib/local/faults/faults.js';
import { type LocalCloud, startLocalCloud } from '../../../lib/local/local-cloud.js';
import { diskSerialOfVolume } from '../../../lib/local/real/real-disks.js';
import { type RealNodes, type RealNodesOptions, startRealNodes } from '../../../lib/local/real/real-nodes.js';
import type { ProgramResult } from '../../../lib/local/real/run-program.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { prependKmsKeyToDocumentScript } from '../../../lib/local/ssm/secrets-key.js';
import { adjustableSpeedClock } from '../../../lib/local/time/paced-clock.js';
import type { FlavorRegistry } from '../../../lib/ports/flavor.js';
import type { GroupStore } from '../../../lib/ports/group-store.js';
import type { ReleaseName } from '../../released/releases.js';
import { releasedCode } from '../../support/released.js';
import { type DeployedPlane, deployTemplate } from '../../support/scenario/scenario-deploy.js';
import { withoutDuration } from '../../support/scenario/scenario-duration.js';
import { planeTemplate } from '../../support/scenario/scenario-template.js';
import { ApiError, type LogLine } from '../../support/world.js';
import { type Aged, agedImage, agedNodes } from './aged-nodes.js';
import { failHost } from './failed-host.js';
import { instanceFiles } from './instance-files.js';
import { nodeAuthoriser } from './node-profile.js';
import { onlyWaits } from './only-waits.js';
import { type Port, securityGroups } from './security-groups.js';
import { built, DEFAULT_IMAGE, type TestImage } from './test-image.js';

/** The name of the control plane, and so a part of the paths of clusters' parameters. */
export const STACK = 'holdfast-a';

export interface RealWorldOptions
  extends Pick<
    RealNodesOptions,
    'buckets' | 'directory' | 'files' | 'environment' | 'timing' | 'impairedMs' | 'limits' | 'makeInstance'
  > {
  /** What instances boot, until `useImage` names another. */
  readonly image?: TestImage;
  /** What the instances of these AMIs boot instead, so that a rollback changes the software too. */
  readonly amis?: Readonly<Record<string, TestImage>>;
  /** The ports that groups open beside their flavor's own: those of the user's software. */
  readonly ports?: readonly Port[];
  /** Instances lack the variables that make their software cheaper to run here. */
  readonly untuned?: true;
  /** One command in so many never arrives; none when absent. */
  readonly loseEvery?: number;
  /** Flavors in the place of our own. */
  readonly flavors?: FlavorRegistry;
  /** From one sweep to the next: a minute on AWS. @default 20000 */
  readonly sweepMs?: number;
  /** The clock never skips, so that a client gets the whole of each delay. */
  readonly realTime?: true;
  /** Certificates expire after five minutes, and `world.aged` can slow the servers' starts and fill volumes. */
  readonly aged?: true;
  /** This release is deployed until `plane.deploy()`. Its nodes may write secrets without the key. */
  readonly release?: ReleaseName;
}

/** The control plane over real nodes, on a clock that skips ahead while the control plane only waits for it. */
export interface RealWorld {
  readonly cloud: LocalCloud;
  readonly faults: RuleBasedFaultInjector;
  readonly plane: DeployedPlane;
  readonly store: GroupStore;
  readonly nodes: RealNodes;
  /** @throws without the option `aged`. */
  readonly aged: Aged;
  readonly logs: readonly LogLine[];
  /** Calls of nodes that their role did not allow, `i-1 GetParameter /name: why`. */
  readonly denials: readonly string[];
  /** What went wrong by itself. */
  readonly problems: readonly string[];
  /** The time of the control plane, with all that was skipped. */
  now(): number;
  /** Skips this much of that time, unless a function or a node's command runs, which would time out. */
  skipIfIdle(ms: number): void;
  /** @throws {ApiError} */
  api<M extends ApiMethod>(method: M, params: ApiParams<M>): Promise<ApiResult<M>>;
  commit(spec: SpecDocument, more?: { Confirm?: boolean }): Promise<ApiResult<'Group.CommitGroup'>>;
  view(id: string): Promise<GroupView>;
  events(id: string): Promise<readonly GroupEvent[]>;
  /** Live instances with our tags of a group, in truth. */
  members(id: string): readonly TrueInstanceState[];
  /** Asks again and again; returns the seconds that it took. @throws with the story so far when it does not come true. */
  until(what: string, holds: () => boolean | Promise<boolean>, seconds: number): Promise<number>;
  /** The same request until it is granted, as a user would who reads a refusal that will pass: commands get lost here. */
  insist<M extends ApiMethod>(
    method: M,
    params: ApiParams<M>,
    seconds: number,
    isFinal?: (error: Error) => boolean,
  ): Promise<ApiResult<M>>;
  /** Recovers a group until its members can decide, asking again as an operator would: the node may run out of its time. */
  recover(id: string, survivor: string): Promise<void>;
  /** Until the group is as declared and every member healthy; returns the seconds that it took. */
  settle(id: string, seconds: number): Promise<number>;
  /** A script for bash in an instance's namespaces. */
  exec(id: string, script: string, timeoutMs?: number): Promise<ProgramResult>;
  /** Its host fails: it goes silent, and its volumes lose what was not synced. EC2 still says that it runs. */
  kill(id: string): Promise<void>;
  /** Terminates it behind the control plane's back. */
  terminate(id: string): void;
  /** A clean reboot; resolves when the next boot has begun. @param without volumes whose disks do not come back. */
  reboot(id: string, without?: readonly string[]): Promise<void>;
  /** Until cloud-init has ended in the instance's current boot. */
  booted(id: string): Promise<void>;
  /** Instances that are launched from now on boot this image, with the folder `changes` laid over it. */
  useImage(image: TestImage, changes?: string): Promise<void>;
  cutOff(id: string): Promise<void>;
  reconnect(id: string): Promise<void>;
  /** What an instance wrote at boot. */
  console(id: string): string;
  sweep(): Promise<void>;
  /** @throws if a security group has dropped a packet. */
  stop(): Promise<void>;
}

const TIMING = { bootMs: 100, checksMs: 300, shuttingDownMs: 300, stoppingMs: 300, tagsFadeMs: 2_000 };
const ENVIRONMENT = {
  // Nothing lives long enough here for Java's optimising compiler to pay.
  JAVA_TOOL_OPTIONS: '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData',
  // A dozen machines share two cores: idle threads of etcd and Docker would spin.
  GOMAXPROCS: '1',
  GOGC: '400',
  // Each program loads one file of the locale, and not twelve.
  LANG: 'C',
  LC_CTYPE: 'C.UTF-8',
};
const LOOK_AGAIN_MS = 1_000;
const INSIST_MS = 1_000;
/** Longer than a node takes. */
const RECOVER_AGAIN_MS = 120_000;
/** What is waited for takes as long as a laptop with two cores needs; a busy one may need a multiple. */
const PATIENCE = 3;
/** A sweep starts some hundred programs on the nodes. */
const SWEEP_MS = 20_000;
/** What the clock skips at one look: less while a function runs, which must not time out. */
const SKIP_MS = { idle: 20_000, busy: 3_000 };
/** Between two sweeps, while the clock skips. */
const SKIPPING_SWEEP_MS = 60_000;
const MOST_WAITS = 12;

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const textOf = (error: unknown) =>
  error instanceof Error ? (error.stack ?? error.message) : JSON.stringify(error);

/** Starts a cloud, its control plane from the synthesized template, and real nodes behind them. */
export async function startRealWorld(options: RealWorldOptions = {}): Promise<RealWorld> {
  const {
    flavors,
    sweepMs = SWEEP_MS,
    loseEvery,
    realTime,
    ports = [],
    untuned,
    aged,
    release,
    amis = {},
    image: first = DEFAULT_IMAGE,
    ...forNodes
  } = options;
  const aging = aged && agedNodes();
  const build = (wanted: TestImage) => built(aged ? agedImage(wanted) : wanted);
  let image = await build(first);
  const byAmi = new Map<string, typeof image>();
  for (const [ami, own] of Object.entries(amis)) byAmi.set(ami, await build(own));
  const logs: LogLine[] = [];
  const denials: string[] = [];
  const problems: string[] = [];
  const clock = adjustableSpeedClock({ onError: (error) => void problems.push(textOf(error)) });
  const authoriseNode = nodeAuthoriser(STACK, (id) => cloud.ec2.instance(id)?.instanceProfile, {
    secureStrings: () => cloud.ssm.secureStrings(),
    allowsDefaultKey: release !== undefined,
  });
  const onError = ({ where, error }: { where: string; error: unknown }) =>
    void problems.push(`${where}: ${textOf(error)}`);
  const faults = createRuleBasedFaultInjector(clock, seededRandom(1));
  const cloud = await startLocalCloud({
    clock,
    faults,
    seed: Date.now() % 2 ** 31,
    timing: TIMING,
    pages: 'real',
    onError,
    authorise: (call) => {
      const verdict = authoriseNode(call);
      if (verdict !== 'allow') denials.push(verdict.denied);
      return verdict;
    },
  });
  let invocations = 0;
  const registerFunction: LocalCloud['registerFunction'] = (name, handler, settings) =>
    cloud.registerFunction(
      name,
      async (event, context) => {
        invocations += 1;
        try {
          return await handler(event, context);
        } finally {
          invocations -= 1;
        }
      },
      settings,
    );
  const plane = await deployTemplate({ ...cloud, registerFunction }, planeTemplate(STACK), {
    log: (name) => {
      const line =
        (level: LogLine['level']) =>
        (message: string, fields: LogLine['fields'] = {}) =>
          void logs.push({ at: clock.now(), function: name, level, message, fields });
      return { info: line('info'), warn: line('warn'), error: line('error') };
    },
    flavors,
    onInvoke: () => {},
  });
  plane.runSchedules(false);
  if (release !== undefined) plane.deploy(await releasedCode(release));
  for (const name of flavors?.known ?? []) {
    for (const document of flavors?.find(name)?.documents ?? [])
      cloud.ssm.putDocument(
        plane.documentName(document.name),
        prependKmsKeyToDocumentScript(document, plane.secretsKey),
      );
  }
  let sent = 0;
  const commandLost = (document: string) => {
    // Systems Manager reports any other command as lost only after minutes or hours, which is longer than a suite waits.
    if (!document.endsWith('-look')) return false;
    sent += 1;
    // The gaps differ: at a steady pace of sweeps and passes, the same question could be lost each time.
    return loseEvery !== undefined && [0, loseEvery - 1].includes(sent % (2 * loseEvery));
  };
  const nodes = await startRealNodes({
    cloud,
    impairedMs: 2_000,
    ...forNodes,
    environment: { ...(untuned ? {} : ENVIRONMENT), ...forNodes.environment },
    files: {
      ...instanceFiles(cloud.ec2.world().subnets.map(({ cidr }) => cidr)),
      ...aging?.files,
      ...forNodes.files,
    },
    beforeBoot: async (id) => {
      const instance = cloud.ec2.instance(id);
      if (instance !== undefined) await firewall.assign(instance);
    },
    imageOf: ({ id }) => byAmi.get(cloud.ec2.instance(id)?.imageId ?? '') ?? image,
    commandLost,
    onError,
  });
  const firewall = await securityGroups(nodes.network, ports);
  cloud.ssm.useNodes(nodes);
  const store = dynamoGroupStore({ client: cloud.clients('observer').dynamo, table: plane.table });
  let stopped = false;
  let wakeSweeps = () => {};
  const stopping = new Promise<void>((resolve) => {
    wakeSweeps = resolve;
  });

  const sweep = async () => {
    const outcome = await cloud.lambda.invoke(plane.functionName('sweep'), {});
    if (outcome.kind !== 'answered' && !stopped) problems.push(`sweep: ${textOf(outcome.error)}`);
  };
  const sweeping = (async () => {
    while (!stopped) {
      await sweep();
      await Promise.race([stopping, pause(sweepMs), clock.sleep(Math.max(sweepMs, SKIPPING_SWEEP_MS))]);
      // On a slow machine a minute of ours takes longer too, or questions pile up.
      for (let waits = 0; !stopped && waits < MOST_WAITS && nodes.running() > 0; waits++)
        await pause(LOOK_AGAIN_MS);
    }
  })();

  const api: RealWorld['api'] = async (method, params) => {
    const { Payload, FunctionError } = await cloud.clients('user').lambda.send(
      new InvokeCommand({
        FunctionName: plane.functionName('group-api'),
        Payload: JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }),
      }),
    );
    const payload = Payload?.transformToString() ?? '';
    if (FunctionError !== undefined) throw new Error(`group-api failed: ${payload}`);
    const response = JSON.parse(payload) as RpcResponse;
    if ('error' in response)
      throw new ApiError(response.error.message, response.error.code, response.error.data);
    return response.result as ApiResult<typeof method>;
  };
  const members: RealWorld['members'] = (id) =>
    cloud.ec2
      .instances()
      .filter(
        ({ tags, state }) =>
          tags['holdfast.stack'] === plane.stack &&
          tags['infrakit.group'] === id &&
          (state === 'pending' || state === 'running'),
      );
  const until: RealWorld['until'] = async (what, holds, seconds) => {
    const from = clock.now();
    const end = Date.now() + PATIENCE * seconds * 1000;
    while (!(await holds())) {
      if (Date.now() > end) throw new Error(`${what}: not within ${PATIENCE * seconds} s\n${await story()}`);
      if (!realTime && (await onlyWaits({ cloud, store, nodes })))
        clock.skip(invocations === 0 ? SKIP_MS.idle : SKIP_MS.busy);
      await pause(LOOK_AGAIN_MS);
    }
    return (clock.now() - from) / 1000;
  };
  const insist: RealWorld['insist'] = async (method, params, seconds, isFinal) => {
    const until = Date.now() + PATIENCE * seconds * 1000;
    for (;;) {
      try {
        return await api(method, params);
      } catch (error) {
        if (!(error instanceof ApiError) || isFinal?.(error) || Date.now() > until) throw error;
        await pause(INSIST_MS);
      }
    }
  };
  const recover: RealWorld['recover'] = async (ID, Instance) => {
    let askAt = 0;
    const isWhole = async () => (await api('Flavor.Healthy', { ID })).Cluster?.Quorum === 'kept';
    await until(
      `group "${ID}" recovered`,
      async () => {
        if (Date.now() < askAt) return isWhole();
        await insist('Flavor.Recover', { ID, Instance, Confirm: ID }, 60);
        askAt = Date.now() + RECOVER_AGAIN_MS;
        return isWhole();
      },
      240,
    );
  };
  const droppedPackets = async () =>
    (await firewall.dropped()).map(
      (destination) =>
        `a security group dropped a packet to ${destination}; name a suite's own ports in \`ports\``,
    );
  /** What a failed test needs to be understood. */
  const story = async (): Promise<string> => {
    const groups = await store.list();
    const told = await Promise.all(
      groups.map(async ({ id }) => {
        const events = await store.events(id, { limit: 1000, now: clock.now() });
        const health = await api('Flavor.Healthy', { ID: id }).catch(String);
        return [...events.slice(-30), health].map((it) => `${id} ${JSON.stringify(it)}`);
      }),
    );
    const consoles = cloud.ec2
      .instances()
      .filter(({ state }) => state === 'running')
      .map(({ id }) => `--- ${id}\n${nodes.instance(id).console().split('\n').slice(-25).join('\n')}`);
    const warnings = logs.filter(({ level }) => level !== 'info').slice(-10);
    return [
      ...told.flat(),
      ...consoles,
      ...warnings.map((it) => JSON.stringify(it)),
      ...denials,
      ...(await droppedPackets()),
      ...problems,
    ].join('\n');
  };

  return {
    cloud,
    faults,
    plane,
    store,
    nodes,
    get aged() {
      if (aging === undefined) throw new Error('start the world with `aged: true`');
      return aging.controls({ cloud, nodes, until });
    },
    logs,
    denials,
    problems,
    now: clock.now,
    skipIfIdle: (ms) => {
      if (invocations === 0 && nodes.running() === 0) clock.skip(ms);
    },
    api,
    commit: (spec, more = {}) => api('Group.CommitGroup', { Spec: withoutDuration(spec), ...more }),
    view: (id) => api('Group.DescribeGroup', { ID: id }),
    events: (id) => store.events(groupId(id), { limit: 1000, now: clock.now() }),
    members,
    until,
    insist,
    recover,
    settle: (id, seconds) =>
      until(
        `group "${id}" as declared and healthy`,
        async () => {
          const view = await api('Group.DescribeGroup', { ID: id });
          return (
            view.Converged &&
            view.Instances.length === view.Declared &&
            view.Instances.every(({ Health }) => Health === 'healthy') &&
            members(id).length === view.Declared
          );
        },
        seconds,
      ),
    exec: nodes.exec,
    kill: (id) => failHost(nodes, id),
    terminate: (id) => cloud.ec2.others.terminate(id),
    reboot: (id, without = []) => nodes.instance(id).reboot(without.map(diskSerialOfVolume)),
    booted: async (id) => {
      const hasBooted = () => cloud.ec2.instance(id)?.state === 'running' && nodes.instance(id).hasBooted;
      await until(`${id} has booted`, hasBooted, 120);
    },
    useImage: async (next, changes) => {
      image = await build(next);
      if (image !== undefined && changes !== undefined) image = [changes, ...image];
    },
    cutOff: nodes.cutOff,
    reconnect: nodes.reconnect,
    console: (id) => nodes.instance(id).console(),
    sweep,
    stop: async () => {
      stopped = true;
      wakeSweeps();
      await sweeping;
      const dropped = await droppedPackets();
      await nodes.stop();
      await cloud.stop();
      clock.stop();
      if (dropped.length > 0) throw new Error(dropped.join('\n'));
    },
  };
}
