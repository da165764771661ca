import type { AccountResourceReader } from '../../lib/cli/command.js';
import { proxyClientConfig } from '../../lib/cli/target/proxy.js';
import { accountClients, readReferencedResources } from '../../lib/local/account/read-account.js';

export const accountOf: AccountResourceReader = (from, documents) =>
  readReferencedResources(accountClients({ ...from, ...proxyClientConfig() }), documents);
