/**
 * A CDK app of a control plane with a role for etcd's members; with `-c swarm=yes` there is a swarm as well, and with `-c key=yes` secrets are
 * under the user's own key.
 */
import { App, CfnOutput, Stack } from 'aws-cdk-lib';
import { Key } from 'aws-cdk-lib/aws-kms';
import { buildLambdas } from '../../../bin/build/build.js';
import { SwarmCluster } from '../../../lib/infra/cluster/swarm-cluster.js';
import { ControlPlane } from '../../../lib/infra/control-plane.js';
import { NodeRole } from '../../../lib/infra/node-role.js';

await buildLambdas();
// Its function is the CDK's own, and asks AWS at AWS's address.
const app = new App({ postCliContext: { '@aws-cdk/aws-ec2:restrictDefaultSecurityGroup': false } });
// As the CDK finds them in the account.
const { CDK_DEFAULT_ACCOUNT: account = '', CDK_DEFAULT_REGION: region = '' } = process.env;
const stack = new Stack(app, 'Shop', { env: { account, region } });
const members = new NodeRole(stack, 'Members', {
  cluster: { controlPlane: { stackTag: 'Shop' }, name: 'kv', role: 'member' },
});
const key = app.node.tryGetContext('key')
  ? new Key(stack, 'Secrets', { enableKeyRotation: true })
  : undefined;
const controlPlane = new ControlPlane(stack, 'ControlPlane', {
  name: 'Shop',
  outputPrefix: '',
  nodeRoles: [members.role],
  ...(key ? { secretsEncryptionKey: key } : {}),
});
if (app.node.tryGetContext('swarm')) new SwarmCluster(stack, 'swarm', { controlPlane, publish: [80] });
new CfnOutput(stack, 'MembersProfile', { value: members.instanceProfileArn });
app.synth();
