import { join } from 'node:path';
import { expect } from 'vitest';
import { LATEST_RELEASE } from '../released/releases.js';
import { type Account, accountOn, eventually } from './support/account.js';
import { describeOnMoto } from './support/describe-on-moto.js';
import { apiDocument, type Network } from './support/documents.js';
import { makeNetwork } from './support/network.js';
import { releasedStack } from './support/released-stack.js';
import { deployAsDocumented } from './support/without-cdk.js';

describeOnMoto('an upgrade from the previous release, and a downgrade', (step, server) => {
  let account: Account;
  let network: Network;
  let before: string;

  const deploy = (template: string) => deployAsDocumented(account, template, 'Holdfast');
  const members = () => account.members('Holdfast', 'api');
  const healthy = async () => {
    const said = await account.holdfast('Holdfast', 'group', 'wait', 'api', '--timeout', '600s');
    expect(said).toContain('3 healthy');
  };
  const upload = async (word: string) => {
    const bucket = await account.output('Holdfast', 'ConfigBucket');
    return account.upload(bucket, 'api.json', apiDocument(network, 3, word));
  };
  const repairs = async () => {
    const [victim = ''] = await members();
    await account.aws('ec2', 'terminate-instances', '--instance-ids', victim);
    await eventually(300, async () => {
      const now = await members();
      expect(now).toHaveLength(3);
      expect(now).not.toContain(victim);
    });
    await healthy();
  };
  const rolls = async (word: string) => {
    const old = await members();
    expect(await upload(word)).toContain('rolling update');
    await eventually(600, async () => {
      const now = await members();
      expect(now).toHaveLength(3);
      expect(now.filter((id) => old.includes(id))).toEqual([]);
    });
    await healthy();
  };

  step('the previous release manages a group', async () => {
    account = accountOn(server(), server().checkout('checkout'));
    await account.aws('s3', 'mb', 's3://code-of-ours');
    before = await releasedStack(LATEST_RELEASE, join(server().folder, 'released'));
    await deploy(before);
    network = await makeNetwork(account);
    expect(await upload('hello')).toContain('committed');
    await healthy();
  });

  step('the upgrade touches no instance, and this release repairs and rolls the group', async () => {
    const kept = await members();
    await account.npx('tsx', 'test/moto/support/build-template.ts');
    await deploy('dist/holdfast.template.json');
    await healthy();
    expect(await members()).toEqual(kept);
    await repairs();
    await rolls('good day');
  });

  step(
    'after a downgrade, the previous release repairs and rolls the group that this one stored',
    async () => {
      const kept = await members();
      await deploy(before);
      await healthy();
      expect(await members()).toEqual(kept);
      await repairs();
      await rolls('hello again');
    },
  );

  step('AWS would have denied none of the calls', async () => {
    expect(await server().denials()).toEqual([]);
    expect(await server().seen('mistakes')).toEqual([]);
    expect(server().complaints()).toEqual([]);
  });
});
