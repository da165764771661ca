import { parseEncryptionStep } from '../../../lib/core/spec/encryption.js';
import { unpackedUserData } from '../../../lib/core/spec/user-data.js';
import { flavorPortsOf } from '../../../lib/flavors/ports.js';
import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import { runProgramOrThrow } from '../../../lib/local/real/run-program.js';

/** A number is a TCP port. */
export type Port = number | `${number}/udp`;

/** `ClusterNetwork` opens all ports between the nodes of these flavors. A user's own security group needs only these. */
const ORCHESTRATORS: Readonly<Record<string, readonly Port[]>> = {
  swarm: [2377, 7946, '7946/udp', '4789/udp'],
  kubernetes: [2379, 2380, 6443, 10250],
};

/** The ports of the flavors in this user data, at its step of encryption. */
const flavorPorts = (userData: string): readonly Port[] => {
  const text = unpackedUserData(Buffer.from(userData, 'base64')).toString();
  const step = parseEncryptionStep(/^Encryption='(\w+)'$/m.exec(text)?.[1]);
  return [...text.matchAll(/^Flavor='(\w+)/gm)].flatMap(([, flavor = '']) => {
    const { clients = [], members = [] } = flavorPortsOf(flavor, step) ?? {};
    return [...clients, ...members, ...(ORCHESTRATORS[flavor] ?? [])];
  });
};

/** The bridge has no connection tracking. So only a TCP connection's first packet is filtered, and `asked` lets UDP replies in. */
const TABLE = `table bridge vpc {
  set guarded { type ipv4_addr; }
  set open { type ipv4_addr . inet_proto . inet_service; }
  set dropped { type ipv4_addr . inet_proto . inet_service; flags dynamic; }
  set asked { type ipv4_addr . inet_service . ipv4_addr . inet_service; flags dynamic, timeout; timeout 3m; }
  chain inbound {
    ip daddr @guarded ip daddr . meta l4proto . th dport != @open add @dropped { ip daddr . meta l4proto . th dport } drop
  }
  chain between {
    type filter hook forward priority 0;
    tcp flags & (syn | ack) == syn jump inbound
    ip daddr . udp dport . ip saddr . udp sport @asked accept
    meta l4proto udp jump inbound
    meta l4proto udp update @asked { ip saddr . udp sport . ip daddr . udp dport }
  }
}`;

/**
 * A peer that dies during a TLS handshake looks like one that accepts plaintext, so `port_of` in etcdctl.sh tries its other TLS port.
 * That packet is dropped as on EC2, which costs one check of a peer that is down anyway.
 */
const ETCD_FALLBACK = ' tcp 2378';

export interface SecurityGroups {
  /** Puts an instance into its group's security group. Call it before each boot. An instance of no group accepts everything. */
  assign(instance: Pick<TrueInstanceState, 'privateIp' | 'tags' | 'userData'>): Promise<void>;
  /** The destinations of all dropped packets, such as `10.0.1.20 tcp 80`. */
  dropped(): Promise<readonly string[]>;
}

/**
 * A security group for each group, outside the instances as on EC2. It opens `ports`, and the flavor's ports for each step of encryption
 * that the group has had.
 * @param network the command prefix that runs a program in the instances' network.
 */
export async function securityGroups(
  [program = '', ...prefix]: readonly string[],
  ports: readonly Port[],
): Promise<SecurityGroups> {
  const nft = (commands: string) => runProgramOrThrow(program, [...prefix, '/usr/sbin/nft', commands]);
  const groupAt = new Map<string, string>();
  const open = new Map<string, ReadonlySet<Port>>();
  const rules = () => [
    'flush set bridge vpc guarded',
    'flush set bridge vpc open',
    ...[...groupAt].flatMap(([address, group]) => [
      `add element bridge vpc guarded { ${address} }`,
      ...[...(open.get(group) ?? [])].map((port) => {
        const [number, protocol = 'tcp'] = String(port).split('/');
        return `add element bridge vpc open { ${address} . ${protocol} . ${number} }`;
      }),
    ]),
  ];
  let applied = nft(TABLE);
  await applied;
  return {
    assign: async ({ privateIp, tags, userData = '' }) => {
      const group = tags['infrakit.group'];
      if (group === undefined) groupAt.delete(privateIp);
      else {
        groupAt.set(privateIp, group);
        open.set(group, new Set([...(open.get(group) ?? ports), ...flavorPorts(userData)]));
      }
      applied = applied.then(() => nft(rules().join('\n')));
      await applied;
    },
    dropped: async () =>
      [...(await nft('list set bridge vpc dropped')).matchAll(/([0-9.]{7,15}) \. (\w+) \. (\d+)/g)]
        .map(([, ...destination]) => destination.join(' '))
        .filter((destination) => !destination.endsWith(ETCD_FALLBACK)),
  };
}
