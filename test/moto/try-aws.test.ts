import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { FILE_BELIEFS } from '../account/pet.js';
import { type Account, accountOn, eventually } from './support/account.js';
import { describeOnMoto } from './support/describe-on-moto.js';
import { type Ran, run } from './support/programs.js';

/** What is read of a run's report. */
interface Report {
  readonly findings: readonly {
    readonly name: string;
    readonly expected: unknown;
    readonly seen?: unknown;
    readonly verdict: string;
  }[];
  readonly trail: { readonly failures: readonly object[] };
}

/** Beside times: functions that time out on a busy machine raise alarms, and agents are late there. */
const OF_THIS_MACHINE = new Set(['other alarms', 'ended nodes are called Online']);
/** On a quick machine the first sweep comes before the first look of its alarm, and then none goes off. */
const OF_ALARMS = new Set(['SweepMissing', 'other alarms']);

/** These need a machine that runs commands and holds data. moto's instances run only models, and the run must notice that. */
const OF_MODELS = [
  { name: 'unrelated role', seen: 'no answer' },
  { name: 'history of a secret', seen: 'no answer' },
  ...FILE_BELIEFS.map(({ name }) => ({ name, seen: 'no answer' })),
  { name: 'shutdown of a dead kernel', seen: 'no panic' },
  { name: 'volume that grows by itself', seen: 'no answer' },
  { name: 'file after a restore', seen: 'no answer' },
  { name: 'key from a client', seen: 'not read back' },
  { name: 'row from a client', seen: 'not read back' },
  { name: 'pages of the archive', seen: 'not listed' },
  { name: 'first backup', seen: 'reported, but not in the bucket' },
];

