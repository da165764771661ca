import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import type { networkInterfaces } from 'node:os';
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { Json } from '../../../lib/core/base/json.js';
import { shellFile } from '../../../lib/flavors/shell-file.js';
import { instanceContract } from '../../../lib/plugin/index.js';
import { pluginClient } from '../../../lib/plugin/instances/contract-session.js';
import type { LocalProvider } from '../../../lib/providers/local-provider.js';
import { vagrantProvider } from '../../../lib/providers/vagrant/vagrant-provider.js';
import { stubVagrant } from './stub-vagrant.js';

const BOX = { Box: 'bento/debian-12' };
const [ONE, TWO] = ['i-x0000000000000001', 'i-x0000000000000002'];
const INTERFACES = { wlan0: [{ cidr: '192.168.1.17/24' }], virbr1: [{ cidr: '192.168.56.1/24' }] };

const opened: LocalProvider[] = [];
afterEach(() => Promise.all(opened.splice(0).map((it) => it.close())));

const eventually = (check: () => unknown) => vi.waitFor(check, { timeout: 60_000, interval: 10 });

const start = (stub = stubVagrant(), env: NodeJS.ProcessEnv = stub.env) => {
  const provider = vagrantProvider(
    {
      directory: stub.path('state'),
      env,
      interfaces: () => INTERFACES as unknown as ReturnType<typeof networkInterfaces>,
      parameterStore: async () => ({ status: 200, body: '{}' }),
      say: () => {},
    },
    { retryMs: 0, pollMs: 5 },
  );
  opened.push(provider);
  const client = pluginClient(provider.handler);
  const order = (Member: string, LogicalID?: string, Properties: Json = BOX, Init = '') => ({
    Member,
    Spec: { Properties, Init, Tags: { role: 'é"\'' }, ...(LogicalID && { LogicalID }) },
  });
  const seen = async (id: string) => (await client.list({})).find(({ ID }) => ID === id);
  return {
    ...{ stub, provider, client, order, seen },
    refusal: async (Properties: Json, LogicalIDs?: string[]) =>
      (await client.errorOf('Instance.Validate', { Properties, Allocation: { LogicalIDs } }))?.message,
    provision: (...args: Parameters<typeof order>) => client.call('Instance.Provision', order(...args)),
    destroy: (Instance: string) =>
      client.call('Instance.Destroy', { Instance, Context: { Reason: 'terminate' } }),
    becomes: (id: string, state: object) =>
      eventually(async () => expect(await seen(id)).toMatchObject(state)),
    vanishes: (id: string) =>
      eventually(async () => expect((await client.describe({}, [id])).Gone).toEqual([id])),
  };
};

/** Lets `vagrant up` wait until the returned function is called. */
const holdUp = (stub: ReturnType<typeof stubVagrant>) => {
  execFileSync('mkfifo', [stub.path('hold')]);
  return () => writeFile(stub.path('hold'), '');
};

