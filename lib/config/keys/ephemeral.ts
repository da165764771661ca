import { isJsonObject, type JsonObject } from '../../core/base/json.js';
import type { Allocation } from '../../core/spec/group-spec.js';
import type { DocumentMistake } from '../../core/text/schema-issues.js';
import { nonZeroDurationSchema } from '../values.js';
import type { KeyRules } from './key-rules.js';

export const scaleInTimeoutSchema = nonZeroDurationSchema.meta({
  description:
    'Time for jobs to finish, with Ephemeral: the group scales in by not replacing finished runners, and terminates the remaining surplus after this time. Set it above your longest job',
  absent: 'none: surplus runners are terminated at once',
  examples: ['2h'],
});

/** The rules for `Ephemeral` and `ScaleInTimeout`. */
const ephemeralMistakes = (
  { Ephemeral, Instance, ScaleInTimeout }: JsonObject,
  allocation: Allocation | undefined,
  hasQuorum: boolean,
): readonly DocumentMistake[] => {
  if (Ephemeral !== true)
    return ScaleInTimeout === undefined
      ? []
      : [
          {
            path: ['ScaleInTimeout'],
            message: 'needs "Ephemeral": true: other instances do not finish by themselves',
          },
        ];
  const path = ['Ephemeral'];
  const below = isJsonObject(Instance) && isJsonObject(Instance.Properties) ? Instance.Properties : {};
  const input = isJsonObject(below.RunInstancesInput) ? below.RunInstancesInput : {};
  const { InstanceInitiatedShutdownBehavior: behavior = 'terminate' } = input;
  return [
    ...(allocation?.kind === 'logicalIds'
      ? [{ path, message: 'must be false for a group with LogicalIDs: what has an identity is kept' }]
      : []),
    ...(hasQuorum
      ? [{ path, message: 'must be false with this flavor: a member that ends by itself costs its quorum' }]
      : []),
    ...(behavior === 'stop'
      ? [
          {
            path: ['Instance', 'Properties', 'RunInstancesInput', 'InstanceInitiatedShutdownBehavior'],
            message: 'must be "terminate" in an ephemeral group, or left out',
          },
        ]
      : []),
  ];
};

export const ephemeralRules: KeyRules = {
  mistakes: (properties, { allocation, hasQuorum }) => ephemeralMistakes(properties, allocation, hasQuorum),
};