describeOnMoto('a trial of an account', (step, server) => {
  let account: Account;
  const words = (...options: readonly string[]) => [
    '--import',
    'tsx',
    'test/account/main.ts',
    '--idle-minutes=0',
    ...options,
  ];
  const tryAws = (...options: readonly string[]): Promise<Ran> =>
    run(process.execPath, words(...options), {
      cwd: account.checkout,
      env: { ...server().env, CDK_VALIDATION: 'true' },
    });
  const stacks = async () => {
    const names = ['--query', 'Stacks[].StackName', '--output', 'text'];
    return (await account.aws('cloudformation', 'describe-stacks', ...names)).split(/\s+/).filter(Boolean);
  };
  const nothingIsLeft = async () => {
    expect(await stacks()).toEqual(['CDKToolkit']);
    expect(await server().left()).toEqual({});
    expect(await account.instances()).toEqual([]);
    const tagged = ['--filters', 'Name=tag-key,Values=holdfast.stack', '--query', 'Snapshots[].SnapshotId'];
    expect(JSON.parse(await account.aws('ec2', 'describe-snapshots', ...tagged, '--output', 'json'))).toEqual(
      [],
    );
  };

  step('it prints its plan and cost, and changes nothing', async () => {
    account = accountOn(server(), server().checkout('checkout'));
    await account.bootstrap();
    const refused = await tryAws('--yes-this-costs-money', '--full');
    expect(refused.all).toContain('the quota is 5; the groups need 14');
    expect(refused.code).toBe(2);
    const [, raise = ''] = /aws (service-quotas request.*)/.exec(refused.all) ?? [];
    await account.aws(...raise.split(' '));
    const { code, all } = await tryAws('--full');
    expect(all).toContain('Account 123456789012, region us-east-1');
    expect(all).toContain('--yes-this-costs-money');
    expect(code).toBe(0);
    expect(await stacks()).toEqual(['CDKToolkit']);
  });

  step('it runs a group, checks every assumption about AWS, and leaves nothing behind', async () => {
    const { code, all } = await tryAws('--yes-this-costs-money', '--full', '--report', 'report.json');
    const { findings, trail }: Report = JSON.parse(
      readFileSync(join(account.checkout, 'report.json'), 'utf8'),
    );
    expect(trail).toMatchObject({ failures: [], skipped: [] });
    expect(findings.filter(({ name, verdict }) => verdict === 'not seen' && !OF_ALARMS.has(name))).toEqual(
      [],
    );
    const differing = findings.filter(({ verdict }) => verdict === 'DIFFERS');
    const isOfTime = (expected: unknown) => Object(expected).unit === 's';
    expect(
      differing.filter(({ name, expected }) => !isOfTime(expected) && !OF_THIS_MACHINE.has(name)),
    ).toMatchObject(OF_MODELS);
    // Open questions have no verdict, so a question that measures nothing would pass.
    expect(Object.fromEntries(findings.map(({ name, seen }) => [name, seen]))).toMatchObject({
      'snapshot without the key': 'completed',
      'pending snapshot of a deleted volume': expect.stringMatching(/^completed;.* was deleted$/),
      'texts after the way back': 'newest 0, default 0',
    });
    expect(all).toContain('as believed');
    expect(code).toBe(1);
    await nothingIsLeft();
  });

  step('a run that is stopped while it founds a cluster deletes what it created', async () => {
    const child = spawn(process.execPath, words('--yes-this-costs-money', '--full'), {
      cwd: account.checkout,
      env: server().env,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const said: string[] = [];
    child.stdout.setEncoding('utf8').on('data', (some: string) => void said.push(some));
    const ended = new Promise<number | null>((resolve) => child.on('exit', resolve));
    await Promise.race([
      eventually(1000, async () => expect(await account.instances('registry')).not.toEqual([])),
      ended.then(() => expect.fail(said.join(''))),
    ]);
    child.kill('SIGTERM');
    expect(await ended).toBe(130);
    expect(said.join('')).toContain('stopping');
    await nothingIsLeft();
  });

  step('--clean removes what a killed run left, and nothing else', async () => {
    const template = account.write(
      'left.json',
      JSON.stringify({ Resources: { Config: { Type: 'AWS::S3::Bucket' } } }),
    );
    const stack = (name: string, ...tags: readonly string[]) =>
      account.aws(
        ...['cloudformation', 'create-stack', '--stack-name', name, '--template-body', `file://${template}`],
        ...tags,
      );
    await stack('HoldfastTry-left', '--tags', 'Key=holdfast-try-run,Value=elsewhere/1');
    await stack('HoldfastTry-other');
    const bucket = await eventually(60, async () => {
      const found = await account.aws(
        ...['cloudformation', 'describe-stack-resources', '--stack-name', 'HoldfastTry-left'],
        ...['--query', 'StackResources[0].PhysicalResourceId', '--output', 'text'],
      );
      expect(found).toContain('holdfasttry-left');
      return found;
    });
    await account.aws('s3', 'cp', template, `s3://${bucket}/groups/web.json`);
    const name = 'Name=name,Values=amzn2-ami-hvm-2.0.*-x86_64-gp2';
    const images = [
      '--owners',
      'amazon',
      '--filters',
      name,
      '--query',
      'Images[0].ImageId',
      '--output',
      'text',
    ];
    const image = await account.aws('ec2', 'describe-images', ...images);
    const launch = async (...tags: readonly string[]) => {
      const tagged = tags.map((tag) => `{Key=${tag},Value=HoldfastTry-left}`).join(',');
      return account.aws(
        ...['ec2', 'run-instances', '--image-id', image, '--query', 'Instances[0].InstanceId'],
        ...['--output', 'text', '--tag-specifications', `ResourceType=instance,Tags=[${tagged}]`],
      );
    };
    const ours = await launch('holdfast.stack', 'holdfast-try');
    await account.aws('ec2', 'modify-instance-attribute', '--instance-id', ours, '--disable-api-stop');
    const another = await launch('holdfast.stack');
    const { code, all } = await tryAws('--clean', '--name', 'left');
    expect(all).toContain(`left by an earlier run: stack HoldfastTry-left, ${ours}`);
    expect(code).toBe(0);
    expect(await account.instances()).toEqual([another]);
    expect((await tryAws('--clean', '--name', 'other')).all).toContain('was not made by try:aws');
    expect(await stacks()).toEqual(['CDKToolkit', 'HoldfastTry-other']);
  });

  step('AWS would have denied none of the calls', async () => {
    expect(await server().denials()).toEqual([]);
    expect(await server().seen('mistakes')).toEqual([]);
  });
});
