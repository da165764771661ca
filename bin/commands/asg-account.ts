import type { AsgAccountConnector } from '../../lib/cli/command.js';
import { proxyClientConfig } from '../../lib/cli/target/proxy.js';
import { asgMigrationClients, localAsgMigrationClients } from '../../lib/local/asg-clients.js';

export const asgAccount: AsgAccountConnector = async (where) => {
  if (where.kind === 'local')
    return localAsgMigrationClients((Service, Operation, Input) => where.call({ Service, Operation, Input }));
  const { kind: _, ...config } = where;
  return asgMigrationClients({ ...config, ...proxyClientConfig() });
};
