import {
  type App,
  Aws,
  CfnCondition,
  CfnOutput,
  CfnParameter,
  DefaultStackSynthesizer,
  Fn,
  Stack,
} from 'aws-cdk-lib';
import {
  CfnManagedPolicy,
  type IRole,
  ManagedPolicy,
  PolicyDocument,
  PolicyStatement,
} from 'aws-cdk-lib/aws-iam';
import { DEFAULT_MEMORY_MEGABYTES, type FunctionName } from '../../lib/core/deployment.js';
import { ControlPlane } from '../../lib/infra/control-plane.js';
import type { ControlPlaneProps } from '../../lib/infra/control-plane-props.js';
import { ANY_STACK_NAME_CONTEXT_KEY } from '../../lib/infra/deployed-value.js';
import { GroupResource } from '../../lib/infra/functions/group-resource.js';
import { MAX_LAMBDA_MEGABYTES } from '../../lib/infra/functions/holdfast-function.js';
import { passRoleStatement } from '../../lib/infra/functions/reconcile.js';
import { acknowledgeNagFindings } from '../../lib/infra/iam/acknowledge.js';
import { volumeKeyStatements } from '../../lib/infra/iam/instance-statements.js';
import { allowInvokingHookFunctions, queueLengthStatements } from '../../lib/infra/iam/statements.js';

/** A parameter that lists resources, and the permissions that it grants on them. */
interface ListParameter {
  readonly description: string;
  /** Each value must match it (CloudFormation User Guide, "Parameters", `AllowedPattern`). */
  readonly pattern: string;
  readonly functions: readonly FunctionName[];
  readonly statements: (values: string[]) => PolicyStatement[];
}

const COMMITTING: readonly FunctionName[] = ['reconcile', 'group-api', 'config-uploaded'];

/** The delimiter of `Fn::Join` must be a literal, so it cannot name the region or the account. The ID alone selects the interface. */
const INTERFACE_ARN = 'arn:*:ec2:*:*:network-interface/';

/** Each grants what its property of `ControlPlane` grants; a test compares the two. */
const LIST_PARAMETERS: Readonly<Record<string, ListParameter>> = {
  NodeRoleArns: {
    description: 'ARNs of the IAM roles that groups may give to their instances',
    pattern: 'arn:[^:]+:iam::[0-9]+:role/.+',
    functions: ['reconcile'],
    statements: (arns) => [passRoleStatement(arns.map((roleArn) => ({ roleArn })))],
  },
  VolumeKeyArns: {
    description: 'ARNs of the KMS keys (not aliases) that encrypt volumes and images',
    pattern: 'arn:[^:]+:kms:[^:]+:[0-9]+:key/.+',
    functions: ['reconcile'],
    statements: volumeKeyStatements,
  },
  ScalingQueueArns: {
    description: 'ARNs of the SQS queues that groups may name in Scaling.Track',
    pattern: 'arn:[^:]+:sqs:.+',
    functions: [...COMMITTING, 'sweep'],
    statements: queueLengthStatements,
  },
  HookFunctionArns: {
    description: 'ARNs of the Lambda functions that groups may name in Hooks',
    pattern: 'arn:[^:]+:lambda:[^:]+:[0-9]+:function:.+',
    functions: [...COMMITTING, 'check-health'],
    statements: (hookFunctions) => allowInvokingHookFunctions({ hookFunctions }),
  },
  NetworkInterfaceIds: {
    description: 'IDs of the network interfaces that instances may be launched on, or * for all',
    pattern: 'eni-[0-9a-f]+|[*]',
    functions: ['reconcile'],
    statements: (ids) => [
      allow('ec2:RunInstances', Fn.split(',', `${INTERFACE_ARN}${Fn.join(`,${INTERFACE_ARN}`, ids)}`)),
    ],
  },
  ImageParameterArns: {
    description: 'ARNs of your own SSM parameters that image aliases may name',
    pattern: 'arn:[^:]+:ssm:[^:]+:[0-9]+:parameter/.+',
    functions: COMMITTING,
    statements: (arns) => [allow('ssm:GetParameters', arns)],
  },
};

const allow = (action: string, resources: string[]) => new PolicyStatement({ actions: [action], resources });

/**
 * The stack of the plain template: a control plane that takes its options as parameters, and the function behind
 * `Custom::HoldfastGroup`. A parameter's permissions are a policy that exists only while the parameter is set.
 */
