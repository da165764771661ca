import type { EncryptionStep } from '../core/spec/encryption.js';

/** The secrets that a group's nodes use, by their names in Parameter Store. */
export interface FlavorSecrets {
  /** The secrets that the nodes read and write. */
  readonly own: readonly string[];
  /** The secrets that the nodes only read. */
  readonly others: readonly string[];
  /** The folder of the secrets, if the user's own script chooses their names. */
  readonly folder?: string;
}

/** The location of a group's secrets in Parameter Store. */
export interface SecretsLocation {
  readonly stack: string;
  readonly group: string;
  /** The Parameter Store path of the group's own cluster. */
  readonly path: string;
  /** The Parameter Store path of another cluster that the group depends on, as PostgreSQL depends on etcd. */
  readonly usedPath: string | undefined;
  readonly encryption: EncryptionStep;
}

/** The secrets of a built-in flavor, by its canonical name; `undefined` if it has no cluster. */
export function flavorSecretsOf(flavor: string, place: SecretsLocation): FlavorSecrets | undefined {
  const { stack, group, path, usedPath, encryption } = place;
  const keys = encryption === 'none' ? [] : [`${path}/ids/ca.key`, `${path}/ids/client.key`];
  switch (flavor) {
    case 'swarm/manager':
    case 'kubernetes/manager':
      return { own: [`${path}/manager-token`, `${path}/worker-token`], others: [] };
    case 'swarm/worker':
    case 'kubernetes/worker':
      return { own: [], others: [`${path}/worker-token`] };
    case 'etcd':
    case 'mysql':
      return { own: keys, others: [] };
    case 'zookeeper':
      return { own: [`${path}/manager-token`, ...keys], others: [] };
    case 'postgres': {
      const names = ['password', 'ca.pem', 'app-password', 'admin-password'];
      return {
        own: names.map((it) => `/postgres/${stack}/${group}/${it}`),
        others: [`${usedPath}/ids/client.key`],
      };
    }
    case 'cluster':
      return { own: [], others: [], folder: `${path}/ids` };
    default:
      return undefined;
  }
}

/** The paths below which the clusters of a control plane keep secrets. */
export const secretPaths = (stack: string): readonly string[] => [`/holdfast/${stack}`, `/postgres/${stack}`];

/**
 * Whether a SecureString is a secret of one of this control plane's clusters. Parameters with a manager's address do not count. Nor
 * do the secrets of a control plane such as `Shop/Blue`, although they lie below the paths of `Shop`.
 */
export function isClusterSecret(stack: string, name: string): boolean {
  const [clusters, databases] = secretPaths(stack).map((path) =>
    name.startsWith(`${path}/`) ? name.slice(path.length + 1).split('/') : [],
  );
  const [, first = '', ...rest] = clusters ?? [];
  if (first === 'ids') return rest.length > 0;
  return (['manager-token', 'worker-token'].includes(first) && rest.length === 0) || databases?.length === 2;
}
