import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { type Account, accountOn, eventually } from './support/account.js';
import { describeOnMoto } from './support/describe-on-moto.js';
import { makeNetwork } from './support/network.js';
import { run } from './support/programs.js';
import { expectNothingLeft, trialArguments } from './support/trial.js';

describeOnMoto("a trial of a company's account", (step, server) => {
  let account: Account;
  let subnets: readonly string[];
  let key: string;
  const tryAws = (...options: readonly string[]) =>
    run(process.execPath, trialArguments(...options), { cwd: account.checkout, env: server().env });
  const aws = (line: string, query = '@') =>
    account.aws(...line.split(' '), '--query', query, '--output', 'text');
  const words = async (line: string, query: string) => (await aws(line, query)).split(/\s+/).filter(Boolean);

  step('it asks for subnets if the default VPC is gone, and refuses those without a route', async () => {
    account = accountOn(server(), server().checkout('checkout'));
    await account.bootstrap();
    // moto makes the first subnet of an empty zone that zone's default, so the company's subnets come first.
    ({ subnets } = await makeNetwork(account));
    for (const id of await words('ec2 describe-subnets', 'Subnets[?DefaultForAz].SubnetId'))
      await aws(`ec2 delete-subnet --subnet-id ${id}`);
    expect((await tryAws()).all).toContain("has no default VPC: name the instances' subnets with --subnets");
    expect((await tryAws('--subnets', subnets.join())).all).toContain('has no route to Systems Manager');
  });

  step("it runs in given subnets and with the customer's key, and leaves nothing behind", async () => {
    const vpc = await aws(`ec2 describe-subnets --subnet-ids ${subnets[0]}`, 'Subnets[0].VpcId');
    const inVpc = `--filters Name=vpc-id,Values=${vpc}`;
    const table = await aws(`ec2 describe-route-tables ${inVpc}`, 'RouteTables[0].RouteTableId');
    const gateway = await aws('ec2 create-transit-gateway', 'TransitGateway.TransitGatewayId');
    await aws(
      `ec2 create-route --route-table-id ${table} --destination-cidr-block 0.0.0.0/0 --transit-gateway-id ${gateway}`,
    );
    const closed = await aws(`ec2 describe-security-groups ${inVpc}`, 'SecurityGroups[0].GroupId');
    await aws(
      `ec2 revoke-security-group-egress --group-id ${closed} --ip-permissions IpProtocol=-1,IpRanges=[{CidrIp=0.0.0.0/0}]`,
    );
    key = await aws('kms create-key', 'KeyMetadata.Arn');
    await aws(`ec2 modify-ebs-default-kms-key-id --kms-key-id ${key}`);
    await aws('ec2 enable-ebs-encryption-by-default');
    await aws(
      'service-quotas request-service-quota-increase --service-code ec2 --quota-code L-1216C47A --desired-value 32',
    );

    const ran = tryAws('--yes-this-costs-money', '--subnets', subnets.join());
    await Promise.race([
      eventually(900, async () => expect(await account.instances('web')).not.toEqual([])),
      ran.then(({ all }) => expect.fail(all)),
    ]);
    // moto does not check the key at a launch.
    expect(await account.aws('cloudformation', 'get-template', '--stack-name', 'HoldfastTry')).toContain(key);
    const groupsOfWeb = await words(
      'ec2 describe-instances',
      'Reservations[].Instances[].SecurityGroups[].GroupName',
    );
    expect(new Set(groupsOfWeb)).toEqual(new Set(['HoldfastTry']));
    const { all } = await ran;

    const { findings, trail } = JSON.parse(readFileSync(join(account.checkout, 'try-aws.json'), 'utf8'));
    expect(trail.failures, all).toEqual([]);
    expect(trail.skipped).toEqual([]);
    for (const name of ['dry run: a valid launch', 'launch on an existing interface'])
      expect(findings).toContainEqual(expect.objectContaining({ name, verdict: 'as believed' }));
    expect(await words('ec2 describe-security-groups', 'SecurityGroups[].GroupName')).toEqual([
      'default',
      'default',
    ]);
    await expectNothingLeft(server(), account);
  });

  step('AWS would have denied none of the calls', async () => {
    expect(await server().seen('denied')).toEqual([]);
    expect(await server().seen('mistakes')).toEqual([]);
  });
});
