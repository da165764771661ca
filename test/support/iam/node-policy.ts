import { Stack } from 'aws-cdk-lib';
import { Bucket } from 'aws-cdk-lib/aws-s3';
import type { NodeCluster } from '../../../lib/infra/iam/cluster-statements.js';
import { NodeRole, type NodeRoleProps } from '../../../lib/infra/node-role.js';
import {
  type CloudFormationTemplate,
  type DeploymentTarget,
  TemplateValueResolver,
} from '../../../lib/local/account/template-values.js';
import { testApp } from '../test-app.js';
import { judge, readStatements, type Statement } from './policy.js';
import { questionsOf } from './questions.js';
import type { IamWorld } from './world.js';

const PLACE: DeploymentTarget = { region: 'eu-west-1', account: '000000000000' };

/** The statements of a node role, as CloudFormation would resolve them. */
export const nodeStatements = (
  props: (stack: Stack) => NodeRoleProps,
  place: DeploymentTarget = PLACE,
): readonly Statement[] => {
  const app = testApp();
  const stack = new Stack(app, 'Nodes');
  new NodeRole(stack, 'Nodes', props(stack));
  const template: CloudFormationTemplate = app.synth().getStackByName('Nodes').template;
  const role = Object.values(template.Resources).find(({ Type }) => Type === 'AWS::IAM::Role');
  const [inline] = [role?.Properties?.Policies].flat();
  return readStatements(new TemplateValueResolver(template, place).resolve(Object(inline).PolicyDocument));
};

/** Where the clusters of tests keep their backups. */
export const BACKUPS = 'shop-backups';

/** Whether the synthesized role of a cluster's nodes allows a call of theirs, to Systems Manager unless told otherwise. */
export const nodePolicy = (
  cluster: NodeCluster,
  place: DeploymentTarget = PLACE,
  more: NodeRoleProps = {},
  world: Pick<IamWorld, 'secureStrings'> = {},
): ((operation: string, input: object, service?: string) => boolean) => {
  const statements = nodeStatements(
    (stack) => ({ ...more, cluster, backupBucket: Bucket.fromBucketName(stack, 'Backups', BACKUPS) }),
    place,
  );
  return callsAllowedBy(statements, world, place);
};

/** Whether these statements allow a call, to Systems Manager unless told otherwise. */
export const callsAllowedBy =
  (
    statements: readonly Statement[],
    world: Pick<IamWorld, 'secureStrings'>,
    place: DeploymentTarget = PLACE,
  ) =>
  (operation: string, input: object, service = 'SSM'): boolean =>
    questionsOf(place, { service, operation, input }, { tagsOf: () => undefined, ...world }).every(
      (question) => judge(statements, question).decision === 'allowed',
    );