describe('instance-vagrant', () => {
  const contract = () => {
    const { stub, provider } = start();
    return instanceContract(provider.handler, {
      good: [{ title: 'a pet', properties: BOX, logicalId: '192.168.56.20' }],
      bad: [{ title: 'no box', properties: {} }],
      restarted: () => start(stub).provider.handler,
      cutOff: () => start(stub, { ...stub.env, PATH: stub.path('vms') }).provider.handler,
      waitSeconds: 60,
    });
  };
  // The stub runs no scripts. The suite on Docker checks these two promises of the same guest scripts.
  const titles = contract().flatMap(({ title }) =>
    /^(?:launches|runs a command)/.test(title) ? [] : [title],
  );
  it.each(titles)('%s', (title) =>
    contract()
      .find((it) => it.title === title)
      ?.check(),
  );

  it.each([
    [
      { Box: 'acme/absent', Provider: 'libvirt' },
      [],
      'run "vagrant box add --name acme/absent --provider libvirt URL"',
    ],
    [
      { ...BOX, BoxVersion: '2.0' },
      [],
      'run "vagrant box add --name bento/debian-12 --box-version 2.0 URL" with the URL or path of its catalog',
    ],
    [{ ...BOX, Provider: 'virtualbox' }, [], 'is not installed'],
    [{ Box: '#{system("id")}' }, [], 'Box: must be the name of an installed box'],
    [{ ...BOX, Provider: '--debug' }, [], 'Provider: must be a provider of Vagrant'],
    [{ ...BOX, Memory: '1; exit' }, [], 'Memory: '],
    [{ ...BOX, Cpus: 1 }, [], '"Cpus"'],
    [BOX, ['192.168.1.200'], '192.168.1.200 is inside a network of this machine (wlan0 has 192.168.1.17/24)'],
    [BOX, ['192.168.56.1'], '192.168.56.1 is reserved'],
    [BOX, ['10.0.1.2', '10.0.2.2'], 'must be in one /24 network'],
    [BOX, ['198.51.100.7'], 'is not a private address'],
  ])('refuses %j with %j before anything is created', async (properties, addresses, message) => {
    const { stub, refusal } = start();
    expect(await refusal(properties, addresses)).toContain(message);
    expect([existsSync(stub.path('state')), stub.read('calls')]).toEqual([false, '']);
  });

  it('names a missing program at the commit', async () => {
    const stub = stubVagrant();
    expect(await start(stub, { PATH: stub.path('vms') }).refusal(BOX)).toContain(
      '"vagrant" is not on the PATH',
    );
  });

  it("accepts addresses in the hypervisor's own network, names, and the box folders of Vagrant 2.4", async () => {
    const { stub, refusal } = start();
    stub.addBox('new', '1.0', 'arm64', 'parallels');
    expect(await refusal({ Box: 'new', Provider: 'parallels' }, ['192.168.56.20', 'db'])).toBeUndefined();
  });

  it.skipIf(existsSync('/etc/vbox/networks.conf'))(
    'refuses an address that VirtualBox would refuse',
    async () => {
      const { stub, refusal } = start();
      stub.addBox('old', '0', 'virtualbox');
      expect(await refusal({ Box: 'old' }, ['192.168.2.20'])).toContain('allows only 192.168.56.0/21');
      expect(await refusal({ Box: 'old' }, ['192.168.57.20'])).toBeUndefined();
    },
  );

  it('gives properties to Vagrant as JSON, and scripts to the guest as they are', async () => {
    const { stub, provision, becomes } = start();
    const init = "echo '$(touch pwned)' `id` \\ é\n";
    await provision(ONE, '192.168.56.20', { ...BOX, CPUs: 3, BoxVersion: '1.0' }, init);
    await provision(TWO);
    await becomes(ONE, { State: 'running', Online: true, Address: '192.168.56.20' });
    await becomes(TWO, { Online: true, Address: '192.168.121.9' });
    const file = (id: string, name: string) => readFileSync(stub.path('state', id, name), 'utf8');
    expect(file(ONE, 'Vagrantfile')).toBe(file(TWO, 'Vagrantfile'));
    expect(JSON.parse(file(ONE, 'machine.json'))).toEqual({
      ...{ box: 'bento/debian-12', boxVersion: '1.0', address: '192.168.56.20', cpus: 3, memory: 512 },
    });
    expect(stub.calls('up')[0]).toBe(`${ONE} up --no-provision --provider libvirt`);
    expect(Buffer.from(stub.read(`init-${ONE}`), 'base64').toString()).toBe(init);
    expect(stub.read('agent-script')).toBe(
      shellFile(import.meta.url, '../../../lib/providers/guest/agent.sh'),
    );
  });

  it('refuses a second VM with one address', async () => {
    const { client, order, provision } = start();
    await provision(ONE, '192.168.56.20');
    expect((await client.errorOf('Instance.Provision', order(TWO, '192.168.56.20')))?.data).toEqual({
      Kind: 'in-use',
    });
  });

  it('starts one VM at a time, and a new process continues without starting any twice', async () => {
    const first = start();
    const { stub } = first;
    const release = holdUp(stub);
    await first.provision(ONE);
    await first.provision(TWO);
    await eventually(() => expect(existsSync(stub.path('vms', ONE))).toBe(true));
    await first.provider.close();
    const second = start(stub);
    expect((await second.client.list({})).map(({ State }) => State)).toEqual(['pending', 'pending']);
    await release();
    await second.becomes(ONE, { Online: true });
    expect(await second.seen(TWO)).toMatchObject({ State: 'pending' });
    await release();
    await second.becomes(TWO, { Online: true });
    expect(stub.calls('up').map((line) => line.split(' ')[0])).toEqual([ONE, TWO]);
  });

  it('destroys a VM after its vagrant up has ended, and never starts one that is destroyed while it waits', async () => {
    const { stub, provision, destroy, seen, vanishes } = start();
    const release = holdUp(stub);
    await provision(ONE);
    await provision(TWO);
    await eventually(() => expect(existsSync(stub.path('vms', ONE))).toBe(true));
    await destroy(ONE);
    await destroy(TWO);
    expect([await seen(ONE), await seen(TWO), stub.calls('destroy')]).toMatchObject([
      { State: 'ending' },
      undefined,
      [],
    ]);
    await release();
    await vanishes(ONE);
    expect([readdirSync(stub.path('vms')), stub.calls('up').length]).toEqual([[], 1]);
  });

  it("reports a failed vagrant up in Vagrant's words", async () => {
    const { stub, provision, becomes, destroy, vanishes } = start();
    stub.set('fail-up', 'The provider could\nnot be found.');
    await provision(ONE);
    await becomes(ONE, { State: 'failed', Reason: 'vagrant up failed: The provider could not be found.' });
    await destroy(ONE);
    await vanishes(ONE);
  });

  it.each([
    ['fail-destroy', 'vagrant destroy failed: locked'],
    ['pretend', 'Vagrant reports the state running after vagrant destroy'],
  ])('keeps a VM until Vagrant says that it does not exist: %s', async (fault, Reason) => {
    const { stub, provision, becomes, destroy, vanishes } = start();
    await provision(ONE);
    await becomes(ONE, { Online: true });
    stub.set(fault, 'locked');
    await destroy(ONE);
    await becomes(ONE, { State: 'ending', Reason });
    stub.unset(fault);
    await vanishes(ONE);
    expect(readdirSync(stub.path('vms'))).toEqual([]);
  });

  it('queries Vagrant only when the connection breaks, and reports its answer', async () => {
    const { stub, client, provision, becomes, vanishes } = start();
    await provision(ONE);
    await becomes(ONE, { Online: true });
    await client.list({});
    expect(stub.calls('status')).toHaveLength(1);
    stub.set('fail-ssh', 'No route to host');
    process.kill(Number(stub.read(`agent-${ONE}`)));
    await becomes(ONE, {
      State: 'running',
      Impaired: true,
      Reason: 'ssh does not reach the VM: No route to host',
    });
    const Parameters = { Text: '', Timeout: '1' };
    const command = { Command: 'c', Instances: [ONE], Document: 'vanilla-stop', Parameters };
    await client.call('Instance.Run', command);
    await eventually(async () =>
      expect((await client.call('Instance.ReadRun', command)).Answers[ONE]).toMatchObject({
        Undelivered: true,
      }),
    );
    stub.set(`vms/${ONE}`, 'poweroff');
    await becomes(ONE, { State: 'stopped', Reason: 'Vagrant reports the state poweroff' });
    stub.set('fail-status', 'libvirt is down');
    await eventually(() => expect(client.list({})).rejects.toThrow('vagrant status failed: libvirt is down'));
    stub.unset(`vms/${ONE}`);
    stub.unset('fail-status');
    await vanishes(ONE);
  });
});
