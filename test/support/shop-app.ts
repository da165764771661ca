import { fileURLToPath } from 'node:url';
import { Size, Stack } from 'aws-cdk-lib';
import { InstanceType, MachineImage, Vpc } from 'aws-cdk-lib/aws-ec2';
import { ApplicationLoadBalancer } from 'aws-cdk-lib/aws-elasticloadbalancingv2';
import { DatabaseInstance, DatabaseInstanceEngine } from 'aws-cdk-lib/aws-rds';
import { Bucket } from 'aws-cdk-lib/aws-s3';
import { Asset } from 'aws-cdk-lib/aws-s3-assets';
import { ControlPlane, InstanceGroup, type InstanceGroupProps } from '../../lib/index.js';
import { appLikeOurs, fakeBundles } from './synthesized.js';

/** A web tier with a load balancer, a database and a boot script in S3, and three pets with volumes. */
export function shopApp(webProps: Partial<InstanceGroupProps> = {}) {
  const stack = new Stack(appLikeOurs(), 'Shop');
  const vpc = new Vpc(stack, 'Vpc', { natGateways: 1 });
  const listener = new ApplicationLoadBalancer(stack, 'Balancer', { vpc }).addListener('Http', { port: 80 });
  const database = new DatabaseInstance(stack, 'Database', { vpc, engine: DatabaseInstanceEngine.POSTGRES });
  const script = new Asset(stack, 'Script', { path: fileURLToPath(import.meta.url) });
  const common = {
    controlPlane: new ControlPlane(stack, 'Holdfast', { bundles: fakeBundles() }),
    vpc,
    instanceType: new InstanceType('t3.small'),
    machineImage: MachineImage.latestAmazonLinux2023(),
  };
  const web = new InstanceGroup(stack, 'web', {
    ...common,
    size: 2,
    detailedMonitoring: true,
    properties: { Scaling: { Min: 2, Max: 10, Track: [{ CPU: 60 }] }, Repair: { Rebalance: true } },
    ...webProps,
  });
  const filePath = web.userData.addS3DownloadCommand({
    bucket: script.bucket,
    bucketKey: script.s3ObjectKey,
  });
  web.userData.addExecuteFileCommand({ filePath });
  for (const it of [script, new Bucket(stack, 'Media'), database.secret]) it?.grantRead(web);
  database.connections.allowDefaultPortFrom(web);
  listener.addTargets('Web', { port: 80, targets: [web] });
  const store = new InstanceGroup(stack, 'store', {
    ...common,
    logicalIds: ['a', 'b', 'c'],
    volumes: { data: { mount: '/data', size: Size.gibibytes(20) } },
  });
  return { stack, web, store };
}
