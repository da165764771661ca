import type { LaunchRefusalDetails } from '../../base/errors.js';
import type { Json } from '../../base/json.js';
import type { Cause } from '../../problem/cause.js';
import {
  imageForPool,
  instanceTypeForPool,
  jsonObjectOrEmpty,
  jsonStringOrUndefined,
  runInstancesInputOf,
} from '../../revision/candidate.js';
import type { LaunchPool, Revision } from '../../spec/group-spec.js';
import { architectureOf } from '../../spec/instance-types.js';

/** The resource that EC2 has refused for a launch into this pool, and the key of the document that names it. */
export const launchRefusalCause = (
  { subject, class: known }: LaunchRefusalDetails,
  revision: Revision,
  pool: LaunchPool,
): Cause => {
  const properties = jsonObjectOrEmpty(revision.spec.instance.properties);
  const request = runInstancesInputOf(revision);
  const inRequest = (key: string) =>
    `RunInstancesInput.${request[key] === undefined && request.LaunchTemplate !== undefined ? 'LaunchTemplate' : key}`;
  const declared = (...keys: readonly string[]) => keys.find((key) => properties[key] !== undefined);
  switch (subject) {
    case undefined:
      return { kind: known ?? 'launch-refused' };
    case 'image': {
      const image = imageForPool(revision, pool);
      const isAlias = Object.values(revision.pins.images).includes(image ?? '');
      const key = declared('ImageIds')
        ? `ImageIds.${architectureOf(revision.pins, pool.instanceType)}`
        : inRequest('ImageId');
      return cause(isAlias ? 'alias-outdated' : 'image-missing', key, image);
    }
    case 'type':
      return cause(
        'launch-refused',
        declared('InstanceTypes', 'InstanceRequirements') ?? inRequest('InstanceType'),
        instanceTypeForPool(revision, pool),
      );
    case 'subnet':
      return cause('resource-missing', declared('Subnets') ?? inRequest('SubnetId'), pool.subnet);
    case 'key-pair':
      return cause('resource-missing', inRequest('KeyName'), request.KeyName);
    case 'security-group':
      return cause('resource-missing', inRequest('SecurityGroupIds'));
    case 'profile': {
      const { Name, Arn } = jsonObjectOrEmpty(request.IamInstanceProfile);
      return cause('resource-missing', inRequest('IamInstanceProfile'), Name ?? Arn);
    }
    case 'template': {
      const { LaunchTemplateId, LaunchTemplateName } = jsonObjectOrEmpty(request.LaunchTemplate);
      return cause('resource-missing', inRequest('LaunchTemplate'), LaunchTemplateId ?? LaunchTemplateName);
    }
  }
};

const cause = (
  kind: 'alias-outdated' | 'image-missing' | 'launch-refused' | 'resource-missing',
  key: string,
  named?: Json,
): Cause => {
  const resource = jsonStringOrUndefined(named);
  return { kind, key: `Instance.Properties.${key}`, ...(resource === undefined ? {} : { resource }) };
};
