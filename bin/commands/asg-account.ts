import type { OpenAsgAccount } from '../../lib/cli/command.js';
import { viaProxy } from '../../lib/cli/target/proxy.js';
import { awsClients, clientsAnsweredBy } from '../../lib/local/asg-clients.js';

export const asgAccount: OpenAsgAccount = async (where) => {
  if (where.kind === 'local')
    return clientsAnsweredBy((Service, Operation, Input) => where.call({ Service, Operation, Input }));
  const { kind: _, ...config } = where;
  return awsClients({ ...config, ...viaProxy() });
};
