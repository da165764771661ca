import { Duration, Token } from 'aws-cdk-lib';
import { Alarm, ComparisonOperator, Metric, Stats, TreatMissingData } from 'aws-cdk-lib/aws-cloudwatch';
import { SnsAction } from 'aws-cdk-lib/aws-cloudwatch-actions';
import { CfnLifecyclePolicy } from 'aws-cdk-lib/aws-dlm';
import { Rule, RuleTargetInput } from 'aws-cdk-lib/aws-events';
import { SnsTopic } from 'aws-cdk-lib/aws-events-targets';
import { ManagedPolicy, Role, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import { Construct } from 'constructs';
import { runbookSentence } from '../../core/deployment.js';
import type { ControlPlane } from '../control-plane.js';
import { acknowledgeNagFindings } from '../iam/acknowledge.js';

/**
 * The tag by which a Data Lifecycle Manager policy selects a group. A policy selects by a single tag, and none of Holdfast's own
 * names both the stack and the group.
 */
export const DLM_POLICY_TAG = 'Snapshots';

const INTERVAL_HOURS = 6;
const DLM_POLICY = 'service-role/AWSDataLifecycleManagerServiceRole';

interface SnapshotsProps {
  readonly controlPlane: ControlPlane;
  readonly groupId: string;
  readonly retention: Duration;
}

/** A Data Lifecycle Manager policy for a group's volumes, which reports its failures to the control plane's topic. */
export class Snapshots extends Construct {
  /** The tags by which the policy selects instances. */
  readonly tags: Readonly<Record<string, string>>;

  constructor(scope: Construct, id: string, { controlPlane, groupId, retention }: SnapshotsProps) {
    super(scope, id);
    const value = `${controlPlane.stackTag}/${groupId}`;
    this.tags = { [DLM_POLICY_TAG]: value };
    const role = new Role(this, 'Role', {
      assumedBy: new ServicePrincipal('dlm.amazonaws.com'),
      managedPolicies: [ManagedPolicy.fromAwsManagedPolicyName(DLM_POLICY)],
    });
    acknowledgeNagFindings(role, {
      [`AwsSolutions-IAM4[Policy::arn:<AWS::Partition>:iam::aws:policy/${DLM_POLICY}]`]:
        'AWS maintains this policy for Data Lifecycle Manager, and only that service can assume the role',
    });
    const policy = new CfnLifecyclePolicy(this, 'Policy', {
      // A description allows only letters, digits, spaces, "_" and "-" (API Reference, CreateLifecyclePolicy).
      description: `Volumes of ${Token.isUnresolved(groupId) ? 'a group' : groupId.replaceAll('.', '-')}`,
      state: 'ENABLED',
      executionRoleArn: role.roleArn,
      policyDetails: {
        // Root volumes and unused volumes carry the tag too. Selecting instances leaves both out, and takes a member's volumes as one set.
        resourceTypes: ['INSTANCE'],
        parameters: { excludeBootVolume: true },
        targetTags: [{ key: DLM_POLICY_TAG, value }],
        schedules: [
          {
            name: `Every ${INTERVAL_HOURS} hours`,
            // The volume's tags say which member a snapshot belongs to.
            copyTags: true,
            createRule: { interval: INTERVAL_HOURS, intervalUnit: 'HOURS' },
            retainRule: { interval: retention.toDays(), intervalUnit: 'DAYS' },
          },
        ],
      },
    });
    const alarm = new Alarm(this, 'SnapshotsFailed', {
      alarmDescription: `Holdfast ${controlPlane.stackTag}: a snapshot of group ${groupId} failed. ${runbookSentence('SnapshotsFailed')}`,
      metric: failedSnapshots(policy.ref),
      threshold: 1,
      comparisonOperator: ComparisonOperator.GREATER_THAN_OR_EQUAL_TO_THRESHOLD,
      evaluationPeriods: 1,
      treatMissingData: TreatMissingData.NOT_BREACHING,
    });
    // The alarm notifies only when it is raised. A policy in the state ERROR may attempt nothing, so an alarm that clears does not
    // mean success.
    alarm.addAlarmAction(new SnsAction(controlPlane.topic));
    // A policy in the state ERROR is reported only by this event, so a rule forwards it to the topic (EBS User Guide, "Monitor Data
    // Lifecycle Manager policies using EventBridge").
    const message = `Holdfast ${controlPlane.stackTag}: the snapshot policy of group ${groupId} is in the state ERROR. ${runbookSentence('SnapshotsFailed')}`;
    new Rule(this, 'PolicyFailed', {
      eventPattern: {
        source: ['aws.dlm'],
        detailType: ['DLM Policy State Change'],
        resources: [policy.attrArn],
        detail: { state: ['ERROR'] },
      },
      targets: [new SnsTopic(controlPlane.topic, { message: RuleTargetInput.fromText(message) })],
    });
  }
}

/**
 * The snapshots that a policy could not create, including its retries of up to an hour. The namespace, name, dimension and
 * statistic are those of the EC2 User Guide, "Monitor your policies using Amazon CloudWatch":
 * https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/monitor-dlm-cw-metrics.html
 */
const failedSnapshots = (policyId: string): Metric =>
  new Metric({
    namespace: 'AWS/EBS',
    metricName: 'SnapshotsCreateFailed',
    dimensionsMap: { DLMPolicyId: policyId },
    statistic: Stats.SUM,
    // The period outlasts the next run and its retries, so the alarm does not clear between two failures.
    period: Duration.hours(INTERVAL_HOURS + 2),
  });
