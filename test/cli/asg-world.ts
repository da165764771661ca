import { asgAccount } from '../../bin/commands/asg-account.js';
import { parseGroupFile } from '../../lib/cli/parse-group-file.js';
import { cloudEndpoint } from '../../lib/local/cloud-endpoint.js';
import { createRuleBasedFaultInjector } from '../../lib/local/faults/faults.js';
import { seededRandom } from '../../lib/local/seeded-random.js';
import { aCloud } from '../local/a-cloud.js';
import type { Given } from './world.js';

/** A local cloud that the commands reach over its endpoint, as those of `holdfast up` do. */
export const anAsgWorld = async () => {
  const cloud = await aCloud({ withoutTable: true });
  const endpoint = cloudEndpoint(cloud, createRuleBasedFaultInjector(cloud.clock, seededRandom(1)), 'config');
  const given: Given = {
    connect: async () => ({ name: 'local cloud', send: (request) => endpoint(request) }),
    openAsgAccount: asgAccount,
    parseGroups: parseGroupFile,
  };
  return { cloud, given };
};

/** Opens the local account for a caller who may not use these operations. */
export const denying =
  (...operations: readonly string[]): typeof asgAccount =>
  (where) =>
    asgAccount(
      where.kind !== 'local'
        ? where
        : {
            ...where,
            call: async (params) => {
              if (!operations.includes(params.Operation)) return where.call(params);
              throw Object.assign(new Error('not authorized'), { name: 'AccessDenied', $fault: 'client' });
            },
          },
    );
