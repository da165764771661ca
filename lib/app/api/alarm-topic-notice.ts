import { raceAgainstDeadline } from '../../core/base/before-deadline.js';
import type { Instant } from '../../core/base/ids.js';
import { subscribeToAlarmsCommand } from '../../core/deployment.js';
import { adviceOutsideHoldfast } from '../../core/state/advice/step.js';
import type { AlarmTopicReader } from '../../ports/function-alarms.js';
import type { Runtime } from '../runtime.js';
import type { FleetProblemView } from '../views/api-views.js';
import { adviceStepView } from '../views/problem-views.js';

type TopicRuntime = Pick<Runtime, 'alarmTopic' | 'clock' | 'log'>;

/**
 * Returns a notice if the alarm topic has no confirmed subscription. SNS deletes an unconfirmed one after 48 hours. It is no warning,
 * because EventBridge or Prometheus may page instead.
 */
export const unreachedAlarmNotices = async (
  runtime: TopicRuntime,
  groups: readonly unknown[],
): Promise<readonly FleetProblemView[]> => {
  const { alarmTopic } = runtime;
  if (alarmTopic === undefined || groups.length === 0) return [];
  if ((await confirmedSubscriptions(runtime, alarmTopic)) !== 0) return [];
  const step = adviceOutsideHoldfast(
    'subscription',
    'subscribe, and open the link that SNS sends. This notice ends within five minutes after that',
    subscribeToAlarmsCommand(alarmTopic.arn),
  );
  return [
    {
      Level: 'notice',
      Name: 'alarms reach nobody',
      Cause: 'the alarm topic has no confirmed subscription',
      Diagnosis: { Kind: 'no-subscription', Resource: alarmTopic.arn },
      Steps: [adviceStepView(step)],
      Next: [],
    },
  ];
};

/** How long a read is reused, also a failed one. The console lists groups every few seconds. */
const FRESH_MS = 300_000;
/** The longest wait for SNS, which a VPC without its endpoint never reaches. A later answer serves the following requests. */
const READ_MS = 500;
const lastRead = new WeakMap<AlarmTopicReader, { readonly at: Instant; count?: number | undefined }>();

/** Returns `undefined` if SNS denies the read, or has not answered. */
const confirmedSubscriptions = async (
  { clock, log }: TopicRuntime,
  topic: AlarmTopicReader,
): Promise<number | undefined> => {
  const at = clock.now();
  const known = lastRead.get(topic);
  if (known !== undefined && at - known.at < FRESH_MS) return known.count;
  const read: { at: Instant; count?: number | undefined } = { at };
  lastRead.set(topic, read);
  const answered = topic.confirmedSubscriptions().then((count) => {
    read.count = count;
  });
  await raceAgainstDeadline(clock, at + READ_MS, answered, 'SNS').catch((error: unknown) =>
    log.warn("the alarm topic's subscriptions were not read", { error: String(error) }),
  );
  return read.count;
};
