import { ProviderError, type ProvisionRequest } from '../../plugin/index.js';
import { ipv4LogicalIds } from '../addresses.js';
import { type ContainerLaunch, type DockerContainer, LAUNCH_LABEL, OWNER_LABEL } from './container.js';
import { type DockerEngine, DockerEngineError } from './engine.js';
import { createMissingNetworks, networkAttachmentsOf } from './networks.js';
import type { DockerProperties } from './properties.js';

/** Creates a container and its networks, without starting it. @throws {ProviderError} when the engine refuses the request. */
export async function createContainer(
  engine: DockerEngine,
  owner: string,
  { name, properties, tags, init, logicalId }: ProvisionRequest<DockerProperties>,
): Promise<void> {
  const [address] = ipv4LogicalIds(logicalId === undefined ? [] : [logicalId]);
  const attachments = networkAttachmentsOf(properties, address);
  const launch: ContainerLaunch = { member: name, tags, init, networks: attachments.map(({ Name }) => Name) };
  const [network] = launch.networks;
  const { Config, HostConfig } = properties;
  try {
    await createMissingNetworks(engine, owner, attachments, address);
    await engine.call('POST', `/containers/create?name=${name}`, {
      Hostname: name,
      // Standard input stays open, because the default command of most base images is a shell, which would otherwise exit.
      OpenStdin: true,
      ...Config,
      Labels: { ...Config.Labels, ...tags, [OWNER_LABEL]: owner, [LAUNCH_LABEL]: JSON.stringify(launch) },
      // `Init` reaps the daemons that boot scripts detach.
      HostConfig: { Init: true, ...HostConfig, NetworkMode: network },
      ...(network !== undefined && {
        NetworkingConfig: {
          EndpointsConfig: { [network]: { IPAMConfig: address && { IPv4Address: address } } },
        },
      }),
    });
  } catch (error) {
    // 409: an earlier call has created it in the meantime.
    if (error instanceof DockerEngineError && error.status !== 409) throw providerErrorFromEngine(error);
    throw error;
  }
}

/** Connects a created container to its other networks, which engines before 25 cannot do at creation, and starts it. */
export async function startContainer(
  engine: DockerEngine,
  { id, launch, connected }: DockerContainer,
): Promise<void> {
  for (const network of launch.networks.filter((name) => !connected.includes(name)))
    await engine.call('POST', `/networks/${network}/connect`, { Container: id });
  await engine.call('POST', `/containers/${id}/start`);
}

export const providerErrorFromEngine = (error: DockerEngineError): ProviderError =>
  new ProviderError(
    /already (?:in use|allocated)/i.test(error.message) ? 'in-use' : 'refused',
    error.message,
    {
      cause: error,
    },
  );
