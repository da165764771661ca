import { paginateListSubscriptionsByTopic } from '@aws-sdk/client-sns';
import { subscribeToAlarmsCommand } from '../../core/deployment.js';
import { collectPages, type DoctorAccount } from './account.js';
import { type DoctorFinding, okVerdict, runDoctorCheck, warningVerdict } from './finding.js';
import type { DeployedControlPlane } from './read-stack.js';

/** Checks that the control plane's alarms reach somebody. */
export const checkAlarmTopic = (
  { sns }: DoctorAccount,
  plane: DeployedControlPlane,
): Promise<DoctorFinding> =>
  runDoctorCheck('alarms', 'alarm topic', async () => {
    const TopicArn = await plane.topic();
    const all = await collectPages(
      paginateListSubscriptionsByTopic({ client: sns }, { TopicArn }),
      (page) => page.Subscriptions,
    );
    // SNS lists `PendingConfirmation` or `Deleted` in place of the ARN of a subscription that receives nothing.
    const confirmed = all.filter(({ SubscriptionArn }) => SubscriptionArn?.startsWith('arn:'));
    if (confirmed.length > 0) return okVerdict(`confirmed subscriptions: ${confirmed.length}`);
    const isPending = all.some(({ SubscriptionArn }) => SubscriptionArn === 'PendingConfirmation');
    const step = isPending ? 'Open the link that SNS sent to confirm one, or subscribe again' : 'Subscribe';
    return warningVerdict(
      `has no confirmed subscription, so alarms reach nobody. ${step}: ${subscribeToAlarmsCommand(TopicArn)}`,
    );
  });
