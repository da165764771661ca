import { spawn } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import {
  instances,
  ProviderError,
  type ProviderInstance,
  type ProvisionRequest,
} from '../../plugin/index.js';
import { ipv4LogicalIds } from '../addresses.js';
import { type GuestAgent, guestAgent } from '../guest/guest-agent.js';
import { guestCommandRunner } from '../guest/guest-commands.js';
import type { GuestExec } from '../guest/guest-process.js';
import {
  LOCAL_PROVIDER_GUARANTEES,
  type LocalProvider,
  type LocalProviderDependencies,
  localCloudIdOf,
  serialTaskRunner,
  zodErrorMessages,
} from '../local-provider.js';
import { type DockerContainer, findContainer, listContainers } from './container.js';
import { DockerEngineError, dockerEngine, ignoreEngineStatus } from './engine.js';
import { createContainer, providerErrorFromEngine, startContainer } from './launch-container.js';
import { dockerAddressMistakes, removeUnusedNetworks } from './networks.js';
import { dockerSchema } from './properties.js';

/**
 * How long listing the containers waits for a connection to each one's agent, so that running containers do not show as offline
 * just after `holdfast up` restarts.
 */
const CONNECT_MS = 2_000;
/** The time from SIGTERM to SIGKILL. It must fit into the 20 seconds of a `Destroy` call. */
const STOP_SECONDS = 10;
/**
 * The exit codes after `docker stop` or a restart of the engine: a clean end, SIGTERM, and Docker's code for a container that it has lost.
 * Such a container keeps its data and can be started again. Any other exit is a crash or `docker kill`.
 */
const STOPPED_CODES = [0, 143, 255];

