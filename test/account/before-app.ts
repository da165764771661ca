/** The CDK app of the release before, as the repository keeps it: its control plane, of which nothing is kept. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { App, CfnDeletionPolicy, Stack } from 'aws-cdk-lib';
import { CfnTable } from 'aws-cdk-lib/aws-dynamodb';
import { CfnFunction } from 'aws-cdk-lib/aws-lambda';
import { Asset } from 'aws-cdk-lib/aws-s3-assets';
import { CfnInclude } from 'aws-cdk-lib/cloudformation-include';
import { releasedStack } from '../moto/support/released-stack.js';
import { LATEST_RELEASE } from '../released/releases.js';

const app = new App();
const templateFile = await releasedStack(LATEST_RELEASE, String(app.node.getContext('released')));
const plane = new Stack(app, 'Plane', { stackName: String(app.node.getContext('stackName')) });
const template = new CfnInclude(plane, 'Released', { templateFile });
const { Resources }: { readonly Resources: object } = JSON.parse(readFileSync(templateFile, 'utf8'));
for (const id of Object.keys(Resources)) {
  const resource = template.getResource(id);
  if (resource.cfnOptions.deletionPolicy === CfnDeletionPolicy.RETAIN) {
    resource.cfnOptions.deletionPolicy = CfnDeletionPolicy.DELETE;
    resource.cfnOptions.updateReplacePolicy = CfnDeletionPolicy.DELETE;
  }
  if (resource instanceof CfnTable) resource.deletionProtectionEnabled = false;
  if (resource instanceof CfnFunction) {
    // The folder of its code, as `aws cloudformation package` takes it.
    const code = new Asset(plane, `Code${id}`, { path: join(dirname(templateFile), String(resource.code)) });
    resource.code = { s3Bucket: code.s3BucketName, s3Key: code.s3ObjectKey };
  }
}
app.synth();
