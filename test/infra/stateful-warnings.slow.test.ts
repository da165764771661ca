import { Vpc } from 'aws-cdk-lib/aws-ec2';
import { expect, it } from 'vitest';
import { messagesOf } from '../support/cdk-assembly.js';
import { pet, statefulApp } from '../support/stateful-app.js';

it('warns of an address that another group has in the same subnet', () => {
  const { stack, group } = statefulApp();
  expect(messagesOf(group('etcd'), 'warning')).toEqual([]);
  expect(messagesOf(group('pet', pet({ main: '10.0.96.10' })), 'warning')).toEqual([
    expect.stringMatching(/^members.main: Prod\/etcd has 10.0.96.10 too.*holdfast:addressInUse/),
  ]);
  const vpc = new Vpc(stack, 'Other', { availabilityZones: [...'abc'].map((it) => `eu-west-1${it}`) });
  expect(messagesOf(group('elsewhere', { vpc }), 'warning')).toEqual([]);
});
