import { Aws } from 'aws-cdk-lib';
import { PolicyStatement, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import type { IKey } from 'aws-cdk-lib/aws-kms';
import { Topic } from 'aws-cdk-lib/aws-sns';
import { Construct } from 'constructs';
import { acknowledgeNagFindings } from '../iam/acknowledge.js';

/** Whether each publisher names the source account. EventBridge does not, so a condition on the account would refuse every event. */
const NAMES_ACCOUNT = { 'cloudwatch.amazonaws.com': true, 'events.amazonaws.com': false } as const;

type Publisher = keyof typeof NAMES_ACCOUNT;
const PUBLISHERS: readonly Publisher[] = ['cloudwatch.amazonaws.com', 'events.amazonaws.com'];

/**
 * A topic for alarms and events. It is encrypted with a customer key or not at all: CloudWatch cannot use the AWS
 * managed key for SNS, and would silently drop alarms.
 */
export class AlarmTopic extends Construct {
  readonly topic: Topic;

  constructor(scope: Construct, id: string, encryptionKey?: IKey, publishers = PUBLISHERS) {
    super(scope, id);
    this.topic = new Topic(this, 'Topic', {
      enforceSSL: true,
      ...(encryptionKey ? { masterKey: encryptionKey } : {}),
    });
    for (const service of publishers) {
      const principal = new ServicePrincipal(service);
      const conditions = NAMES_ACCOUNT[service]
        ? { StringEquals: { 'aws:SourceAccount': Aws.ACCOUNT_ID } }
        : {};
      this.topic.addToResourcePolicy(
        new PolicyStatement({
          actions: ['sns:Publish'],
          principals: [principal],
          resources: [this.topic.topicArn],
          conditions,
        }),
      );
      encryptionKey?.addToResourcePolicy(
        new PolicyStatement({
          actions: ['kms:Decrypt', 'kms:GenerateDataKey'],
          principals: [principal],
          resources: ['*'],
          conditions,
        }),
      );
    }
    if (!encryptionKey) {
      acknowledgeNagFindings(this.topic, {
        'AwsSolutions-SNS2':
          'messages hold group ids, counts and reasons, no secrets; alarms cannot publish to a topic that uses the AWS managed key',
      });
    }
  }
}
