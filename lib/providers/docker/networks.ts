import type { networkInterfaces } from 'node:os';
import { cidrContainsAddress, cidrsOverlap, newNetworkMistakes, subnet24Of } from '../addresses.js';
import { OWNER_LABEL } from './container.js';
import { type DockerEngine, dockerFiltersQuery, ignoreEngineStatus } from './engine.js';
import type { DockerProperties } from './properties.js';

export type DockerNetworkAttachment = NonNullable<DockerProperties['NetworkAttachments']>[number];

interface Network {
  readonly Id: string;
  readonly Name: string;
  readonly Labels?: Readonly<Record<string, string>> | null;
  readonly IPAM?: { readonly Config?: readonly { Subnet?: string; Gateway?: string }[] | null };
}

/** A container's networks. A fixed address is in the first, and has a network of its own if the document names none. */
export const networkAttachmentsOf = (
  { NetworkAttachments = [] }: DockerProperties,
  address: string | undefined,
): readonly DockerNetworkAttachment[] =>
  NetworkAttachments.length > 0 || address === undefined
    ? NetworkAttachments
    : [{ Name: `holdfast-${subnet24Of(address).replace('/24', '')}` }];

const allNetworks = (engine: DockerEngine) => engine.call<readonly Network[]>('GET', '/networks');

const subnetsOf = ({ IPAM }: Network): readonly string[] =>
  (IPAM?.Config ?? []).flatMap(({ Subnet }) => Subnet ?? []);

/** Says why a group's addresses cannot be used. */
export async function dockerAddressMistakes(
  engine: DockerEngine,
  properties: DockerProperties,
  addresses: readonly string[],
  interfaces: ReturnType<typeof networkInterfaces>,
): Promise<readonly string[]> {
  const [first] = addresses;
  if (first === undefined) return [];
  const name = networkAttachmentsOf(properties, first)[0]?.Name;
  if (name === 'bridge')
    return ['the network "bridge" has no fixed addresses; name another in NetworkAttachments'];
  const networks = await allNetworks(engine);
  const named = networks.find(({ Name }) => Name === name);
  if (named !== undefined) {
    const subnets = subnetsOf(named);
    return addresses.flatMap((address) => {
      if (!subnets.some((cidr) => cidrContainsAddress(cidr, address)))
        return [
          `${address} is outside the network "${name}", which has ${subnets.join(', ') || 'no subnet'}`,
        ];
      const isGateway = named.IPAM?.Config?.some(({ Gateway }) => Gateway === address);
      return isGateway ? [`${address} is the gateway of the network "${name}"; choose another address`] : [];
    });
  }
  const other = networks.find((it) => subnetsOf(it).some((cidr) => cidrsOverlap(cidr, subnet24Of(first))));
  if (other === undefined) return newNetworkMistakes(addresses, interfaces);
  return [
    `${first} is inside Docker's network "${other.Name}"; name it in NetworkAttachments, or choose addresses in another network`,
  ];
}

export async function createMissingNetworks(
  engine: DockerEngine,
  owner: string,
  attachments: readonly DockerNetworkAttachment[],
  address: string | undefined,
): Promise<void> {
  const existing = attachments.length === 0 ? [] : await allNetworks(engine);
  for (const [index, { Name, Driver }] of attachments.entries()) {
    if (existing.some((it) => it.Name === Name)) continue;
    const fixed = index === 0 &&
      address !== undefined && { IPAM: { Config: [{ Subnet: subnet24Of(address) }] } };
    const network = {
      Name,
      Driver,
      CheckDuplicate: true,
      Attachable: true,
      Labels: { [OWNER_LABEL]: owner },
    };
    await engine.call('POST', '/networks/create', { ...network, ...fixed }).catch(ignoreEngineStatus(409));
  }
}

/** Removes the networks that this local cloud created and that no container names, not even a stopped one. */
export async function removeUnusedNetworks(engine: DockerEngine, owner: string): Promise<void> {
  for (const { Id, Name, Labels } of await allNetworks(engine)) {
    if (Labels?.[OWNER_LABEL] !== owner) continue;
    const users = await engine.call<readonly unknown[]>(
      'GET',
      `/containers/json?all=1&${dockerFiltersQuery({ network: [Name] })}`,
    );
    if (users.length === 0)
      await engine.call('DELETE', `/networks/${Id}`).catch(ignoreEngineStatus(403, 404, 409));
  }
}
