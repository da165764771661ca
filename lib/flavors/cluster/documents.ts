import type { NodeDocument } from '../../ports/flavor.js';
import { CLUSTER_PATH_PATTERN } from '../node/boot-script.js';
import { BASE64_PARAMETER_PATTERN, defineDocument, RECOVERED_CLUSTER_PARAMETER } from '../node/documents.js';
import { compactScript } from '../script/compact-script.js';
import { documentScript } from '../script/document-script.js';

export const clusterBootScript = compactScript(
  import.meta.url,
  '../node/node.sh',
  './keep-init.sh',
  './boot.sh',
);

/** The boot script of a member whose volume comes from the group's snapshot. */
export const restoredClusterBootScript = compactScript(
  import.meta.url,
  '../node/node.sh',
  './keep-init.sh',
  './seed.sh',
  './boot.sh',
);

/**
 * The seconds after which each of the user's commands is killed on the node. The control plane waits 10 s for a health check, 15 s
 * for a removal, and `DrainTimeout` for a drain.
 */
export const COMMAND_TIMEOUT_SECONDS = {
  Members: 7,
  Admit: 10,
  Remove: 10,
  Leave: 3_600,
  Stop: 3_600,
  Recover: 600,
};

const COMMON = {
  Peers: { description: 'The declared addresses, separated by spaces', pattern: '^[0-9. ]*$' },
  Members: {
    description: 'The command that prints the member list, in base64',
    pattern: BASE64_PARAMETER_PATTERN,
  },
  Timeout: { description: 'Seconds after which the command is killed', pattern: '^[0-9]{1,5}$' },
};

export const clusterCheckDocument: NodeDocument = defineDocument({
  name: 'cluster-look',
  kind: 'look',
  description: "Runs the user's command that prints a cluster's member list",
  parameters: {
    ...COMMON,
    Established: { description: 'Addresses of the members that have been healthy', pattern: '^[0-9. ]*$' },
  },
  timeoutSeconds: 30,
  script: documentScript(import.meta.url, './look.sh'),
});

export const clusterActionDocument: NodeDocument = defineDocument({
  name: 'cluster-act',
  kind: 'act',
  description: "Admits a new member, or runs a user's command that changes a cluster",
  parameters: {
    Path: { description: "Path of the cluster's parameters", pattern: CLUSTER_PATH_PATTERN },
    ...COMMON,
    Action: { description: 'The operation', pattern: '^(?:Admit|Leave|Stop|Remove|Recover)$' },
    Text: { description: 'Its command, in base64', pattern: BASE64_PARAMETER_PATTERN },
    Names: { description: 'Names of the members to remove', pattern: '^[A-Za-z0-9_.:@ -]*$' },
    Subjects: {
      description: 'Addresses of the members to remove, or the instances that a recovery leaves out',
      pattern: '^[a-z0-9. -]*$',
    },
  },
  timeoutSeconds: 3_660,
  script: documentScript(import.meta.url, './act.sh'),
});

export const clusterFenceDocument: NodeDocument = defineDocument({
  name: 'cluster-fence',
  kind: 'act',
  description: 'Stops the server of a member that a recovery has left out',
  parameters: {
    Peers: COMMON.Peers,
    Members: COMMON.Members,
    Text: { description: 'The command Stop, in base64', pattern: BASE64_PARAMETER_PATTERN },
    Recovered: RECOVERED_CLUSTER_PARAMETER,
  },
  timeoutSeconds: 180,
  script: documentScript(import.meta.url, './fence.sh'),
});
