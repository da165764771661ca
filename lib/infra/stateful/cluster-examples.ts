import { readFileSync } from 'node:fs';
import { parseJsonOrYaml } from '../../config/read/read-text.js';
import { examplePath } from '../bundles.js';
import type { ClusterSoftwareProps } from './software.js';

/** The TCP ports that the header of each example lists. */
const EXAMPLE_PORTS = {
  mongodb: { port: 27017, memberPorts: [] },
  nats: { port: 4222, memberPorts: [6222, 8222] },
  nomad: { port: 4646, memberPorts: [4647, 4648] },
  opensearch: { port: 9200, memberPorts: [9300] },
  valkey: { port: 6379, memberPorts: [26379] },
  vault: { port: 8200, memberPorts: [8201] },
} as const;

/** The examples of the flavor `cluster` that the package ships, as `examples/NAME.yaml`. */
export type ClusterExampleName = keyof typeof EXAMPLE_PORTS;

/**
 * Returns the commands, the quorum and the TCP ports of a shipped example, as options of `Software.cluster`. The example's header says
 * what its image needs, and what it leaves unprotected. The changelog names each release that changes an example's `init`, because
 * that replaces the members.
 * @throws for an unknown name.
 *
 * @example
 * import { clusterExample, Software } from 'holdfast';
 *
 * export const nats = Software.cluster(clusterExample('nats'));
 */
export function clusterExample(name: ClusterExampleName): ClusterSoftwareProps {
  if (!Object.hasOwn(EXAMPLE_PORTS, name))
    throw new Error(
      `clusterExample: no example ${JSON.stringify(name)}; known: ${Object.keys(EXAMPLE_PORTS).join(', ')}`,
    );
  const file = examplePath(`${name}.yaml`);
  const [document] = parseJsonOrYaml(readFileSync(file, 'utf8'), file).documents;
  const {
    Quorum = 'majority',
    Init,
    Members,
    Leave,
    Remove,
    Stop,
    Recover,
  } = Object(document?.value).groups[name].Properties.Flavor.Properties;
  return {
    ...EXAMPLE_PORTS[name],
    quorum: Quorum,
    commands: {
      init: Init,
      members: Members,
      leave: Leave,
      remove: Remove,
      ...(Stop !== undefined && { stop: Stop }),
      ...(Recover !== undefined && { recover: Recover }),
    },
  };
}
