import type { Json } from '../../core/base/json.js';
import { majoritySize } from '../../core/cluster/quorum-rule.js';
import type { Allocation } from '../../core/spec/group-spec.js';
import type { Flavor, FlavorContext } from '../../ports/flavor.js';
import { backupAndRestoreMethods } from './backup.js';
import { clusterCommandBuilder, petAddressesOf } from './cluster.js';
import { ensembleDocumentName } from './ensemble-documents.js';
import { buildClusterLeaveTasks, joinAddressesOf } from './join.js';

/**
 * The parts that the flavors of etcd, ZooKeeper and Galera have in common. The members of such an ensemble are pets whose private
 * addresses are their LogicalIDs, and its documents come from `ensembleDocuments`.
 */
export function sharedQuorumFlavorMethods(
  name: string,
  pathOf: (properties: Json, context: FlavorContext) => string,
  deliverySeconds: number,
) {
  const command = clusterCommandBuilder(pathOf, deliverySeconds);
  const leave = buildClusterLeaveTasks(command, ensembleDocumentName(name, 'leave'));
  const common = {
    name,
    probe: (properties, context) => ({
      kind: 'each',
      command: command(ensembleDocumentName(name, 'look'), properties, context),
    }),
    recover: (properties, context) => ({
      on: 'itself',
      command: command(ensembleDocumentName(name, 'recover'), properties, context),
    }),
    fence: (properties, context, { id: Recovered }) => ({
      on: 'itself',
      command: command(ensembleDocumentName(name, 'fence'), properties, context, { Recovered }),
    }),
    ...backupAndRestoreMethods(
      command,
      ensembleDocumentName(name, 'backup'),
      ensembleDocumentName(name, 'restore'),
    ),
    joins: joinAddressesOf,
    encrypts: () => true,
    keepsVolumes: () => true,
    quorum: (_properties, allocation) => ({ majorityOf: petAddressesOf(allocation).length }),
    cluster: (properties, context) => ({ path: pathOf(properties, context), founds: true }),
    sharing: () => ({ software: name, needsJoin: true }),
  } satisfies Partial<Flavor>;
  return { common, command, leaveWithGroup: leave.withGroup, retire: leave.oldMember };
}

/**
 * Returns how many other members must be in service before one is stopped, as the document parameter `Least`. It is 0 for a cluster
 * of one or two, which cannot keep its quorum; an operator has then already consented.
 */
export const minPeersForStop = (allocation: Allocation): string => {
  const declared = petAddressesOf(allocation).length;
  return String(declared <= 2 ? 0 : majoritySize(declared));
};
