import * as z from 'zod';
import { type DockerEngine, dockerFiltersQuery } from './engine.js';

/** Marks the containers and networks of one local cloud. */
export const OWNER_LABEL = 'holdfast.cloud';
/**
 * The container label that holds the launch's details (`ContainerLaunch`). It is written as the container is created, so no crash
 * can leave a container without them.
 */
export const LAUNCH_LABEL = 'holdfast.launch';

const launchSchema = z.object({
  member: z.string(),
  tags: z.record(z.string(), z.string()),
  init: z.string(),
  networks: z.array(z.string()),
});

export type ContainerLaunch = z.infer<typeof launchSchema>;

export interface DockerContainer {
  /** The container's short ID, as `docker ps` prints it. */
  readonly id: string;
  /** Docker's status: created, running, paused, restarting, exited, removing or dead. */
  readonly status: string;
  /** The exit code, which has a meaning only for the status `exited`. */
  readonly exitCode: number;
  readonly launch: ContainerLaunch;
  /** The networks to which the container is connected so far. */
  readonly connected: readonly string[];
  readonly address: string | undefined;
}

type Labels = Readonly<Record<string, string>> | null;

interface Common {
  readonly Id: string;
  readonly NetworkSettings?: { readonly Networks?: Readonly<Record<string, { IPAddress?: string }>> | null };
}

/** All containers of a local cloud, in any state. */
export async function listContainers(
  engine: DockerEngine,
  owner: string,
): Promise<readonly DockerContainer[]> {
  const path = `/containers/json?all=1&${dockerFiltersQuery({ label: [`${OWNER_LABEL}=${owner}`] })}`;
  const all = await engine.call<readonly (Common & { State: string; Status: string; Labels: Labels })[]>(
    'GET',
    path,
  );
  return all.map((it) =>
    containerOf(it, it.Labels, it.State, Number(/^Exited \((\d+)\)/.exec(it.Status)?.[1] ?? 0)),
  );
}

/**
 * Finds a container by its ID or name.
 * @throws when the container is not this local cloud's.
 */
export async function findContainer(
  engine: DockerEngine,
  owner: string,
  idOrName: string,
): Promise<DockerContainer | undefined> {
  const found = await engine.lookUp<
    Common & { State: { Status: string; ExitCode: number }; Config: { Labels: Labels } }
  >(`/containers/${encodeURIComponent(idOrName)}/json`);
  if (found === undefined) return undefined;
  if (found.Config.Labels?.[OWNER_LABEL] !== owner)
    throw new Error(`the container ${idOrName} does not belong to this local cloud`);
  return containerOf(found, found.Config.Labels, found.State.Status, found.State.ExitCode);
}

function containerOf(
  { Id, NetworkSettings }: Common,
  labels: Labels,
  status: string,
  exitCode: number,
): DockerContainer {
  const launch = launchSchema.parse(JSON.parse(labels?.[LAUNCH_LABEL] ?? ''));
  const networks = NetworkSettings?.Networks ?? {};
  const address = networks[launch.networks[0] ?? 'bridge']?.IPAddress || undefined;
  return { id: Id.slice(0, 12), status, exitCode, launch, connected: Object.keys(networks), address };
}
