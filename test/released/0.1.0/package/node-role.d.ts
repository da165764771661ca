import { RemovalPolicy } from 'aws-cdk-lib';
import type { IRepository } from 'aws-cdk-lib/aws-ecr';
import { type IManagedPolicy, Role } from 'aws-cdk-lib/aws-iam';
import type { IKey } from 'aws-cdk-lib/aws-kms';
import { Construct } from 'constructs';
import { type NodeCluster } from './cluster-statements.js';
export interface NodeRoleProps {
  /** The cluster that nodes form or join, and what they may know of it. @default none */
  readonly cluster?: NodeCluster;
  /** Names of the SSM parameters that nodes read, such as `/shop/swarm/token`. @default none */
  readonly readsParameters?: readonly string[];
  /** Names of the SSM parameters that nodes write. @default none */
  readonly writesParameters?: readonly string[];
  /** Customer key of the parameters that are read. Nodes encrypt what they write with the account's own key. @default that key */
  readonly parameterKey?: IKey;
  /** Repositories of images that nodes pull. @default none */
  readonly pullsImages?: readonly IRepository[];
  readonly permissionsBoundary?: IManagedPolicy;
  /** Running instances need it longer than the stack. @default RemovalPolicy.RETAIN */
  readonly removalPolicy?: RemovalPolicy;
}
/**
 * What an instance may do: be reached by Systems Manager, and use its own parameters. Not
 * AmazonSSMManagedInstanceCore, which reads every parameter of the account. One per cluster and kind of node.
 */
export declare class NodeRole extends Construct {
  readonly role: Role;
  readonly instanceProfileArn: string;
  constructor(scope: Construct, id: string, props?: NodeRoleProps);
}
/** Of a parameter of this account and region, by its name with or without the leading slash. */
export declare const parameterArn: (name: string) => string;
