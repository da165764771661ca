import type { EncryptionStep } from '../core/spec/encryption.js';

/** The TCP ports that a flavor's security group must open. */
export interface FlavorPorts {
  /** The ports that clients use. The first is the one to give to a new client. */
  readonly clients: readonly [number, ...number[]];
  /** The ports that each member must reach on the others. */
  readonly members: readonly number[];
}

type PortsByEncryption = Readonly<Record<EncryptionStep, FlavorPorts>>;

/**
 * Returns the ports for each `Encryption` setting. `allowed` and `preferred` accept both kinds of connection, so they need the
 * ports of both.
 */
const byEncryption = (required: FlavorPorts, mixed = required, none = required): PortsByEncryption => ({
  none,
  allowed: mixed,
  preferred: mixed,
  required,
});

/** The ports of the flavors that issue their own certificates. Their scripts fix these numbers. */
export const FLAVOR_PORTS = {
  etcd: byEncryption(
    { clients: [2379], members: [2379, 2380] },
    { clients: [2378, 2379], members: [2378, 2379, 2380] },
  ),
  zookeeper: byEncryption(
    { clients: [2281], members: [2281, 2888, 3888] },
    { clients: [2281, 2181], members: [2181, 2281, 2888, 3888] },
    { clients: [2181], members: [2181, 2888, 3888] },
  ),
  mysql: byEncryption({ clients: [3306], members: [3306, 4444, 4567, 4568] }),
  postgres: byEncryption({ clients: [5432], members: [5432, 8008] }),
} as const;

/** The ports of a flavor, by its canonical name. Absent for a flavor whose ports depend on the user's software. */
export const flavorPortsOf = (
  flavor: string,
  encryption: EncryptionStep = 'required',
): FlavorPorts | undefined => Object.entries(FLAVOR_PORTS).find(([name]) => name === flavor)?.[1][encryption];