/** `instance-docker`: instances are containers on the user's Docker engine. All state is in their labels. */
export function dockerProvider(parts: LocalProviderDependencies): LocalProvider {
  const { directory, env, parameterStore } = parts;
  const engine = dockerEngine(env);
  const owner = () => localCloudIdOf(directory);
  const agents = new Map<string, GuestAgent>();
  /** Each start is tried once. Its result is the engine's refusal, if any. */
  const starts = new Map<string, Promise<DockerEngineError | undefined>>();
  /** Serializes launches and the removal of unused networks, so that a network is not removed before its first container is created. */
  const exclusively = serialTaskRunner();
  let isClosed = false;

  const execOf =
    (id: string): GuestExec =>
    (argv) =>
      spawn('docker', ['exec', '--interactive', '--user', '0', '--', id, ...argv], { env });
  const commands = guestCommandRunner(async (id) => execOf(id));

  const start = (container: DockerContainer) => {
    const started =
      starts.get(container.id) ??
      startContainer(engine, container).then(
        () => undefined,
        (error: unknown) => {
          // The engine lists a container a moment before it can start it. The next listing tries again.
          const isEarly = error instanceof DockerEngineError && /^no such container/i.test(error.message);
          if (error instanceof DockerEngineError && !isEarly) return error;
          starts.delete(container.id);
          if (isEarly) return undefined;
          throw error;
        },
      );
    starts.set(container.id, started);
    return started;
  };
  const connect = ({ id, launch, address }: DockerContainer): GuestAgent | undefined => {
    const known = agents.get(id);
    if (isClosed || (known !== undefined && (known.state !== 'ended' || lacksProgram(known))))
      return undefined;
    const agent = guestAgent(execOf(id), { ...launch, address }, parameterStore);
    agents.set(id, agent);
    return agent;
  };
  const remove = async (id: string) => {
    await engine
      .call('POST', `/containers/${id}/stop?t=${STOP_SECONDS}`)
      .catch(ignoreEngineStatus(404, 409, 500));
    // 409: the removal is in progress.
    await engine.call('DELETE', `/containers/${id}?force=1&v=1`).catch(ignoreEngineStatus(404, 409));
    agents.get(id)?.close();
    agents.delete(id);
    starts.delete(id);
  };
  const tidy = () => exclusively(() => removeUnusedNetworks(engine, owner()));

  /**
   * Describes a container. It also resumes an earlier process's work: it starts a container that was never started, and connects to
   * one that runs.
   */
  const observe = async (container: DockerContainer): Promise<ProviderInstance> => {
    const { id, status } = container;
    const soon = <T>(work: Promise<T>) => Promise.race([work, pause(CONNECT_MS, undefined, { ref: false })]);
    const refusal = status === 'created' ? await soon(start(container)) : undefined;
    const fresh = status === 'running' ? connect(container) : undefined;
    if (fresh !== undefined) await soon(fresh.settled);
    return instanceOf(container, agents.get(id), refusal);
  };

  const provision = async (request: ProvisionRequest<unknown>): Promise<string> => {
    const find = () => findContainer(engine, owner(), request.name);
    const container = await exclusively(async () => {
      const existing = await find();
      if (existing !== undefined) return existing;
      const parsed = dockerSchema.safeParse(request.properties);
      if (!parsed.success) throw new ProviderError('refused', zodErrorMessages(parsed.error).join('; '));
      try {
        await createContainer(engine, owner(), { ...request, properties: parsed.data });
      } catch (error) {
        if (error instanceof ProviderError) await removeUnusedNetworks(engine, owner());
        throw error;
      }
      return find();
    });
    if (container === undefined) throw new Error(`the container ${request.name} was removed at once`);
    const refusal = container.status === 'created' ? await start(container) : undefined;
    if (refusal !== undefined) {
      await remove(container.id);
      await tidy();
      throw providerErrorFromEngine(refusal);
    }
    const started = await find();
    if (started?.status === 'running') connect(started);
    return container.id;
  };

  const handler = instances<unknown>({
    promises: { ...LOCAL_PROVIDER_GUARANTEES, provisionSeconds: 120 },
    validate: async ({ properties, allocation }) => {
      const parsed = dockerSchema.safeParse(properties);
      if (!parsed.success) return zodErrorMessages(parsed.error);
      const { Image } = parsed.data.Config;
      const image = await engine.lookUp(`/images/${Image}/json`);
      return [
        ...(image === undefined ? [`Docker has no image "${Image}"; run "docker pull ${Image}"`] : []),
        ...(await dockerAddressMistakes(
          engine,
          parsed.data,
          ipv4LogicalIds(allocation?.logicalIds),
          parts.interfaces(),
        )),
      ];
    },
    provision,
    destroy: async ({ id }) => {
      const container = await findContainer(engine, owner(), id);
      if (container !== undefined) await remove(container.id);
      await tidy();
    },
    describe: async () => Promise.all((await listContainers(engine, owner())).map(observe)),
    find: async ({ id }) => {
      const container = await findContainer(engine, owner(), id);
      if (container !== undefined) return instanceOf(container, agents.get(id));
      agents.delete(id);
      starts.delete(id);
      // Unused networks are removed here too, because Holdfast never destroys a container that the user has removed.
      await tidy();
      return undefined;
    },
    scope: async () => `engine ${(await engine.call<{ ID: string }>('GET', '/info')).ID}, cloud ${owner()}`,
    run: commands.run,
    readRun: commands.readRun,
  });

  return {
    handler,
    close: async () => {
      isClosed = true;
      commands.close();
      for (const agent of agents.values()) agent.close();
      engine.close();
    },
  };
}

/**
 * Whether the agent has exited because the guest lacks a program. The message is checked too, because `docker exec` also gives 126
 * for a container that has just stopped.
 */
const lacksProgram = ({ exit }: GuestAgent): boolean =>
  [126, 127].includes(exit?.exitCode ?? 0) && /lacks|not found/.test(exit?.message ?? '');

function instanceOf(
  { id, status, exitCode, launch, address }: DockerContainer,
  agent: GuestAgent | undefined,
  refusal?: DockerEngineError,
): ProviderInstance {
  const base = { id, tags: launch.tags, address, online: false };
  switch (status) {
    case 'created':
      return refusal ? { ...base, state: 'failed', reason: refusal.message } : { ...base, state: 'pending' };
    case 'running':
      if (agent === undefined || !lacksProgram(agent) || launch.init === '')
        return { ...base, state: 'running', online: agent?.state === 'online' };
      return {
        ...base,
        state: 'failed',
        reason: `the boot script needs bash and util-linux: ${agent.exit?.message}`,
      };
    case 'paused':
    case 'restarting':
      return { ...base, state: 'running', impaired: true, reason: `the container is ${status}` };
    case 'removing':
      return { ...base, state: 'ending' };
    case 'dead':
      return { ...base, state: 'failed', reason: 'the container is dead' };
    default: {
      const state = STOPPED_CODES.includes(exitCode) ? 'stopped' : 'failed';
      return { ...base, state, reason: `the container exited with ${exitCode}` };
    }
  }
}
