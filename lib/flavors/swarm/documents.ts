import type { NodeDocument } from '../../ports/flavor.js';
import { CLUSTER_PATH_PATTERN, INSTANCE_ID_PARAMETER_PATTERN } from '../node/boot-script.js';
import { defineDocuments } from '../node/documents.js';
import { DRAIN_TIME_PARAMETERS } from '../node/drain-time.js';
import { compactScript } from '../script/compact-script.js';
import { documentScript } from '../script/document-script.js';

export const swarmBootScript = compactScript(import.meta.url, './boot.sh');

const Path = { description: "Path of the cluster's parameters", pattern: CLUSTER_PATH_PATTERN };
const Instance = { description: 'Instance of the node', pattern: INSTANCE_ID_PARAMETER_PATTERN };
/** The format of a swarm's IDs. */
const NODE = '[0-9a-z]{25}';

export const SWARM_CHECK_DOCUMENT = 'swarm-look';
export const SWARM_DRAIN_DOCUMENT = 'swarm-drain';
export const SWARM_PLANNED_DRAIN_DOCUMENT = 'swarm-drain-planned';
export const SWARM_TIDY_DOCUMENT = 'swarm-tidy';
export const SWARM_BIND_DOCUMENT = 'swarm-bind';
export const SWARM_RECOVER_DOCUMENT = 'swarm-recover';
export const SWARM_FENCE_DOCUMENT = 'swarm-fence';
export const SWARM_ROTATE_DOCUMENT = 'swarm-rotate';

/** The most nodes that one `swarm-tidy` removes. */
export const MAX_NODES_PER_REMOVAL = 50;

export const SWARM_DOCUMENTS: readonly NodeDocument[] = defineDocuments([
  {
    name: SWARM_CHECK_DOCUMENT,
    kind: 'look',
    description: 'Lists the nodes of a swarm, from a manager',
    parameters: { Path },
    timeoutSeconds: 30,
    script: documentScript(import.meta.url, './look.sh'),
  },
  {
    name: SWARM_DRAIN_DOCUMENT,
    kind: 'act',
    description: 'Drains a node and removes it from its swarm, if the managers keep their quorum',
    parameters: { Path, Instance },
    timeoutSeconds: 290,
    script: documentScript(import.meta.url, './drain.sh'),
  },
  {
    name: SWARM_PLANNED_DRAIN_DOCUMENT,
    kind: 'act',
    description: 'Moves the services off a swarm node, then drains and removes it',
    parameters: { Path, Instance, ...DRAIN_TIME_PARAMETERS },
    timeoutSeconds: 290,
    script: documentScript(import.meta.url, './drain-planned.sh'),
  },
  {
    name: SWARM_TIDY_DOCUMENT,
    kind: 'act',
    description: 'Removes swarm nodes whose instances are terminated',
    parameters: {
      Path,
      Nodes: {
        description: 'Node IDs, separated by spaces',
        pattern: `^${NODE}(?: ${NODE})*$`,
      },
    },
    timeoutSeconds: 290,
    script: documentScript(import.meta.url, './tidy.sh'),
  },
  {
    name: SWARM_BIND_DOCUMENT,
    kind: 'act',
    description: 'Records the instance of each new swarm node',
    parameters: { Path },
    timeoutSeconds: 30,
    script: documentScript(import.meta.url, './bind.sh'),
  },
  {
    name: SWARM_RECOVER_DOCUMENT,
    kind: 'act',
    description: 'Recovers a swarm that has lost its quorum from one surviving manager',
    parameters: { Path },
    timeoutSeconds: 290,
    script: documentScript(import.meta.url, './recover.sh'),
  },
  {
    name: SWARM_FENCE_DOCUMENT,
    kind: 'act',
    description: 'Stops the engine of a manager that a recovery has left out',
    parameters: { Path },
    timeoutSeconds: 180,
    script: documentScript(import.meta.url, './fence.sh'),
  },
  {
    name: SWARM_ROTATE_DOCUMENT,
    kind: 'act',
    description: 'Rotates the join tokens of a swarm',
    parameters: { Path },
    timeoutSeconds: 180,
    script: documentScript(import.meta.url, './rotate.sh'),
  },
]);
