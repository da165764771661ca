// etcd, PostgreSQL behind a load balancer for its primary, and one Jenkins. README.md says how to prepare the image.
import { readFileSync } from 'node:fs';
import { App, Duration, Fn, Size, Stack, Validations } from 'aws-cdk-lib';
import { GatewayVpcEndpointAwsService, InstanceType, MachineImage, Vpc } from 'aws-cdk-lib/aws-ec2';
import { PrivateHostedZone } from 'aws-cdk-lib/aws-route53';
import { Bucket } from 'aws-cdk-lib/aws-s3';
import { EmailSubscription } from 'aws-cdk-lib/aws-sns-subscriptions';
import { ControlPlane, Software, StatefulGroup } from 'holdfast';

const stack = new Stack(new App(), 'Prod');
const vpc = new Vpc(stack, 'Vpc', { availabilityZones: [0, 1, 2].map((it) => Fn.select(it, Fn.getAzs())),
  gatewayEndpoints: { S3: { service: GatewayVpcEndpointAwsService.S3 } } }); // Free. Without it, backups pay for NAT.
const hostedZone = new PrivateHostedZone(stack, 'Zone', { vpc, zoneName: 'prod.internal' });
const controlPlane = new ControlPlane(stack, 'Holdfast', { name: 'Prod', imageParameters: ['/images/debian-13'] });
controlPlane.topic.addSubscription(new EmailSubscription('you@example.com'));
const common = { controlPlane, vpc, hostedZone, instanceType: new InstanceType('m7i.large'),
  machineImage: MachineImage.resolveSsmParameterAtLaunch('/images/debian-13'), rootVolume: { deviceName: '/dev/xvda' } };
const backupBucket = new Bucket(stack, 'Backups', { versioned: true, enforceSSL: true, lifecycleRules: [
  { noncurrentVersionExpiration: Duration.days(30), expiredObjectDeleteMarker: true, abortIncompleteMultipartUploadAfter: Duration.days(1) }] });

// Every client of this etcd controls the database, so give it no others.
const etcd = new StatefulGroup(stack, 'etcd', {
  ...common, software: Software.etcd(),
  members: { a: '10.0.96.10', b: '10.0.128.10', c: '10.0.160.10' },
  volumes: { data: { size: Size.gibibytes(20) } }, backupBucket,
});

const postgres = new StatefulGroup(stack, 'postgres', {
  ...common, software: Software.postgres({ version: 17, etcd, database: 'shop' }),
  members: { a: '10.0.96.20', b: '10.0.128.20', c: '10.0.160.20' },
  volumes: { data: { size: Size.gibibytes(200), maxSize: Size.gibibytes(2000) } }, backupBucket, properties: { Refresh: '30d' },
});

const jenkins = new StatefulGroup(stack, 'jenkins', {
  ...common, software: Software.service({ port: 8080, healthPath: '/login' }),
  members: { main: '10.0.96.30' },
  volumes: { home: { mount: '/var/lib/jenkins', size: Size.gibibytes(100), maxSize: Size.gibibytes(500) } },
});
jenkins.userData.addCommands(readFileSync('scripts/jenkins.sh', 'utf8'));
postgres.allowClient(jenkins);

// For cdk-nag.
Validations.of(vpc).acknowledge({ id: 'AwsSolutions-VPC7', reason: 'flow logs cost money; send them where your company keeps logs' });
Validations.of(backupBucket).acknowledge({ id: 'AwsSolutions-S1', reason: 'access logs need a second bucket, which your company may have' });
