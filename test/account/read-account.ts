import { DescribeSecurityGroupsCommand, DescribeSubnetsCommand } from '@aws-sdk/client-ec2';
import { GetParameterCommand } from '@aws-sdk/client-ssm';
import { type Clients, errorName, errorText } from './clients.js';
import { Refusal } from './options.js';

/** The default one of a region. */
export interface Network {
  readonly vpc: string;
  readonly subnets: readonly string[];
  readonly securityGroup: string;
}

export interface Account {
  readonly id: string;
  readonly region: string;
  readonly network: Network;
}

/** What `cdk bootstrap` leaves in each region, and what `cdk deploy` reads first (CDK Guide, "Bootstrapping"). */
const BOOTSTRAP = '/cdk-bootstrap/hnb659fds/version';

/**
 * Where a run would go, by calls that change nothing. @throws {Refusal} when credentials, the region, the CDK's bootstrap or the
 * default network are missing.
 */
export async function readAccount({ ssm, ec2 }: Pick<Clients, 'ssm' | 'ec2'>): Promise<Account> {
  const region = await ssm.config.region().catch(() => {
    throw new Refusal('no region: give --region, or set AWS_REGION');
  });
  await ssm.config.credentials().catch((error: unknown) => {
    throw new Refusal(
      `no AWS credentials: set AWS_PROFILE, or give --profile, or log in (${errorText(error)})`,
    );
  });
  const bootstrap = await ssm.send(new GetParameterCommand({ Name: BOOTSTRAP })).catch((error: unknown) => {
    if (errorName(error) === 'ParameterNotFound')
      throw new Refusal(`${region} has no CDK bootstrap in this account: run npx cdk bootstrap once`);
    throw new Refusal(`AWS refused the first question, for ${BOOTSTRAP} in ${region}: ${errorText(error)}`);
  });
  const defaults = [{ Name: 'default-for-az', Values: ['true'] }];
  const { Subnets = [] } = await ec2.send(new DescribeSubnetsCommand({ Filters: defaults }));
  if (Subnets.length === 0)
    throw new Refusal(`${region} has no default VPC, which the instances would be launched into: make one
with aws ec2 create-default-vpc, or choose another region`);
  const vpc = Subnets[0]?.VpcId ?? '';
  const groups = [
    { Name: 'vpc-id', Values: [vpc] },
    { Name: 'group-name', Values: ['default'] },
  ];
  const { SecurityGroups = [] } = await ec2.send(new DescribeSecurityGroupsCommand({ Filters: groups }));
  const network = {
    vpc,
    subnets: Subnets.flatMap(({ SubnetId }) => SubnetId ?? []),
    securityGroup: SecurityGroups[0]?.GroupId ?? '',
  };
  return { network, id: bootstrap.Parameter?.ARN?.split(':')[4] ?? 'unknown', region };
}
