import { PolicyStatement } from 'aws-cdk-lib/aws-iam';
import { GROUP_TAG, SNAPSHOT_GROUP_TAG, STACK_TAG } from '../../core/member/tags.js';
import { ec2Arn } from './instance-statements.js';

/**
 * Allows snapshots of the control plane's own instances, and the deletion of only those snapshots. IAM authorizes CreateSnapshots
 * on the instance, each volume and the snapshots (Service Authorization Reference, Amazon EC2).
 */
export const snapshotStatements = (stackTag: string): PolicyStatement[] => {
  const actions = ['ec2:CreateSnapshots'];
  const resources = [ec2Arn('snapshot', '')];
  const ofOwnGroup = (key: string) => ({ StringLike: { [`${key}/${SNAPSHOT_GROUP_TAG}`]: `${stackTag}/*` } });
  return [
    new PolicyStatement({
      sid: 'SnapshotOurs',
      actions,
      resources: [ec2Arn('instance')],
      conditions: {
        StringEquals: { [`aws:ResourceTag/${STACK_TAG}`]: stackTag },
        Null: { [`aws:ResourceTag/${GROUP_TAG}`]: 'false' },
      },
    }),
    // Volumes are allowed without a tag condition, because the disks of an adopted instance have no tags.
    new PolicyStatement({ sid: 'SnapshotDisks', actions, resources: [ec2Arn('volume')] }),
    // A pet without an instance gets a snapshot of each volume.
    new PolicyStatement({
      sid: 'SnapshotOurVolumes',
      actions: ['ec2:CreateSnapshot'],
      resources: [ec2Arn('volume')],
      conditions: { StringEquals: { [`aws:ResourceTag/${STACK_TAG}`]: stackTag } },
    }),
    new PolicyStatement({
      sid: 'SnapshotTagged',
      actions: [...actions, 'ec2:CreateSnapshot'],
      resources,
      conditions: ofOwnGroup('aws:RequestTag'),
    }),
    new PolicyStatement({
      sid: 'TagSnapshots',
      actions: ['ec2:CreateTags'],
      resources,
      conditions: { StringEquals: { 'ec2:CreateAction': ['CreateSnapshot', 'CreateSnapshots'] } },
    }),
    new PolicyStatement({
      sid: 'ExpireSnapshots',
      actions: ['ec2:DeleteSnapshot'],
      resources,
      conditions: ofOwnGroup('aws:ResourceTag'),
    }),
  ];
};
