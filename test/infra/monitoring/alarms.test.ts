import { describe, expect, it } from 'vitest';
import { pricedCount } from '../../support/priced-counts.js';
import { synthesized, synthesizedWith } from '../../support/synthesized.js';

const alarms = () => synthesized().alarms();
const named = (part: string) => {
  const found = alarms().filter((it) => it.AlarmName?.includes(part));
  expect(found, part).toHaveLength(1);
  return found[0];
};

describe('alarms', () => {
  it("match the count that the manual's price uses", () => {
    expect(pricedCount('alarms')).toBe(alarms().length);
  });

  it('notify the topic when they fire and when they clear', () => {
    const topic = synthesized().environmentOf('reconcile').HOLDFAST_TOPIC_ARN;
    for (const alarm of alarms()) {
      expect(alarm.AlarmActions).toEqual([topic]);
      expect(alarm.OKActions).toEqual([topic]);
    }
  });

  it('name the stack and the region in each command, as do the messages and the alarms of groups', () => {
    const { template, values, environmentOf } = synthesized();
    const command = 'holdfast --stack Holdfast --region eu-west-1';
    const messages = Object.entries(template.Resources).flatMap(([id, { Type, Properties }]) =>
      Type === 'AWS::Events::Rule' && id.includes('Alarms')
        ? JSON.stringify(values.resolve(Properties?.Targets))
        : [],
    );
    const described = alarms().flatMap(({ AlarmDescription = '' }) =>
      AlarmDescription.includes('; run ') ? AlarmDescription : [],
    );
    expect([messages.length, described.length]).toEqual([4, 7]);
    for (const text of [...messages, ...described]) expect(text).toContain(`${command} status`);
    expect(environmentOf('reconcile').HOLDFAST_CLI_COMMAND).toBe(command);
  });

  it('fire when a group has diverged for 15 minutes', () => {
    expect(named('GroupsDivergent')).toMatchObject({
      Namespace: 'Holdfast',
      MetricName: 'OldestDivergenceSeconds',
      Dimensions: [{ Name: 'Stack', Value: 'Holdfast' }],
      Statistic: 'Maximum',
      ComparisonOperator: 'GreaterThanThreshold',
      Threshold: 900,
      TreatMissingData: 'notBreaching',
    });
    const sooner = synthesizedWith({ divergenceMinutes: 5 }).alarms();
    expect(sooner.find((it) => it.MetricName === 'OldestDivergenceSeconds')?.Threshold).toBe(300);
  });

  it('fire for refused uploads, open breakers, stuck rollouts, lost quorums and late backups', () => {
    for (const [id, MetricName] of [
      ['UploadsRefused', 'UploadsRefused'],
      ['BreakersOpen', 'BreakersOpen'],
      // Only published while they are not 0.
      ['RolloutsStuck', 'RolloutsStuck'],
      ['QuorumsLost', 'QuorumsLost'],
      ['BackupsLate', 'BackupsLate'],
      ['HealthStale', 'HealthStale'],
    ] as const) {
      expect(named(id)).toMatchObject({
        Namespace: 'Holdfast',
        MetricName,
        Dimensions: [{ Name: 'Stack', Value: 'Holdfast' }],
        ComparisonOperator: 'GreaterThanOrEqualToThreshold',
        Threshold: 1,
        TreatMissingData: 'notBreaching',
      });
    }
  });

  it('fire on missing data when the sweep does not run', () => {
    expect(named('SweepMissing')).toMatchObject({
      Namespace: 'AWS/Lambda',
      MetricName: 'Invocations',
      Dimensions: [{ Name: 'FunctionName', Value: synthesized().functions.sweep }],
      Statistic: 'Sum',
      Period: 60,
      EvaluationPeriods: 5,
      ComparisonOperator: 'LessThanThreshold',
      Threshold: 1,
      TreatMissingData: 'breaching',
    });
  });

  it('fire for errors of each function, and for each dead-letter queue', () => {
    const functionsOf = alarms()
      .filter((it) => it.MetricName === 'Errors')
      .map((it) => it.Dimensions?.[0]?.Value);
    expect(functionsOf.sort()).toEqual(Object.values(synthesized().functions).sort());
    const { Resources } = synthesized().template;
    const deadLetters = Object.entries(Resources).filter(
      ([id, it]) => it.Type === 'AWS::SQS::Queue' && id.includes('DeadLetters'),
    );
    const watched = alarms()
      .filter((it) => it.MetricName === 'ApproximateNumberOfMessagesVisible')
      .map((it) => it.Dimensions?.[0]?.Value);
    expect(deadLetters).toHaveLength(6);
    expect(watched.sort()).toEqual(deadLetters.map(([id]) => id).sort());
  });

  it('do not fire for failed executions, because a stalled rollout is restarted', () => {
    expect(alarms().filter((it) => it.Namespace === 'AWS/States')).toEqual([]);
  });
});
