import { CfnParameter, Reference, Stack, Tokenization } from 'aws-cdk-lib';
import type { IMachineImage, MachineImageConfig } from 'aws-cdk-lib/aws-ec2';
import type { Construct } from 'constructs';

/** The stack's parameter through which a `MachineImage` reads one of AWS's public SSM parameters. */
function publicParameter(image: string): CfnParameter | undefined {
  const { firstToken: token, length } = Tokenization.reverseString(image);
  const target = length === 1 && token && Reference.isReference(token) ? token.target : undefined;
  return target instanceof CfnParameter && String(target.default).startsWith('/aws/service/')
    ? target
    : undefined;
}

/**
 * Converts a public image parameter to an alias, which Holdfast pins. CloudFormation would resolve the parameter at each
 * deployment, and so replace the instances whenever AWS has published an image. Other images are returned unchanged.
 */
export function publicImageAlias(image: string): string {
  const parameter = publicParameter(image);
  return parameter ? `resolve:ssm:${parameter.default}` : image;
}

/** Calls `getImage`, and leaves no unused parameter in the stack if the image becomes an alias. */
export function machineImageWithAlias(scope: Construct, machineImage: IMachineImage): MachineImageConfig {
  const { node } = Stack.of(scope);
  const before = new Set(node.children);
  const image = machineImage.getImage(scope);
  const parameter = publicParameter(image.imageId);
  // The CDK caches the parameter `X.Parameter` in its sibling `X`. Without both, a later caller creates them again.
  for (const child of node.children)
    if (!before.has(child) && parameter?.node.id.startsWith(child.node.id))
      node.tryRemoveChild(child.node.id);
  return { ...image, imageId: publicImageAlias(image.imageId) };
}
