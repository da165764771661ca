import { Aws, Duration, RemovalPolicy, Stack } from 'aws-cdk-lib';
import { Policy, PolicyDocument, PolicyStatement, Role, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import { Code, Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import { LogGroup } from 'aws-cdk-lib/aws-logs';
import { Construct } from 'constructs';
import { COMMIT_ALIAS_VARIABLE, GROUP_API_FUNCTION_VARIABLE } from '../../core/deployment.js';
import { lambdaBundlePath } from '../bundles.js';
import type { ControlPlane } from '../control-plane.js';
import { type Team, teamName } from '../teams.js';
import { FUNCTION_DEFAULTS } from './holdfast-function.js';

/** Lambda's maximum timeout. */
const TIMEOUT = Duration.minutes(15);

/**
 * The custom resource handler for all groups that one stack declares for one control plane and team. It may commit, and
 * may destroy if a group's removal policy needs that. It may also invoke itself, because a rollout can outlast an
 * invocation. It runs outside the VPC for the same reason as `AlarmRemoval`.
 */
export class GroupResource extends Construct {
  readonly serviceToken: string;
  readonly role: Role;
  readonly #controlPlane: ControlPlane;
  #destroys = false;

  /** The stack's single instance, created on first use. */
  static in(stack: Stack, controlPlane: ControlPlane, team?: Team): GroupResource {
    // A child of the control plane inherits its permissions boundary.
    const scope = Stack.of(controlPlane) === stack ? controlPlane : stack;
    const of = team === undefined ? '' : `-${teamName(team)}`;
    const id = `GroupResource${scope === controlPlane ? '' : controlPlane.node.addr}${of}`;
    const made = scope.node.tryFindChild(id);
    return made instanceof GroupResource ? made : new GroupResource(scope, id, controlPlane, team);
  }

  private constructor(scope: Construct, id: string, controlPlane: ControlPlane, team: Team | undefined) {
    super(scope, id);
    const { stackTag, bundles, logRetention } = controlPlane;
    const description = `Holdfast ${stackTag}: commits and destroys groups that templates declare`;
    const logGroup = new LogGroup(this, 'Log', {
      retention: logRetention,
      removalPolicy: RemovalPolicy.DESTROY,
    });
    this.#controlPlane = controlPlane;
    this.role = new Role(this, 'Role', {
      assumedBy: new ServicePrincipal('lambda.amazonaws.com'),
      description,
      inlinePolicies: {
        Own: new PolicyDocument({
          minimize: false,
          statements: [
            new PolicyStatement({
              sid: 'Log',
              actions: ['logs:CreateLogStream', 'logs:PutLogEvents'],
              resources: [logGroup.logGroupArn],
            }),
            // The stack's status distinguishes an update from its rollback.
            new PolicyStatement({
              sid: 'OwnStack',
              actions: ['cloudformation:DescribeStacks'],
              resources: [Aws.STACK_ID],
            }),
          ],
        }),
      },
    });
    const alias = controlPlane.grantTemplates(this.role, team);
    const handler = new LambdaFunction(this, 'Function', {
      ...FUNCTION_DEFAULTS,
      description,
      code: Code.fromAsset(lambdaBundlePath('group-resource', bundles)),
      role: this.role,
      logGroup,
      timeout: TIMEOUT,
      memorySize: 256,
      environment: {
        [GROUP_API_FUNCTION_VARIABLE]: controlPlane.functions['group-api'].functionName,
        ...(alias === undefined ? {} : { [COMMIT_ALIAS_VARIABLE]: alias }),
      },
    });
    // A separate policy avoids a cycle, because the function depends on its role's policies.
    new Policy(this, 'GoOn', {
      roles: [this.role],
      statements: [
        new PolicyStatement({
          sid: 'GoOn',
          actions: ['lambda:InvokeFunction'],
          resources: [handler.functionArn],
        }),
      ],
    });
    this.serviceToken = handler.functionArn;
  }

  allowDestroy(): void {
    if (this.#destroys) return;
    this.#destroys = true;
    this.#controlPlane.grantDestroy(this.role);
  }
}
