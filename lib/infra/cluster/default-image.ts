import { InstanceArchitecture, InstanceType } from 'aws-cdk-lib/aws-ec2';

/** The alias of Amazon Linux 2023 for the architecture of an instance type. */
export const amazonLinuxImageFor = (type: string): string => {
  const isArm = new InstanceType(type).architecture === InstanceArchitecture.ARM_64;
  const image = `al2023-ami-kernel-default-${isArm ? 'arm64' : 'x86_64'}`;
  return `resolve:ssm:/aws/service/ami-amazon-linux-latest/${image}`;
};
