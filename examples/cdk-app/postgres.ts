// PostgreSQL with automatic failover, and an archive from which it can be restored to any second (docs/tasks/postgres.md).
import { App, CfnOutput, Duration, Size, Stack, Validations } from 'aws-cdk-lib';
import { GatewayVpcEndpointAwsService, InstanceType, MachineImage, Vpc } from 'aws-cdk-lib/aws-ec2';
import { PrivateHostedZone } from 'aws-cdk-lib/aws-route53';
import { Bucket } from 'aws-cdk-lib/aws-s3';
import { EmailSubscription } from 'aws-cdk-lib/aws-sns-subscriptions';
import { ControlPlane, Debian13Image, InstanceGroup, Software, StatefulGroup } from 'holdfast';

const stack = new Stack(new App(), 'Db', { env: { region: 'eu-west-1' } });
const vpc = new Vpc(stack, 'Vpc', { availabilityZones: ['eu-west-1a', 'eu-west-1b', 'eu-west-1c'],
  gatewayEndpoints: { S3: { service: GatewayVpcEndpointAwsService.S3 } } }); // Free. Without it, backups pay for NAT.
const hostedZone = new PrivateHostedZone(stack, 'Zone', { vpc, zoneName: 'db.internal' });
const controlPlane = new ControlPlane(stack, 'Holdfast');
controlPlane.topic.addSubscription(new EmailSubscription('you@example.com'));
const common = { vpc, controlPlane, machineImage: new Debian13Image(), properties: { Refresh: '30d' } };
const backupBucket = new Bucket(stack, 'Backups', { versioned: true, enforceSSL: true, lifecycleRules: [{
  noncurrentVersionExpiration: Duration.days(30), expiredObjectDeleteMarker: true, abortIncompleteMultipartUploadAfter: Duration.days(1) }] });

const etcd = new StatefulGroup(stack, 'etcd', {
  ...common, instanceType: new InstanceType('t3.small'), software: Software.etcd(),
  members: { a: '10.0.96.10', b: '10.0.128.10', c: '10.0.160.10' },
  volumes: { data: { size: Size.gibibytes(8) } },
});

const postgres = new StatefulGroup(stack, 'postgres', {
  ...common, instanceType: new InstanceType('m7i.large'), hostedZone, backupBucket,
  software: Software.postgres({ version: 17, etcd, database: 'shop' }),
  members: { a: '10.0.96.20', b: '10.0.128.20', c: '10.0.160.20' },
  volumes: { data: { size: Size.gibibytes(200), maxSize: Size.gibibytes(2000) } },
});
new CfnOutput(stack, 'Database', { value: `${postgres.connectionString}` });

// A client. It connects once at boot; the result is in /var/log/cloud-init-output.log.
const client = new InstanceGroup(stack, 'client', {
  ...common, size: 1, instanceType: new InstanceType('t3.micro'), machineImage: MachineImage.latestAmazonLinux2023(),
});
client.userData.addCommands(
  'dnf install -y postgresql17',
  'get() { until aws ssm get-parameter --name "$1" --with-decryption --query Parameter.Value --output text; do sleep 5; done; }',
  `get ${postgres.parameterNames?.caCertificate} >/etc/postgres-ca.crt`,
  `export PGSSLROOTCERT=/etc/postgres-ca.crt PGPASSWORD="$(get ${postgres.parameterNames?.password})"`,
  `psql '${postgres.connectionString}' -c 'select version()'`,
);
postgres.allowClient(client);
client.node.addDependency(postgres);

// For cdk-nag.
Validations.of(vpc).acknowledge({ id: 'AwsSolutions-VPC7', reason: 'flow logs cost money; send them where your company keeps logs' });
Validations.of(backupBucket).acknowledge({ id: 'AwsSolutions-S1', reason: 'access logs need a second bucket, which your company may have' });
