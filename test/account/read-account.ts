import {
  DescribeSecurityGroupsCommand,
  DescribeSubnetsCommand,
  GetEbsDefaultKmsKeyIdCommand,
} from '@aws-sdk/client-ec2';
import { DescribeKeyCommand } from '@aws-sdk/client-kms';
import { GetParameterCommand } from '@aws-sdk/client-ssm';
import { type Clients, errorName, errorText } from './clients.js';
import { isDenial } from './denial.js';
import { type Options, Refusal } from './options.js';
import { zonesWith } from './zones.js';

export interface Network {
  readonly vpc: string;
  /** One for each zone. */
  readonly subnets: readonly string[];
  /** The default VPC's default group. In given subnets, the run creates its own. */
  readonly securityGroup?: string;
}

export interface Account {
  readonly id: string;
  readonly region: string;
  readonly network: Network;
  /** The ARN of the region's default EBS key, if the customer manages it. */
  readonly volumeKey?: string;
}

type Place = Pick<Options, 'subnets' | 'instanceType'>;

/** What `cdk bootstrap` leaves in each region, and what `cdk deploy` reads first (CDK Guide, "Bootstrapping"). */
const BOOTSTRAP = '/cdk-bootstrap/hnb659fds/version';

/**
 * Where a run would go, by calls that change nothing. @throws {Refusal} when credentials, the region, the CDK's bootstrap or the
 * network are missing.
 */
export async function readAccount(
  clients: Pick<Clients, 'ssm' | 'ec2' | 'kms'>,
  place: Place,
): Promise<Account> {
  const { ssm, ec2 } = clients;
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
  const network = await (place.subnets.length > 0 ? givenNetwork(ec2, place) : defaultNetwork(ec2, region));
  const volumeKey = await customersKey(clients);
  const id = bootstrap.Parameter?.ARN?.split(':')[4] ?? 'unknown';
  return { network, id, region, ...(volumeKey !== undefined && { volumeKey }) };
}

async function defaultNetwork(ec2: Clients['ec2'], region: string): Promise<Network> {
  const defaults = [{ Name: 'default-for-az', Values: ['true'] }];
  const { Subnets = [] } = await ec2.send(new DescribeSubnetsCommand({ Filters: defaults }));
  if (Subnets.length === 0)
    throw new Refusal(`${region} has no default VPC: name the instances' subnets with --subnets`);
  const vpc = Subnets[0]?.VpcId ?? '';
  const groups = [
    { Name: 'vpc-id', Values: [vpc] },
    { Name: 'group-name', Values: ['default'] },
  ];
  const { SecurityGroups = [] } = await ec2.send(new DescribeSecurityGroupsCommand({ Filters: groups }));
  return {
    vpc,
    subnets: Subnets.flatMap(({ SubnetId }) => SubnetId ?? []),
    securityGroup: SecurityGroups[0]?.GroupId ?? '',
  };
}

/** Takes the first subnet of each zone that offers the instance type, because a load balancer accepts only one in a zone. */
async function givenNetwork(ec2: Clients['ec2'], { subnets, instanceType }: Place): Promise<Network> {
  const { Subnets = [] } = await ec2
    .send(new DescribeSubnetsCommand({ SubnetIds: [...subnets] }))
    .catch((error: unknown) => {
      throw new Refusal(`--subnets cannot be read: ${errorText(error)}`);
    });
  const [vpc = '', ...others] = new Set(Subnets.map(({ VpcId = '' }) => VpcId));
  if (others.length > 0)
    throw new Refusal(`--subnets are in ${[vpc, ...others].join(' and ')}: name subnets of one VPC`);
  const usable = (await zonesWith(ec2, [instanceType])).flatMap(
    (zone) => Subnets.find(({ AvailabilityZone }) => AvailabilityZone === zone)?.SubnetId ?? [],
  );
  if (usable.length === 0)
    throw new Refusal(`no zone of --subnets offers ${instanceType}: name other subnets, or --instance-type`);
  return { vpc, subnets: usable };
}

/** The pet's volume is encrypted, so the key matters even if the account does not encrypt by default. */
async function customersKey({ ec2, kms }: Pick<Clients, 'ec2' | 'kms'>): Promise<string | undefined> {
  const unlessDenied = (error: unknown): undefined => {
    if (!isDenial(errorText(error))) throw error;
  };
  const KeyId = (await ec2.send(new GetEbsDefaultKmsKeyIdCommand({})).catch(unlessDenied))?.KmsKeyId;
  if (KeyId === undefined || KeyId.endsWith('alias/aws/ebs')) return undefined;
  // The policy of another account's key may not let the caller describe it.
  const key = (await kms.send(new DescribeKeyCommand({ KeyId })).catch(unlessDenied))?.KeyMetadata;
  if (key === undefined) return KeyId.includes(':key/') ? KeyId : undefined;
  return key.KeyManager === 'AWS' ? undefined : key.Arn;
}
