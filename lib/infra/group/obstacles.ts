import { Annotations, CfnDynamicReference, CfnParameter, Reference, Stack, Tokenization } from 'aws-cdk-lib';
import type { Construct } from 'constructs';
import { type BootObstacle, bootObstacles } from '../../config/ec2/boot-obstacles.js';
import { flavorRegistry } from '../../flavors/index.js';
import type { NodeRole } from '../node-role.js';

const WARNING_IDS = { role: 'holdfast:defaultRole', image: 'holdfast:defaultImage' } as const;

/** Finds a role or an image that keeps a group's instances from working. The properties need not be valid. */
export function findBootObstacles(
  scope: Construct,
  properties: unknown,
  defaultRole: NodeRole,
): readonly BootObstacle[] {
  const { Instance, Flavor } = Object(properties);
  const input = Instance?.Properties?.RunInstancesInput;
  if (typeof input !== 'object' || input === null || Tokenization.isResolvable(input)) return [];
  const { Arn, Name } = input.IamInstanceProfile ?? {};
  const isDefault = Arn === defaultRole.instanceProfileArn || Name === defaultRole.instanceProfileName;
  const RunInstancesInput = {
    ...input,
    ImageId: aliasOf(scope, input.ImageId),
    ...(isDefault && { IamInstanceProfile: undefined }),
  };
  const known = {
    Flavor,
    Instance: { ...Instance, Properties: { ...Instance.Properties, RunInstancesInput } },
  };
  return bootObstacles(known, flavorRegistry());
}

/** Adds a warning for each obstacle. */
export function warnOfBootObstacles(scope: Construct, id: string, obstacles: readonly BootObstacle[]): void {
  for (const { kind, message } of obstacles)
    Annotations.of(scope).addWarningV2(
      WARNING_IDS[kind],
      `the nodes of group "${id}" cannot start: ${message}`,
    );
}

/**
 * Returns the `resolve:ssm:` alias for an image that comes from an SSM parameter. The CDK's `MachineImage` reads a public one
 * through a parameter of the stack, and a dynamic reference can name one too.
 */
function aliasOf(scope: Construct, image: unknown): unknown {
  if (typeof image !== 'string') return image;
  const [token] = Tokenization.reverseString(image).tokens;
  if (token && Reference.isReference(token) && token.target instanceof CfnParameter)
    return `resolve:ssm:${token.target.default}`;
  return String(token instanceof CfnDynamicReference ? Stack.of(scope).resolve(token) : image).replace(
    '{{',
    '',
  );
}
