import { expect, it } from 'vitest';
import { LIMIT_MS } from '../../support/scenario/scenario.js';
import { allowedCalls, playCell, worksFor } from './matrix.js';

it(
  'has a work for every call that the policies allow',
  async () => {
    const unreached: string[] = [];
    for (const call of allowedCalls()) if ((await worksFor(call)) === undefined) unreached.push(call);
    expect(allowedCalls()).toContain('reconcile ec2:RunInstances');
    expect(unreached).toEqual([]);
  },
  LIMIT_MS,
);

it.each([
  ['reconcile cloudwatch:PutMetricAlarm', 'denied'],
  ['reconcile ec2:CreateSnapshot', 'denied'],
  ['reconcile ec2:CreateSnapshot', 'hanging'],
  ['reconcile ec2:StopInstances', 'late'],
  ['reconcile events:PutEvents', 'hanging'],
  ['reconcile ssm:SendCommand', 'denied'],
  ['reconcile ssm:SendCommand', 'late'],
  ['reconcile ssm:GetParameters', 'denied'],
  ['sweep ssm:SendCommand', 'hanging'],
  ['sweep dynamodb:Query', 'throttled'],
  ['group-api dynamodb:UpdateItem', 'throttled'],
] as const)(
  'contains the failure when %s is %s',
  async (call, how) => {
    expect(await playCell(call, how)).toEqual([]);
  },
  LIMIT_MS,
);
