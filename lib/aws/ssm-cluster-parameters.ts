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

/** Whether a parameter belongs to the cluster. A user's parameter directly below the cluster's path does too. */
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
      // The flavor `cluster` appends its founding addresses, and a returning member writes the ID without them.
      const id = known.get('cluster')?.split(',')[0]?.slice(0, MAX_CLUSTER_ID_LENGTH);
      return { ...(id === undefined ? {} : { id }), ...(founder ? { founder: instanceId(founder) } : {}) };
    },
    releaseClaim: (path) => remove(path, ['first']),
    unfound: async (path) => {
      const speakers = [...(await under(path)).keys()].filter((name) => name.startsWith('managers/'));
      await remove(path, speakers);
      // Both are deleted in one call, because a node that finds no cluster immediately claims to found it.
      await remove(path, ['first', 'cluster']);
    },
    forget: (path, ids) => remove(`${path}/managers`, ids),
    remove: async (path, writtenBy) => remove(path, [...(await under(path, writtenBy)).keys()]),
  };
};
