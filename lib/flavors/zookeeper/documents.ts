import type { NodeDocument } from '../../ports/flavor.js';
import { ADDRESS_PATTERN, CLUSTER_PATH_PATTERN, INSTANCE_ID_PARAMETER_PATTERN } from '../node/boot-script.js';
import { ensembleDocumentName, ensembleDocuments } from '../node/ensemble-documents.js';
import { compactScript } from '../script/compact-script.js';
import { documentScript } from '../script/document-script.js';

export const zookeeperBootScript = compactScript(import.meta.url, './boot.sh');

const Path = { description: "Path of the ensemble's parameters", pattern: CLUSTER_PATH_PATTERN };
const SERVER = `[0-9]{1,3}=${ADDRESS_PATTERN.slice(1, -1)}`;

export const ZOOKEEPER_DRAIN_DOCUMENT = ensembleDocumentName('zookeeper', 'drain');
export const ZOOKEEPER_STOP_DOCUMENT = ensembleDocumentName('zookeeper', 'stop');
export const ZOOKEEPER_REMOVE_MEMBERS_DOCUMENT = ensembleDocumentName('zookeeper', 'tidy');

export const ZOOKEEPER_DOCUMENTS: readonly NodeDocument[] = ensembleDocuments('zookeeper', Path, {
  look: {
    description: 'Reports the mode of a ZooKeeper server and the configuration from its leader',
    timeoutSeconds: 30,
    script: documentScript(import.meta.url, './look.sh'),
  },
  drain: {
    description: 'Removes a server from its ensemble, if a majority of the others is healthy',
    parameters: {
      Path,
      Address: { description: 'Address of the server', pattern: ADDRESS_PATTERN },
      Instance: { description: 'Instance that it runs on', pattern: INSTANCE_ID_PARAMETER_PATTERN },
      Members: { description: 'Declared size of the ensemble', pattern: '^[0-9]{1,3}$' },
    },
    timeoutSeconds: 180,
    script: documentScript(import.meta.url, './drain.sh'),
  },
  stop: {
    description: 'Stops a ZooKeeper server that keeps its volume, if a majority is healthy without it',
    parameters: {
      Path,
      Least: {
        description: 'Minimum number of other healthy servers; 0 for no minimum',
        pattern: '^[0-9]{1,3}$',
      },
    },
    timeoutSeconds: 60,
    script: documentScript(import.meta.url, './stop.sh'),
  },
  tidy: {
    description: 'Removes ZooKeeper servers whose instances are terminated',
    parameters: {
      Path,
      Servers: {
        description: 'Servers as id=address, separated by spaces',
        pattern: `^${SERVER}(?: ${SERVER})*$`,
      },
    },
    timeoutSeconds: 180,
    script: documentScript(import.meta.url, './tidy.sh'),
  },
  leave: {
    description: 'Removes a ZooKeeper server from a cluster that its group has joined',
    timeoutSeconds: 180,
    script: documentScript(import.meta.url, './leave.sh'),
  },
  recover: {
    description: 'Creates an ensemble from the data of one surviving server',
    timeoutSeconds: 3_600,
    script: documentScript(import.meta.url, './recover.sh'),
  },
  fence: {
    description: 'Stops a ZooKeeper server that a recovery has left out',
    timeoutSeconds: 120,
    script: documentScript(import.meta.url, './fence.sh'),
  },
  backup: {
    description: 'Saves snapshot and log of a ZooKeeper ensemble to a bucket, and removes old ones',
    timeoutSeconds: 3_600,
    script: documentScript(import.meta.url, './backup.sh'),
  },
  restore: {
    description: 'Creates a ZooKeeper ensemble from a backup, if the current one holds no data',
    timeoutSeconds: 3_600,
    script: documentScript(import.meta.url, './restore.sh'),
  },
});
