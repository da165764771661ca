import { paginateListSubscriptionsByTopic } from '@aws-sdk/client-sns';
import { type Account, allOf } from './account.js';
import { checked, type Finding, ok, warning } from './finding.js';
import type { Plane } from './read-stack.js';

/** Checks that the control plane's alarms reach somebody. */
export const checkTopic = ({ sns, region }: Account, plane: Plane): Promise<Finding> =>
  checked('alarms', 'alarm topic', async () => {
    const TopicArn = await plane.topic();
    const all = await allOf(
      paginateListSubscriptionsByTopic({ client: sns }, { TopicArn }),
      (page) => page.Subscriptions,
    );
    // SNS lists `PendingConfirmation` or `Deleted` in place of the ARN of a subscription that receives nothing.
    const confirmed = all.filter(({ SubscriptionArn }) => SubscriptionArn?.startsWith('arn:'));
    if (confirmed.length > 0) return ok(`confirmed subscriptions: ${confirmed.length}`);
    const isPending = all.some(({ SubscriptionArn }) => SubscriptionArn === 'PendingConfirmation');
    const step = isPending ? 'Open the link that SNS sent to confirm one, or subscribe again' : 'Subscribe';
    return warning(
      `has no confirmed subscription, so alarms reach nobody. ${step}: aws sns subscribe --region ${region} --topic-arn ${TopicArn} --protocol email --notification-endpoint YOUR-ADDRESS`,
    );
  });
