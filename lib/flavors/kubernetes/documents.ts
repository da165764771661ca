import type { NodeDocument } from '../../ports/flavor.js';
import { CLUSTER_PATH_PATTERN, INSTANCE_ID_PARAMETER_PATTERN } from '../node/boot-script.js';
import { defineDocuments } from '../node/documents.js';
import { DRAIN_TIME_PARAMETERS } from '../node/drain-time.js';
import { compactScript } from '../script/compact-script.js';
import { documentScript } from '../script/document-script.js';

export const kubernetesBootScript = compactScript(import.meta.url, './boot.sh');

export const KUBERNETES_CHECK_DOCUMENT = 'kubernetes-look';
export const KUBERNETES_DRAIN_DOCUMENT = 'kubernetes-drain';
export const K8S_PLANNED_DRAIN_DOCUMENT = 'kubernetes-drain-planned';
export const KUBERNETES_REMOVE_NODES_DOCUMENT = 'kubernetes-tidy';
export const KUBERNETES_ROTATE_TOKENS_DOCUMENT = 'kubernetes-rotate';

const Path = { description: "Path of the cluster's parameters", pattern: CLUSTER_PATH_PATTERN };
const Instance = { description: 'Instance id of the node', pattern: INSTANCE_ID_PARAMETER_PATTERN };
const NAME = '[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?';

/** The format of one entry of `Nodes`. */
export const NODE_NAME_PATTERN = new RegExp(`^${NAME}$`);

export const KUBERNETES_DOCUMENTS: readonly NodeDocument[] = defineDocuments([
  {
    name: KUBERNETES_CHECK_DOCUMENT,
    kind: 'look',
    description: 'Lists the nodes and etcd members of a Kubernetes cluster',
    parameters: { Path },
    timeoutSeconds: 30,
    script: documentScript(import.meta.url, './look.sh'),
  },
  {
    name: KUBERNETES_DRAIN_DOCUMENT,
    kind: 'act',
    description: 'Drains a Kubernetes node and removes it from the cluster',
    parameters: { Path, Instance },
    timeoutSeconds: 280,
    script: documentScript(import.meta.url, './drain.sh'),
  },
  {
    name: K8S_PLANNED_DRAIN_DOCUMENT,
    kind: 'act',
    description: 'Waits for the pods of a Kubernetes worker to move, and removes it from the cluster',
    parameters: { Path, Instance, ...DRAIN_TIME_PARAMETERS },
    timeoutSeconds: 280,
    script: documentScript(import.meta.url, './drain-planned.sh'),
  },
  {
    name: KUBERNETES_REMOVE_NODES_DOCUMENT,
    kind: 'act',
    description: 'Removes Kubernetes nodes whose instances are terminated',
    parameters: {
      Path,
      Nodes: { description: 'Node names, separated by spaces', pattern: `^${NAME}(?: ${NAME})*$` },
    },
    timeoutSeconds: 280,
    script: documentScript(import.meta.url, './tidy.sh'),
  },
  {
    name: KUBERNETES_ROTATE_TOKENS_DOCUMENT,
    kind: 'act',
    description: 'Rotates the join tokens of a Kubernetes cluster',
    parameters: { Path },
    timeoutSeconds: 180,
    script: documentScript(import.meta.url, './rotate.sh'),
  },
]);
