import type { NodeDocument } from '../../ports/flavor.js';
import { BACKUP_PARAMETERS, RESTORE_SOURCE_PARAMETER } from './backup.js';
import { type DocumentDefinition, defineDocument, RECOVERED_CLUSTER_PARAMETER } from './documents.js';
import { LEAVE_PARAMETERS } from './join.js';

/** The parameters that an operation has in every flavor, beside `Path`. */
const PARAMETERS = {
  look: {},
  drain: {},
  'drain-unhealthy': {},
  stop: {},
  tidy: {},
  leave: LEAVE_PARAMETERS,
  recover: {},
  fence: { Recovered: RECOVERED_CLUSTER_PARAMETER },
  backup: BACKUP_PARAMETERS,
  restore: { From: RESTORE_SOURCE_PARAMETER },
} as const;

export type EnsembleOperation = keyof typeof PARAMETERS;

interface OperationDocument extends Pick<DocumentDefinition, 'description' | 'timeoutSeconds' | 'script'> {
  /** All parameters of the document, if they are not `Path` and the operation's own. */
  readonly parameters?: NodeDocument['parameters'];
}

export const ensembleDocumentName = (flavor: string, operation: EnsembleOperation): string =>
  `${flavor}-${operation}`;

/** Defines the SSM documents of a flavor such as etcd, ZooKeeper or Galera, one for each operation that the flavor has. */
export const ensembleDocuments = (
  flavor: string,
  Path: NodeDocument['parameters'][string],
  documents: Readonly<Partial<Record<EnsembleOperation, OperationDocument>>>,
): readonly NodeDocument[] =>
  (Object.keys(PARAMETERS) as EnsembleOperation[]).flatMap((operation) => {
    const own = documents[operation];
    if (own === undefined) return [];
    return defineDocument({
      name: ensembleDocumentName(flavor, operation),
      kind: operation === 'look' ? 'look' : 'act',
      parameters: { Path, ...PARAMETERS[operation] },
      ...own,
    });
  });
