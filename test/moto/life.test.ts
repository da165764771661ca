import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { type Account, accountOn, eventually } from './support/account.js';
import { describeOnMoto } from './support/describe-on-moto.js';
import { apiDocument, type Network } from './support/documents.js';
import { makeNetwork } from './support/network.js';

const lines = (text: string): readonly string[] => text.split(/\s+/).filter(Boolean).sort();

describeOnMoto('the lifecycle that the README describes', (step, server) => {
  let account: Account;
  /** Synthesised beside the first one, for a control plane of its own. */
  let beside: string;
  let secondPlane: Promise<unknown>;
  let network: Network;
  let bucket: string;
  let kept: readonly string[];

  const holdfast = (...args: readonly string[]) => account.holdfast('Holdfast', ...args);
  const healthy = (group: string, seconds = 600) =>
    holdfast('group', 'wait', group, '--timeout', `${seconds}s`);
  const members = () => account.members('Holdfast', 'api');
  /** `wait --destroyed` of earlier releases calls a group unknown that is gone before it looks. */
  const gone = async (stack: string, group: string) => {
    const ran = await account.tryHoldfast(stack, 'group', 'wait', group, '--destroyed', '--timeout', '600s');
    if (ran.code !== 0) expect(ran.all).toContain('no group');
  };

  step('npx cdk bootstrap, npx cdk deploy', async () => {
    account = accountOn(server(), server().checkout('checkout'));
    await account.npx('cdk', 'bootstrap');
    beside = join(server().folder, 'beside');
    await account.npx('cdk', 'deploy');
    cpSync(join(account.checkout, 'cdk.out'), join(server().folder, 'first'), { recursive: true });
    await account.npx('cdk', 'synth', '-q', '-o', beside, '-c', 'stackName=Beside');
    secondPlane = account.npx('cdk', 'deploy', '-a', beside);
    secondPlane.catch(() => {});
  });

  step('the quickstart is planned, committed and healthy', async () => {
    expect(await account.npx('holdfast', '--stack', 'Holdfast', 'group', 'ls')).toContain('no groups');
    expect(await holdfast('group', 'commit', 'examples/aws-quickstart.yaml', '--pretend')).toContain(
      'Managing 2 instances',
    );
    await holdfast('group', 'commit', 'examples/aws-quickstart.yaml');
    expect(await healthy('web')).toContain('2 unchecked');
  });

  step('an uploaded document is committed', async () => {
    network = await makeNetwork(account);
    bucket = await account.output('Holdfast', 'ConfigBucket');
    const result = await account.upload(bucket, 'api.json', apiDocument(network, 3, 'hello'));
    expect(result).toContain('committed');
    expect(result).toContain('Managing 3 instances');
    expect(await healthy('api')).toContain('3 unchecked');
  });

  step('a bad document is refused, and its alarm fires and clears', async () => {
    const queue = await account.aws(
      'sqs',
      'create-queue',
      '--queue-name',
      'mail',
      '--query',
      'QueueUrl',
      '--output',
      'text',
    );
    const topics = await account.aws(
      'sns',
      'list-topics',
      '--query',
      'Topics[].TopicArn',
      '--output',
      'text',
    );
    const topic = lines(topics).find((it) => it.includes(':Holdfast-')) ?? '';
    const endpoint = `${topic.split(':').slice(0, 2).join(':')}:sqs:${topic.split(':').slice(3, 5).join(':')}:mail`;
    await account.aws(
      'sns',
      'subscribe',
      '--topic-arn',
      topic,
      '--protocol',
      'sqs',
      '--notification-endpoint',
      endpoint,
    );
    const result = await account.upload(bucket, 'bad.json', apiDocument(network, 'three', 'hello'));
    expect(result).toContain('refused');
    expect(result).toContain('must be a whole number');
    const mail: string[] = [];
    await eventually(300, async () => {
      mail.push(
        await account.aws('sqs', 'receive-message', '--queue-url', queue, '--max-number-of-messages', '10'),
      );
      const about = mail.join('').split('UploadsRefused').slice(1).join('');
      expect(about).toContain('NewStateValue\\\\\\": \\\\\\"ALARM');
      expect(about).toContain('NewStateValue\\\\\\": \\\\\\"OK');
    });
    await account.aws('sqs', 'delete-queue', '--queue-url', queue);
  });

  step('a second control plane touches nothing of the first', async () => {
    await secondPlane;
    const first = await members();
    await account.holdfast('Beside', 'group', 'commit', 'api.json');
    await account.holdfast('Beside', 'group', 'wait', 'api', '--timeout', '600s');
    const second = await account.members('Beside', 'api');
    expect(second).toHaveLength(3);
    expect(second.filter((id) => first.includes(id))).toEqual([]);
    expect((await account.tryHoldfast('Beside', 'instance', 'destroy', first[0] ?? '')).code).not.toBe(0);
    await account.holdfast('Beside', 'group', 'destroy', 'api', '--yes');
    expect(await members()).toEqual(first);
    // Each takes a minute, in which no member may be seen.
    await holdfast('group', 'destroy', 'web', '--yes');
  });

  step('a terminated instance is replaced', async () => {
    const [victim = ''] = await members();
    await account.aws('ec2', 'terminate-instances', '--instance-ids', victim);
    await eventually(300, async () => {
      const now = await members();
      expect(now).toHaveLength(3);
      expect(now).not.toContain(victim);
    });
    expect(await healthy('api')).toContain('3 unchecked');
  });

  step('it is scaled to 5 and back', async () => {
    await holdfast('group', 'scale', 'api', '5', '--yes');
    expect(await healthy('api')).toContain('5 unchecked');
    await holdfast('group', 'scale', 'api', '3', '--yes');
    expect(await healthy('api')).toContain('3 instances (3 unchecked)');
  });

  step('a changed config rolls, through both state machines', async () => {
    const before = await members();
    expect(await account.upload(bucket, 'api.json', apiDocument(network, 3, 'bye'))).toContain(
      'rolling update',
    );
    await healthy('api');
    const after = await members();
    expect(after).toHaveLength(3);
    expect(after.filter((id) => before.includes(id))).toEqual([]);
    const machines = await account.aws(
      ...[
        'stepfunctions',
        'list-state-machines',
        '--query',
        'stateMachines[].stateMachineArn',
        '--output',
        'text',
      ],
    );
    for (const machine of lines(machines)) {
      const asked = ['list-executions', '--state-machine-arn', machine, '--query', 'executions[].status'];
      const ended = lines(await account.aws('stepfunctions', ...asked, '--output', 'text'));
      expect(ended.filter((status) => status !== 'SUCCEEDED')).toEqual([]);
    }
  });

  step('the sweep runs with the input of its EventBridge rule', async () => {
    const query = "Rules[?ScheduleExpression=='rate(1 minute)' && starts_with(Name, 'Holdfast')].Name";
    const rule = await account.aws('events', 'list-rules', '--query', query, '--output', 'text');
    const target = ['--rule', rule, '--query', 'Targets[0].Arn', '--output', 'text'];
    const sweep = await account.aws('events', 'list-targets-by-rule', ...target);
    await account.aws('lambda', 'invoke', '--function-name', sweep, 'sweep.json');
    expect(readFileSync(join(account.checkout, 'sweep.json'), 'utf8')).toContain('"groups":');
  });

  step('unwatch leaves the instances, watch adopts them', async () => {
    kept = await members();
    await holdfast('group', 'unwatch', 'api');
    expect(await holdfast('group', 'ls', 'api', '--json')).toContain('"watch": "free');
    const states = ['--query', 'Reservations[].Instances[].State.Name', '--output', 'text'];
    expect(
      lines(await account.aws('ec2', 'describe-instances', '--instance-ids', ...kept, ...states)),
    ).toEqual(kept.map(() => 'running'));
    expect(await holdfast('group', 'watch', 'api')).toContain('Adopting 3 instances');
    await healthy('api');
    expect(await members()).toEqual(kept);
  });

  step('destroyed groups leave nothing', async () => {
    await gone('Holdfast', 'web');
    await gone('Beside', 'api');
    const alive = 'Name=instance-state-name,Values=pending,running';
    const ids = ['--query', 'Reservations[].Instances[].InstanceId', '--output', 'text'];
    expect(lines(await account.aws('ec2', 'describe-instances', '--filters', alive, ...ids))).toEqual(kept);
  });

  step('npx cdk destroy leaves what the manual says', async () => {
    const alarms = [
      '--alarm-name-prefix',
      'holdfast:',
      '--query',
      'MetricAlarms[].AlarmName',
      '--output',
      'text',
    ];
    expect(await account.aws('cloudwatch', 'describe-alarms', ...alarms)).toBe('holdfast:Holdfast:api');
    const first = join(server().folder, 'first');
    const key = ['--key-id', await account.output('Holdfast', 'SecretsKey')];
    await Promise.all([first, beside].map((app) => account.npx('cdk', 'destroy', '--force', '-a', app)));
    expect(await server().left()).toEqual({
      dynamodb: 2,
      'iam instance profiles': 2,
      'iam roles': 2,
      s3: 2,
    });
    const state = ['--query', 'KeyMetadata.KeyState', '--output', 'text'];
    expect(await account.aws('kms', 'describe-key', ...key, ...state)).toBe('Enabled');
    const tables = [
      'list-tables',
      '--query',
      'TableNames[?starts_with(@, `Holdfast`)]|[0]',
      '--output',
      'text',
    ];
    const table = await account.aws('dynamodb', ...tables);
    expect((await account.tryAws('dynamodb', 'delete-table', '--table-name', table)).code).not.toBe(0);
  });

  step('a second deployment takes the instances over', async () => {
    await account.npx('cdk', 'deploy', '-a', join(server().folder, 'first'));
    const old = bucket;
    bucket = await account.output('Holdfast', 'ConfigBucket');
    expect(bucket).not.toBe(old);
    await account.aws('s3', 'cp', `s3://${old}/groups/api.json`, 'kept.json');
    const result = await account.upload(
      bucket,
      'api.json',
      readFileSync(join(account.checkout, 'kept.json'), 'utf8'),
    );
    expect(result).toContain('Adopting 3 instances');
    await healthy('api');
    expect(await members()).toEqual(kept);
  });

  step('AWS would have denied none of the calls', async () => {
    expect(await server().seen('denied')).toEqual([]);
    expect(await server().seen('mistakes')).toEqual([]);
    // A stack that is made or removed has its rule while the rule may not call the function; the sweep finds what that misses.
    const ofOrder = /^EVENTBRIDGE did not deliver .* by Beside-.* does not let/;
    expect(
      server()
        .complaints()
        .filter((it) => !ofOrder.test(it)),
    ).toEqual([]);
  });
});
