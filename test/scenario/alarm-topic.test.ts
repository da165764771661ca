import { GetTopicAttributesCommand } from '@aws-sdk/client-sns';
import { mockClient } from 'aws-sdk-client-mock';
import { describe, expect, it, onTestFinished } from 'vitest';
import { withAlarmTopic } from '../../lambdas/group-api.js';
import { unreachedAlarmNotices } from '../../lib/app/api/alarm-topic-notice.js';
import { snsAlarmTopic, snsClient } from '../../lib/aws/sns-alarm-topic.js';
import { call, directRuntime } from '../support/direct-api.js';
import { startLocalPlane } from '../support/local-plane.js';
import { memoryTable } from '../support/memory-store.js';
import { reportPolicyUsage } from '../support/policy-usage.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { planeTemplate } from '../support/scenario/scenario-template.js';

reportPolicyUsage('alarm-topic');

/** An API function whose calls to SNS the synthesized policy judges. `answer` gives the confirmed subscriptions. */
function anApi(answer: () => Promise<string | undefined>) {
  const { evaluator, template, functions, values } = planeTemplate('holdfast-a');
  const { Variables } = Object(
    values.resolve(template.Resources[functions['group-api']]?.Properties?.Environment),
  );
  const client = snsClient({ AWS_REGION: 'eu-west-1' });
  const sns = mockClient(client);
  sns.on(GetTopicAttributesCommand).callsFake(async (input) => {
    const request = { principal: 'group-api', service: 'SNS', operation: 'GetTopicAttributes', input };
    if (evaluator.authorise(request, { tagsOf: () => undefined }) !== 'allow') throw new Error('denied');
    return { Attributes: { SubscriptionsConfirmed: await answer() } };
  });
  let now = 0;
  const timers = new Set<{ time: number; callback: () => void }>();
  const clock = {
    now: () => now,
    at: (time: number, callback: () => void) => {
      const timer = { time, callback };
      timers.add(timer);
      return { cancel: () => void timers.delete(timer) };
    },
  };
  const runtime = Object({
    alarmTopic: snsAlarmTopic(client, Variables.HOLDFAST_TOPIC_ARN),
    clock,
    log: { warn: () => {} },
  });
  return {
    notices: (groups = ['web']) => unreachedAlarmNotices(runtime, groups),
    reads: () => sns.calls().length,
    advance: (ms: number) => {
      now += ms;
      for (const timer of timers) if (timer.time <= now) timer.callback();
    },
  };
}

describe('the notice "alarms reach nobody"', { timeout: 120_000 }, () => {
  it('has the command that subscribes, and ends within five minutes of a confirmation', async () => {
    let confirmed = '0';
    const { notices, reads, advance } = anApi(async () => confirmed);
    const Command = expect.stringMatching(/^aws sns subscribe --region eu-west-1 --topic-arn arn:aws:sns:/);
    expect(await notices()).toMatchObject([
      { Level: 'notice', Name: 'alarms reach nobody', Steps: [{ Command }] },
    ]);
    confirmed = '1';
    advance(299_000);
    expect([(await notices()).length, reads()]).toEqual([1, 1]);
    advance(1_000);
    expect(await notices()).toEqual([]);
  });

  it("is among the fleet's problems on AWS, and not on the local cloud", async () => {
    const plane = await startLocalPlane();
    const client = snsClient({ AWS_REGION: 'eu-west-1' });
    const sns = mockClient(client);
    onTestFinished(() => plane.stop());
    const TopicArn = 'arn:aws:sns:eu-west-1:123456789012:alarms';
    sns.on(GetTopicAttributesCommand, { TopicArn }).resolves({ Attributes: { SubscriptionsConfirmed: '0' } });
    const local = directRuntime(plane, memoryTable());
    await call(local, 'Group.CommitGroup', { Spec: cattle('web', 1) });
    const onAws = withAlarmTopic(local, { HOLDFAST_TOPIC_ARN: TopicArn }, client);
    const notice = expect.objectContaining({ Name: 'alarms reach nobody' });
    expect((await call(onAws, 'Group.List', {})).Fleet).toContainEqual(notice);
    expect((await call(local, 'Group.List', {})).Fleet ?? []).not.toContainEqual(notice);
  });

  it('needs no read for a fleet without groups', async () => {
    const { notices, reads } = anApi(async () => '0');
    expect([await notices([]), reads()]).toEqual([[], 0]);
  });

  it.each([
    ['is denied', () => Promise.reject(new Error('AuthorizationError'))],
    ['lacks the count', async () => undefined],
  ])('is absent if the read %s, which is not repeated at once', async (_, answer) => {
    const { notices, reads } = anApi(answer);
    expect([await notices(), await notices(), reads()]).toEqual([[], [], 1]);
  });

  it('waits half a second for SNS, and uses a later answer in the next request', async () => {
    let answer = (_: string) => {};
    const late = new Promise<string>((resolve) => {
      answer = resolve;
    });
    const { notices, advance } = anApi(() => late);
    const first = notices();
    advance(500);
    expect([await first, await notices()]).toEqual([[], []]);
    answer('0');
    await new Promise(setImmediate);
    expect(await notices()).toHaveLength(1);
  });
});
