import { expect } from 'vitest';
import { type Account, accountOn, eventually } from './support/account.js';
import { describeOnMoto } from './support/describe-on-moto.js';
import type { Network } from './support/documents.js';
import { makeNetwork } from './support/network.js';

const APP = 'node --import tsx test/moto/support/cluster-app.ts';

const MANAGERS = 'swarm-managers';

/** One group of a document, for `group commit`. */
const group = (id: string, properties: object): string =>
  JSON.stringify({ groups: { [id]: { Properties: properties } } });

const instance = ({ subnets, image }: Network, more: object) => ({
  Plugin: 'aws/ec2-instance',
  Properties: {
    Subnets: subnets,
    RunInstancesInput: { ImageId: image, InstanceType: 't3.small', ...more },
  },
});

describeOnMoto('instances with Systems Manager and Spot interruptions', (step, server) => {
  let account: Account;
  let network: Network;
  const holdfast = (...args: readonly string[]) => account.holdfast('Shop', ...args);
  const healthy = (id: string) => holdfast('group', 'wait', id, '--timeout', '600s');

  /** Until three others run without this one. */
  const replaced = (id: string, victim: string, size: number) =>
    eventually(300, async () => {
      const now = await account.members('Shop', id);
      expect(now).toHaveLength(size);
      expect(now).not.toContain(victim);
    });

  step('a swarm behind a load balancer is deployed, and forms before the deployment ends', async () => {
    account = accountOn(server(), server().checkout('checkout'));
    await account.bootstrap();
    await account.npx('cdk', 'deploy', '-a', APP, '-c', 'swarm=yes');
    const { groups } = JSON.parse(await holdfast('group', 'ls', '--json'));
    expect(groups).toContainEqual(expect.objectContaining({ id: 'swarm-managers', converged: true }));
    network = await makeNetwork(account);
  });

  step(
    "tokens are encrypted with the control plane's key, and after a rotation with the user's own",
    async () => {
      const keysOfTokens = async () => {
        const names = 'Key=Name,Option=BeginsWith,Values=/holdfast/Shop/swarm/';
        const shown = ['--query', "Parameters[?ends_with(Name, '-token')].KeyId", '--output', 'text'];
        const keys = await account.aws('ssm', 'describe-parameters', '--parameter-filters', names, ...shown);
        return keys.split(/\s+/);
      };
      const first = await account.output('Shop', 'SecretsKey');
      await account.npx('cdk', 'deploy', '-a', APP, '-c', 'swarm=yes', '-c', 'key=yes');
      expect(await keysOfTokens()).toEqual([first, first]);
      await holdfast('flavor', 'rotate-tokens', MANAGERS);
      const key = await account.output('Shop', 'SecretsKey');
      expect(key).not.toBe(first);
      expect(await keysOfTokens()).toEqual([key, key]);
    },
  );

  step('a manager that is terminated leaves the list of members, and is replaced', async () => {
    const [victim = ''] = await account.members('Shop', MANAGERS);
    await account.aws('ec2', 'terminate-instances', '--instance-ids', victim);
    await replaced(MANAGERS, victim, 3);
    expect(await healthy(MANAGERS)).toContain('3 healthy');
    expect(await holdfast('group', 'events', MANAGERS, '--json')).toContain('cluster.tidied');
  });

  step('a Spot instance is replaced after its interruption notice', async () => {
    const document = group('spot', {
      Allocation: { Size: 2 },
      Instance: instance(network, { InstanceMarketOptions: { MarketType: 'spot' } }),
      Flavor: { Plugin: 'vanilla' },
      Repair: { LaunchFirst: true },
    });
    await holdfast('group', 'commit', account.write('spot.json', document));
    expect(await healthy('spot')).toContain('2 unchecked');
    const [victim = ''] = await account.members('Shop', 'spot');
    await server().interrupt(victim);
    await replaced('spot', victim, 2);
    expect(await holdfast('group', 'events', 'spot', '--json')).toContain('instance.leaving');
  });

  step('AWS would have denied none of the calls', async () => {
    expect(await server().seen('denied')).toEqual([]);
    expect(await server().seen('mistakes')).toEqual([]);
    expect(server().complaints()).toEqual([]);
  });
});
