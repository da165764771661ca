import { randomUUID } from 'node:crypto';
import { userInfo } from 'node:os';
import type { CliDependencies } from './command.js';
import { parseGroupFile } from './parse-group-file.js';
import { localTransport } from './target/local-target.js';
import { stackClients, stackTransport } from './target/stack-target.js';

/** Returns the CLI's real dependencies: the system clock, HTTP and AWS. */
export const realCliDependencies = (
  { version, schemaFile }: Pick<CliDependencies, 'version' | 'schemaFile'>,
  programs: Pick<
    CliDependencies,
    | 'runLocalCloud'
    | 'runConsole'
    | 'serveMetrics'
    | 'readAccount'
    | 'openAsgAccount'
    | 'openSession'
    | 'readTemplate'
    | 'signText'
  > = {},
): CliDependencies => ({
  clock: {
    now: () => Date.now(),
    sleep: (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds)),
  },
  random: { id: () => randomUUID() },
  user: userName(),
  version,
  schemaFile,
  connect: async (choice) =>
    choice.kind === 'local'
      ? localTransport(choice.url, choice.key)
      : stackTransport(choice, await stackClients(choice)),
  accountClients: async (where) => (await import('./doctor/account.js')).accountClients(where),
  parseGroups: parseGroupFile,
  ...programs,
});

/** Returns the local user's name, or `undefined`, because a container may run under an ID that has no name. */
export function userName(): string | undefined {
  try {
    return userInfo().username;
  } catch {
    return undefined;
  }
}
