import type { Json } from '../core/base/json.js';
import type { CloudParams } from './target/cloud-api.js';
import type { ControlPlaneClient } from './target/target.js';
import { asObjectOrEmpty } from './template/template.js';

type Fact = CloudParams<'Cloud.Add'>;

/**
 * Returns the addresses of a template's network interfaces that EC2 would refuse as already in use. The local cloud never deletes
 * an interface, so another interface at the same address counts only while it is attached, or while a managed group or the template
 * refers to it.
 */
export async function addressesInUse(
  target: ControlPlaneClient,
  facts: readonly Fact[],
): Promise<readonly string[]> {
  const wanted = facts.flatMap(({ Kind, ID, Fields: { subnet, address } }) =>
    Kind === 'network-interfaces' && typeof address === 'string'
      ? { id: ID, address, place: `${subnet} ${address}`, isHeld: true }
      : [],
  );
  if (wanted.length === 0) return [];
  const addresses = [...new Set(wanted.map(({ address }) => address))];
  const existing = (await interfacesAt(target, addresses)).map(asObjectOrEmpty).map((it) => ({
    id: String(it.NetworkInterfaceId),
    place: `${it.SubnetId} ${it.PrivateIpAddress}`,
    isHeld: it.Attachment !== undefined,
  }));
  const rivals = wanted.flatMap(({ id, place, address }) =>
    [...wanted, ...existing]
      .filter((it) => it.id !== id && it.place === place)
      .map((it) => ({ ...it, address })),
  );
  const specs = rivals.every((it) => it.isHeld)
    ? ''
    : JSON.stringify(await target.call('Group.InspectGroups', {}));
  const held = rivals.filter(({ id, isHeld }) => isHeld || specs.includes(JSON.stringify(id)));
  return [...new Set(held.map(({ address }) => address))];
}

async function interfacesAt(
  target: ControlPlaneClient,
  addresses: readonly string[],
): Promise<readonly Json[]> {
  const Filters = [{ Name: 'private-ip-address', Values: [...addresses] }];
  const found: Json[] = [];
  let NextToken: Json | undefined;
  do {
    const page = await target.cloud('Cloud.Call', {
      Service: 'EC2',
      Operation: 'DescribeNetworkInterfaces',
      Input: { Filters, ...(NextToken ? { NextToken } : {}) },
    });
    found.push(...[page.NetworkInterfaces ?? []].flat());
    NextToken = page.NextToken;
  } while (NextToken);
  return found;
}
