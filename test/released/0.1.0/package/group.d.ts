import { Duration, RemovalPolicy } from 'aws-cdk-lib';
import { Construct } from 'constructs';
import type { GroupProperties } from '../../../../lib/config/group-properties.js';
import type { ControlPlane } from './control-plane.js';
export interface GroupProps {
  readonly controlPlane: ControlPlane;
  /**
   * The group's id; 1 to 128 of letters, digits, `.`, `_` and `-`, starting with a letter or digit. Another id is
   * another group: it is committed first, then the old one is deleted as `removalPolicy` says. @default the construct's id
   */
  readonly groupId?: string;
  /**
   * `Allocation`, `Instance`, `Flavor`, … as in a config document, all mistakes of which fail the synth. May hold what
   * only the deployment knows, such as the id of a subnet.
   */
  readonly properties: GroupProperties;
  /**
   * Whether a deployment waits until the group is as declared, and fails when its rollout fails. Waiting costs an
   * invocation of a Lambda that lasts as long. @default false, the commit is enough
   */
  readonly wait?: boolean;
  /**
   * How long to wait, for a deletion that destroys, too. CloudFormation itself waits for an hour, so no more than
   * 55 minutes. @default 55 minutes
   */
  readonly waitTimeout?: Duration;
  /**
   * What becomes of the group when it leaves the template. `DESTROY`: its instances are drained and ended, and that is
   * waited for. `RETAIN`: it stays watched. @default it is freed: its instances stay and nobody watches them
   */
  readonly removalPolicy?: RemovalPolicy.DESTROY | RemovalPolicy.RETAIN;
}
/**
 * A group declared in a CDK app. Creation and update commit it; when a deployment fails, CloudFormation commits what
 * was declared before. A group of that id that is there already is taken over, and stays when taking it over fails.
 * Shrinking it by more than its budget needs `"Allow": ["shrink"]`, as in an upload.
 */
export declare class Group extends Construct {
  readonly groupId: string;
  constructor(scope: Construct, id: string, props: GroupProps);
}
