import { NestedStack, Tags } from 'aws-cdk-lib';
import { Bucket } from 'aws-cdk-lib/aws-s3';
import { expect, it } from 'vitest';
import { Group, Software, type StatefulGroupProps } from '../../lib/index.js';
import { messagesOf, templatesOf } from '../support/cdk-assembly.js';
import { membersOf, pet, statefulApp } from '../support/stateful-app.js';

it("names the stack's tags that a group lacks, and does not add them", () => {
  const { app, stack, controlPlane, group } = statefulApp();
  stack.tags.setTag('Owner', 'data');
  Tags.of(stack).add('Team', 'shop');
  const bare = group('bare', pet());
  const nested = group('nested', pet({ a: '10.0.96.31' }), new NestedStack(stack, 'Nested'));
  const tagged = group('tagged', pet({ a: '10.0.96.32' }));
  Tags.of(tagged).add('Owner', 'data');
  const RunInstancesInput = { ImageId: 'ami-0abc', InstanceType: 't3.small' };
  const plain = new Group(stack, 'plain', {
    controlPlane,
    properties: {
      Allocation: { Size: 1 },
      Instance: { Plugin: 'aws/ec2-instance', Properties: { RunInstancesInput, Tags: { Team: 'shop' } } },
      Flavor: { Plugin: 'vanilla' },
    },
  });
  const { Resources = {} } = templatesOf(app)['Prod.template.json'] ?? {};
  const lost = (remedy: string) => [
    expect.stringContaining(`the stack's tags Owner reach no instance or volume: add them ${remedy}`),
  ];
  expect(
    [bare, nested, tagged, plain].map((it) => messagesOf(it, 'info').filter((text) => text.includes('tags'))),
  ).toEqual([lost('with Tags.of'), lost('with Tags.of'), [], lost("to the group's Tags")]);
  const resource = Object.values(Resources).find(({ Properties }) => Properties?.GroupId === 'bare');
  expect(JSON.stringify(resource?.Properties)).toMatch(/^(?!.*Owner).*Team/);
});

it('has an info for PostgreSQL without a bucket, snapshots or a restore', () => {
  const { stack, group } = statefulApp();
  const etcd = group('etcd');
  const postgres = (host: number, props: Partial<StatefulGroupProps> = {}) =>
    group(`db${host}`, {
      software: Software.postgres({ version: 17, etcd }),
      members: membersOf(3, host),
      ...props,
    });
  postgres(20);
  postgres(21, { backupBucket: new Bucket(stack, 'Backups') });
  postgres(22, { properties: { Backup: { Snapshots: { Every: '1d', Keep: 7 } } } });
  postgres(23, { software: Software.postgres({ version: 17, etcd, restore: { from: 's3://backups/db' } }) });
  expect(messagesOf(stack, 'info')).toEqual([
    expect.stringMatching(/^db20 has no backup.*holdfast:noBackup/),
  ]);
  expect(messagesOf(stack, 'warning')).toEqual([]);
});
