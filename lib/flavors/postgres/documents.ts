import type { NodeDocument } from '../../ports/flavor.js';
import { BACKUP_PARAMETERS } from '../node/backup.js';
import { defineDocument } from '../node/documents.js';
import { compactScript } from '../script/compact-script.js';
import { documentScript } from '../script/document-script.js';

const LEAVE = compactScript(import.meta.url, './leave.sh')();

/**
 * The properties with which `postgres` configures the generic flavor `cluster`, except for the real `Init`. No command removes a
 * member, because its key in etcd expires by itself.
 */
export const POSTGRES_CLUSTER_COMMANDS = {
  Quorum: 'leader',
  Init: 'true',
  Members: compactScript(import.meta.url, './members.sh', './stuck.sh')(),
  Leave: LEAVE,
  Stop: LEAVE,
  Remove: 'true',
  Recover: compactScript(import.meta.url, './recover.sh')(),
};

const { Name: _, ...WHERE } = BACKUP_PARAMETERS;

export const postgresBackupDocument: NodeDocument = defineDocument({
  name: 'postgres-backup',
  kind: 'act',
  description: "Checks a PostgreSQL cluster's archive, and takes a base backup if one is due",
  parameters: {
    ...WHERE,
    BaseSeconds: { description: 'Interval between base backups', pattern: '^[0-9]{1,12}$' },
  },
  timeoutSeconds: 43_200,
  script: documentScript(import.meta.url, './backup.sh'),
});
