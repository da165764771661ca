import type { ReadAccount } from '../../lib/cli/command.js';
import { viaProxy } from '../../lib/cli/target/proxy.js';
import { accountClients, readAccount } from '../../lib/local/account/read-account.js';

export const accountOf: ReadAccount = (from, documents) =>
  readAccount(accountClients({ ...from, ...viaProxy() }), documents);
