import type { Duration, RemovalPolicy } from 'aws-cdk-lib';
import type { IVpc, SubnetSelection } from 'aws-cdk-lib/aws-ec2';
import type { IManagedPolicy, IRole } from 'aws-cdk-lib/aws-iam';
import type { IKey } from 'aws-cdk-lib/aws-kms';
import type { IFunction } from 'aws-cdk-lib/aws-lambda';
import type { RetentionDays } from 'aws-cdk-lib/aws-logs';
import type { ITopic } from 'aws-cdk-lib/aws-sns';
import { type AuditOptions, checkAuditProps } from './audit-bucket.js';
import { checkSignersProps, type Signers } from './signers.js';
import { unknownPropsCheck } from './unknown-props.js';

/** Calls per second, by EC2 action. */
export type Ec2CallRates = Readonly<
  Partial<
    Record<
      'RunInstances' | 'TerminateInstances' | 'DescribeInstances' | 'DescribeInstanceStatus' | 'CreateTags',
      number
    >
  >
>;

/** The options of a `ControlPlane`. */
export interface ControlPlaneProps {
  /**
   * The value of the instances' tag `holdfast.stack`: letters, digits, `.`, `_`, `/` and `-`. Never change it after
   * deployment, or the control plane no longer recognises its instances.
   * @default the stack's name and the construct's path, such as `Shop/Blue`
   */
  readonly name?: string;
  /**
   * The VPC in which the functions run.
   *
   * It needs a NAT gateway, or the endpoints that `docs/reference/options.md` lists.
   * @default none
   */
  readonly vpc?: IVpc;
  /**
   * The functions' subnets in `vpc`.
   * @default the private subnets with egress
   */
  readonly vpcSubnets?: SubnetSelection;
  /**
   * The permissions boundary of every role that the construct creates.
   * @default none
   */
  readonly permissionsBoundary?: IManagedPolicy;
  /**
   * The roles that instances may use, in addition to the control plane's own node role.
   * @default none
   */
  readonly nodeRoles?: readonly IRole[];
  /**
   * The KMS keys that encrypt the instances' volumes, whether a document or an AMI names them.
   * @default none
   */
  readonly volumeKeys?: readonly IKey[];
  /**
   * The network interfaces that groups may name in `NetworkInterfaceIds`: their IDs, or `*` for all in the account.
   * @default none
   */
  readonly networkInterfaces?: readonly string[];
  /**
   * The KMS key of the table, buckets and topics.
   *
   * The policy of an imported key must let `cloudwatch.amazonaws.com` and
   * `events.amazonaws.com` decrypt and generate data keys, or no alarm is delivered.
   * @default AWS's keys for the table and buckets, and none for topics
   */
  readonly encryptionKey?: IKey;
  /**
   * The KMS key of the secrets that a cluster's nodes share in Parameter Store, such as join tokens and passwords.
   *
   * Its policy must admit the account. It is retained, because clusters outlive the stack. An existing secret keeps its
   * key until it is written again.
   * @default a new key
   */
  readonly secretsEncryptionKey?: IKey;
  /**
   * The names of your SSM parameters that AMI aliases (`resolve:ssm:…`) may use.
   * @default only AWS's public parameters
   */
  readonly imageParameters?: readonly string[];
  /**
   * Requires config documents to be signed; see `docs/tasks/signing.md`.
   * @default no signatures are required
   */
  readonly signers?: Signers;
  /**
   * The most instances that commits may declare, in all groups together (`instances`) and in one group (`perGroup`).
   * @default no limit
   */
  readonly limits?: { readonly instances?: number; readonly perGroup?: number };
  /**
   * The ARNs of the SQS queues that groups may name in `Scaling.Track`.
   *
   * Holdfast can count their messages, but cannot read them.
   * @default none
   */
  readonly scalingQueues?: readonly string[];
  /**
   * The ARNs of the Lambda functions that groups may name in `Hooks`.
   *
   * Use `grantHooks` to let a function complete its hooks.
   * @default none
   */
  readonly hookFunctions?: readonly string[];
  /**
   * The functions of flavor plugins, by the name that groups use, such as `acme/redis`. Pass an alias, so that you can
   * roll a version back.
   * @default none
   */
  readonly plugins?: Readonly<Record<string, IFunction>>;
  /**
   * The functions of instance plugins, by the name that groups use, such as `acme/proxmox`. Pass a version to pin the
   * code.
   *
   * The control plane creates two aliases of each, and only `reconcile` may invoke the one that launches and destroys.
   * @default none
   */
  readonly instancePlugins?: Readonly<Record<string, IFunction>>;
  /**
   * Adds a bucket that stores every command, document, plan and termination under S3 Object Lock.
   * @default false
   */
  readonly auditBucket?: boolean | AuditOptions;
  /**
   * The megabytes of the two functions that commit, up to 10,240. More makes commits of hundreds of groups faster.
   *
   * Some new accounts refuse more than the default.
   * @default 512
   */
  readonly commitMemorySize?: number;
  /**
   * How long CloudWatch keeps the logs of the functions and state machines.
   * @default one month
   */
  readonly logRetention?: RetentionDays;
  /**
   * The removal policy of the table, the config bucket and the node role.
   * @default they are retained; a failed first deployment deletes the bucket and the role
   */
  readonly removalPolicy?: RemovalPolicy;
  /**
   * The SNS topic that receives alarms and reports of diverged groups.
   * @default a new topic
   */
  readonly topic?: ITopic;
  /**
   * Adds a topic with messages for Slack or Microsoft Teams, in the format of Amazon Q Developer in chat applications.
   * @default false
   */
  readonly chatTopic?: boolean;
  /**
   * Removes the permissions to launch, tag and terminate instances.
   *
   * Events and `group describe` report what Holdfast would do.
   * @default false
   */
  readonly observeOnly?: boolean;
  /**
   * The calls per second that Holdfast may make of each EC2 action, such as `{ RunInstances: 10 }`.
   *
   * Set it if AWS has raised your limits.
   * @default `ec2Share` of AWS's default limits
   */
  readonly ec2CallsPerSecond?: Ec2CallRates;
  /**
   * The instances per second that Holdfast may launch once the burst is used up.
   *
   * Set it if AWS has raised the resource rate of RunInstances.
   * @default `ec2Share` of 2, or `ec2CallsPerSecond.RunInstances` if that is more
   */
  readonly ec2InstancesPerSecond?: number;
  /** The share of EC2's default limits on calls and on launched instances that the control plane uses; 1 is all. @default 0.5 */
  readonly ec2Share?: number;
  /**
   * The interval between the health checks of a converged group.
   * @default one minute
   */
  readonly probeInterval?: Duration;
  /**
   * Checks that EC2 would launch each group's instances: about once an hour, and before `Lifetime` or a rebalance
   * recommendation terminates one.
   * @default true
   */
  readonly launchChecks?: boolean;
  /**
   * Adds a CloudWatch dashboard. An account's first three are free, and each further one costs $3 a month.
   * @default false
   */
  readonly dashboard?: boolean;
  /**
   * The minutes for which a group may diverge from its document, or be blocked, before an alarm is raised.
   * @default 15
   */
  readonly divergenceMinutes?: number;
  /**
   * The prefix of the names of the stack's outputs.
   * @default the construct's ID
   */
  readonly outputPrefix?: string;
  /**
   * The folder with the built functions and documents.
   * @default the package's own
   */
  readonly bundles?: string;
}

/** Finds the unknown props of `ControlPlaneProps`. @internal */
export const checkControlPlaneProps = unknownPropsCheck<ControlPlaneProps>({
  name: true,
  vpc: true,
  vpcSubnets: true,
  permissionsBoundary: true,
  nodeRoles: true,
  volumeKeys: true,
  networkInterfaces: true,
  encryptionKey: true,
  secretsEncryptionKey: true,
  imageParameters: true,
  signers: checkSignersProps,
  limits: unknownPropsCheck<NonNullable<ControlPlaneProps['limits']>>({ instances: true, perGroup: true }),
  scalingQueues: true,
  hookFunctions: true,
  plugins: true,
  instancePlugins: true,
  auditBucket: checkAuditProps,
  commitMemorySize: true,
  logRetention: true,
  removalPolicy: true,
  topic: true,
  chatTopic: true,
  observeOnly: true,
  ec2CallsPerSecond: true,
  ec2InstancesPerSecond: true,
  ec2Share: true,
  probeInterval: true,
  launchChecks: true,
  dashboard: true,
  divergenceMinutes: true,
  outputPrefix: true,
  bundles: true,
});
