import { spawn } from 'node:child_process';
import { expect } from 'vitest';
import { type Account, accountOn, eventually } from './support/account.js';
import { describeOnMoto } from './support/describe-on-moto.js';
import { run } from './support/programs.js';
import { expectNothingLeft, stackNames, trialArguments } from './support/trial.js';

describeOnMoto('the cleanup of an unfinished trial', (step, server) => {
  let account: Account;
  const tryAws = (...options: readonly string[]) =>
    run(process.execPath, trialArguments(...options), { cwd: account.checkout, env: server().env });

  step('a run that is stopped while it founds a cluster deletes what it created', async () => {
    account = accountOn(server(), server().checkout('checkout'));
    await account.bootstrap();
    const vCpus = ['--service-code', 'ec2', '--quota-code', 'L-1216C47A', '--desired-value', '32'];
    await account.aws('service-quotas', 'request-service-quota-increase', ...vCpus);
    const child = spawn(process.execPath, trialArguments('--yes-this-costs-money', '--full'), {
      cwd: account.checkout,
      env: server().env,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const said: string[] = [];
    child.stdout.setEncoding('utf8').on('data', (some: string) => void said.push(some));
    const ended = new Promise<number | null>((resolve) => child.on('exit', resolve));
    await Promise.race([
      // The secrets, a growing pet and the questions on snapshots come before the cluster.
      eventually(1500, async () => expect(await account.instances('registry')).not.toEqual([])),
      ended.then(() => expect.fail(said.join(''))),
    ]);
    child.kill('SIGTERM');
    expect(await ended).toBe(130);
    expect(said.join('')).toContain('stopping');
    await expectNothingLeft(server(), account);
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
    expect(await stackNames(account)).toEqual(['CDKToolkit', 'HoldfastTry-other']);
  });

  step('AWS would have denied none of the calls', async () => {
    expect(await server().denials()).toEqual([]);
    expect(await server().seen('mistakes')).toEqual([]);
  });
});
