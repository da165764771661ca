import type { ReadAccount } from '../../lib/cli/command.js';
import { proxyClientConfig } from '../../lib/cli/target/proxy.js';
import { accountClients, readReferencedResources } from '../../lib/local/account/read-account.js';

export const accountOf: ReadAccount = (from, documents) =>
  readReferencedResources(accountClients({ ...from, ...proxyClientConfig() }), documents);
