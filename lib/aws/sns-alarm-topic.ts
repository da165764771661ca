import { GetTopicAttributesCommand, SNSClient } from '@aws-sdk/client-sns';
import { DEFAULT_CLIENT_TIMEOUTS } from '../core/base/patience.js';
import type { AlarmTopicReader } from '../ports/function-alarms.js';
import { awsClientConfig, type EnvironmentVariables } from './client-config.js';

/** This client is not among `awsClients`, so that only the API's bundle contains it. */
export const snsClient = (environment: EnvironmentVariables): SNSClient =>
  new SNSClient(awsClientConfig(environment, DEFAULT_CLIENT_TIMEOUTS));

/** Reads the topic's attribute `SubscriptionsConfirmed` (SNS API Reference, GetTopicAttributes). */
export const snsAlarmTopic = (client: SNSClient, arn: string): AlarmTopicReader => ({
  arn,
  confirmedSubscriptions: async () => {
    const { Attributes } = await client.send(new GetTopicAttributesCommand({ TopicArn: arn }));
    const count = Attributes?.SubscriptionsConfirmed;
    return count ? Number(count) : undefined;
  },
});
