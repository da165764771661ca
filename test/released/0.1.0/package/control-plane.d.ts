import { type Grant, type IGrantable } from 'aws-cdk-lib/aws-iam';
import type { Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import { RetentionDays } from 'aws-cdk-lib/aws-logs';
import type { Bucket } from 'aws-cdk-lib/aws-s3';
import type { ITopic } from 'aws-cdk-lib/aws-sns';
import type { StateMachine } from 'aws-cdk-lib/aws-stepfunctions';
import { Construct } from 'constructs';
import { type FunctionName, type StateMachineName } from '../../../../lib/core/deployment.js';
import type { ControlPlaneProps } from './control-plane-props.js';
import { NodeRole } from './node-role.js';
/**
 * A whole control plane: table, config bucket, functions, state machines, queues, rules, alarms and a role for nodes. Several live
 * side by side in one stack or account; each touches only instances that carry its own name.
 */
export declare class ControlPlane extends Construct {
  /** Value of the tag `holdfast.stack`. */
  readonly stackTag: string;
  readonly configBucket: Bucket;
  readonly nodeRole: NodeRole;
  readonly topic: ITopic;
  readonly functions: Readonly<Record<FunctionName, LambdaFunction>>;
  readonly machines: Readonly<Record<StateMachineName, StateMachine>>;
  /** Of functions that other constructs add to this control plane. */
  readonly bundles: string | undefined;
  readonly logRetention: RetentionDays;
  constructor(scope: Construct, id: string, props?: ControlPlaneProps);
  /** Lets a principal look: every method that changes nothing. */
  grantRead(grantee: IGrantable): Grant;
  /** Lets a principal look and change what is declared, but not destroy by name. */
  grantCommit(grantee: IGrantable): Grant;
  /** Lets a principal do everything. */
  grantDestroy(grantee: IGrantable): Grant;
}