export class TemplateStack extends Stack {
  constructor(scope: App, id: string, props: Pick<ControlPlaneProps, 'bundles'> = {}) {
    super(scope, id, {
      description: 'Holdfast: groups of EC2 instances as declared',
      synthesizer: new DefaultStackSynthesizer({ generateBootstrapVersionRule: false }),
    });
    this.node.setContext(ANY_STACK_NAME_CONTEXT_KEY, true);
    const plane = new ControlPlane(this, 'ControlPlane', {
      ...props,
      name: Aws.STACK_NAME,
      outputPrefix: '',
      commitMemorySize: new CfnParameter(this, 'CommitMemorySize', {
        type: 'Number',
        description:
          'Megabytes of the two functions that commit; some new accounts refuse more than the default',
        default: String(DEFAULT_MEMORY_MEGABYTES),
        minValue: DEFAULT_MEMORY_MEGABYTES,
        maxValue: MAX_LAMBDA_MEGABYTES,
      }).valueAsNumber,
      permissionsBoundary: ManagedPolicy.fromManagedPolicyArn(this, 'Boundary', this.#boundaryArn()),
    });
    for (const [name, list] of Object.entries(LIST_PARAMETERS)) this.#addList(plane, name, list);
    this.#addGroupResource(plane);
    new CfnOutput(this, 'GroupApiHooksAlias', {
      value: plane.hooksAlias,
      description: 'Holdfast: the group API, to complete hooks',
    });
  }

  #boundaryArn(): string {
    const { valueAsString } = new CfnParameter(this, 'PermissionsBoundaryArn', {
      description: 'ARN of the managed policy to set as the permissions boundary of every role',
      default: '',
      allowedPattern: '^(arn:[^:]+:iam::[^:]+:policy/.+)?$',
      constraintDescription: 'must be the ARN of a managed policy',
    });
    acknowledgeNagFindings(this, {
      'CloudFormation-Validate::W1030': 'a condition omits the boundary while it is empty',
    });
    const { logicalId } = this.#isSet('PermissionsBoundaryArn', valueAsString);
    return Fn.conditionIf(logicalId, valueAsString, Aws.NO_VALUE).toString();
  }

  #addList(plane: ControlPlane, name: string, list: ListParameter): void {
    const { valueAsList } = new CfnParameter(this, name, {
      type: 'CommaDelimitedList',
      description: list.description,
      default: '',
      allowedPattern: `^(${list.pattern})?$`,
      constraintDescription: `must be ${list.description}`,
    });
    const roles = list.functions.flatMap((it) => plane.functions[it].role ?? []);
    this.#grantIf(this.#isSet(name, Fn.join('', valueAsList)), name, roles, list.statements(valueAsList));
  }

  #addGroupResource(plane: ControlPlane): void {
    const { role, serviceToken } = GroupResource.in(this, plane);
    // The function reads a group's stack to tell a rollback from an update.
    const stacks = this.formatArn({ service: 'cloudformation', resource: `stack/${Aws.STACK_NAME}-group-*` });
    role.addToPolicy(allow('cloudformation:DescribeStacks', [stacks]));
    const { valueAsString } = new CfnParameter(this, 'AllowDestroy', {
      description: 'Whether deleting a Custom::HoldfastGroup may destroy its group',
      default: 'false',
      allowedValues: ['false', 'true'],
    });
    const allowed = new CfnCondition(this, 'AllowsDestroy', {
      expression: Fn.conditionEquals(valueAsString, 'true'),
    });
    const alias = `${plane.functions['group-api'].functionArn}:destroy`;
    this.#grantIf(allowed, 'AllowDestroy', [role], [allow('lambda:InvokeFunction', [alias])]);
    new CfnOutput(this, 'GroupServiceToken', {
      value: serviceToken,
      description: 'Holdfast: the ServiceToken of Custom::HoldfastGroup',
    });
  }

  #isSet(name: string, value: string): CfnCondition {
    return new CfnCondition(this, `Has${name}`, {
      expression: Fn.conditionNot(Fn.conditionEquals(value, '')),
    });
  }

  /** A managed policy, because the inline policies of a role share one size limit. */
  #grantIf(
    condition: CfnCondition,
    name: string,
    roles: readonly IRole[],
    statements: PolicyStatement[],
  ): void {
    const policy = new CfnManagedPolicy(this, `${name}Policy`, {
      roles: roles.map((it) => it.roleName),
      policyDocument: new PolicyDocument({ minimize: false, statements }),
    });
    policy.cfnOptions.condition = condition;
  }
}
