import type { NodeDocument } from '../../ports/flavor.js';
import { CLUSTER_PATH_PATTERN } from '../node/boot-script.js';
import { ensembleDocumentName, ensembleDocuments } from '../node/ensemble-documents.js';
import { compactScript } from '../script/compact-script.js';
import { documentScript } from '../script/document-script.js';

export const MYSQL_DRAIN_DOCUMENT = ensembleDocumentName('mysql', 'drain');
export const MYSQL_UNHEALTHY_DRAIN_DOCUMENT = ensembleDocumentName('mysql', 'drain-unhealthy');

export const mysqlBootScript = compactScript(import.meta.url, './boot.sh');

const Path = { description: "Path of the cluster's parameters", pattern: CLUSTER_PATH_PATTERN };

const drain = {
  description: 'Removes a Galera member from its cluster, unless too few would remain',
  parameters: {
    Majority: { description: 'Minimum number of members that must remain', pattern: '^[1-9][0-9]{0,2}$' },
  },
  timeoutSeconds: 180,
  script: documentScript(import.meta.url, './drain.sh'),
};

export const MYSQL_DOCUMENTS: readonly NodeDocument[] = ensembleDocuments('mysql', Path, {
  look: {
    description: "Reports a Galera member's view of its cluster",
    timeoutSeconds: 30,
    script: documentScript(import.meta.url, './look.sh'),
  },
  drain,
  // Draining an unhealthy member is a separate SSM document, because a released document's parameters never change.
  'drain-unhealthy': {
    ...drain,
    description: 'Removes an unhealthy Galera member from its cluster, even if it has no free connection',
    script: documentScript(import.meta.url, './drain-unhealthy.sh'),
  },
  leave: {
    description: 'Removes a Galera member from a cluster that its group has joined',
    timeoutSeconds: 210,
    script: documentScript(import.meta.url, './leave.sh'),
  },
  recover: {
    description: 'Creates a Galera cluster from one surviving member',
    timeoutSeconds: 3_600,
    script: documentScript(import.meta.url, './recover.sh'),
  },
  fence: {
    description: 'Stops a Galera member that a recovery has left out',
    timeoutSeconds: 180,
    script: documentScript(import.meta.url, './fence.sh'),
  },
  backup: {
    description: 'Saves a copy of the data of a Galera cluster to a bucket, and removes old ones',
    timeoutSeconds: 43_200,
    script: documentScript(import.meta.url, './backup.sh'),
  },
  restore: {
    description: 'Loads a backup into a Galera cluster that has no table',
    timeoutSeconds: 43_200,
    script: documentScript(import.meta.url, './restore.sh'),
  },
});
