import { DeleteParametersCommand, paginateGetParametersByPath, type SSMClient } from '@aws-sdk/client-ssm';
import { type InstanceId, instanceId } from '../core/base/ids.js';
import { splitIntoChunks } from '../core/base/in-flight.js';
import { isClusterParameter } from '../core/cluster/parameter-names.js';
import type { ClusterParameters } from '../ports/cluster-parameters.js';
import { translateSsmError } from './ssm-node-shell.js';

/** GetParametersByPath's page, and DeleteParameters' limit of names. */
const MAX_PARAMETERS_PER_CALL = 10;
/** A cluster's ID is cut to this length, because nodes write it and the group's item stores it. */
const MAX_CLUSTER_ID_LENGTH = 100;

/**
 * Whether a parameter, named relative to a cluster's path, belongs to that cluster: it is one of Holdfast's, or it lies directly
 * below the path.
 */
const isOwn = (name: string): boolean => !name.includes('/') || isClusterParameter(name);

/** The parameters of clusters in Parameter Store. SecureStrings are never decrypted. */
export const ssmClusterParameters = (client: SSMClient): ClusterParameters => {
  const under = async (
    path: string,
    writtenBy = Number.POSITIVE_INFINITY,
  ): Promise<ReadonlyMap<string, string>> => {
    const found = new Map<string, string>();
    const request = { Path: path, Recursive: true, WithDecryption: false };
    try {
      for await (const page of paginateGetParametersByPath(
        { client, pageSize: MAX_PARAMETERS_PER_CALL },
        request,
      ))
        for (const { Name = '', Value = '', LastModifiedDate } of page.Parameters ?? []) {
          const name = Name.slice(path.length + 1);
          if (name !== '' && isOwn(name) && (LastModifiedDate?.getTime() ?? 0) <= writtenBy)
            found.set(name, Value);
        }
    } catch (error) {
      throw translateSsmError(error);
    }
    return found;
  };
  const remove = async (path: string, names: readonly string[]): Promise<void> => {
    for (const some of splitIntoChunks(names, MAX_PARAMETERS_PER_CALL)) {
      try {
        await client.send(new DeleteParametersCommand({ Names: some.map((name) => `${path}/${name}`) }));
      } catch (error) {
        throw translateSsmError(error);
      }
    }
  };
  return {
    speakers: async (path): Promise<readonly InstanceId[]> =>
      [...(await under(`${path}/managers`)).keys()]
        .filter((name) => name.startsWith('i-'))
        .sort()
        .map(instanceId),
    claim: async (path) => {
      const known = await under(path);
      const founder = known.get('first');
      // Only the part before the first comma is the cluster's ID. The flavor `cluster` appends the founding members' addresses, but
      // a returning member writes the ID without them.
      const id = known.get('cluster')?.split(',')[0]?.slice(0, MAX_CLUSTER_ID_LENGTH);
      return { ...(id === undefined ? {} : { id }), ...(founder ? { founder: instanceId(founder) } : {}) };
    },
    releaseClaim: (path) => remove(path, ['first']),
    unfound: async (path) => {
      const speakers = [...(await under(path)).keys()].filter((name) => name.startsWith('managers/'));
      await remove(path, speakers);
      // The founder's claim (`first`) and the cluster's ID are deleted in one call, because a node that finds no ID immediately
      // tries to claim the founding.
      await remove(path, ['first', 'cluster']);
    },
    forget: (path, ids) => remove(`${path}/managers`, ids),
    remove: async (path, writtenBy) => remove(path, [...(await under(path, writtenBy)).keys()]),
  };
};
