import { setMaxListeners } from 'node:events';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { instances, ProviderError, type ProvisionRequest } from '../../plugin/index.js';
import { ipv4LogicalIds, newNetworkMistakes } from '../addresses.js';
import { guestCommandRunner } from '../guest/guest-commands.js';
import {
  LOCAL_PROVIDER_GUARANTEES,
  type LocalProvider,
  type LocalProviderDependencies,
  localCloudIdOf,
  serialTaskRunner,
  zodErrorMessages,
} from '../local-provider.js';
import {
  isHypervisorInterface,
  missingBoxMessage,
  providersWithBoxInstalled,
  requirePrograms,
  virtualBoxMistakes,
} from './installation.js';
import { type VagrantMachine, type VagrantTiming, vagrantMachine } from './machine.js';
import { createMachineFolder, isMachineName, machineNames } from './machine-folder.js';
import { vagrantSchema } from './properties.js';
import { readVagrantUpState } from './vagrant-cli.js';

const TIMING: VagrantTiming = { retryMs: 20_000, pollMs: 1_000 };

/** `instance-vagrant`: instances are VMs of Vagrant, each with a folder of its own. No call waits for Vagrant. */
export function vagrantProvider(parts: LocalProviderDependencies, timing = TIMING): LocalProvider {
  const { env } = parts;
  const directory = resolve(parts.directory);
  const closing = new AbortController();
  const { signal } = closing;
  setMaxListeners(0, signal);
  const machines = new Map<string, VagrantMachine>();
  const queue = serialTaskRunner();

  /**
   * Starts one machine at a time, because Vagrant's providers race for ports and networks when machines of different folders start
   * together.
   */
  const inTurn = (task: () => Promise<void>) =>
    queue(async () => {
      while (
        machineNames(directory).some((name) => readVagrantUpState(join(directory, name)).kind === 'running')
      )
        await pause(timing.pollMs, undefined, { signal });
      signal.throwIfAborted();
      await task();
    });
  const machineOf = (name: string): VagrantMachine | undefined => {
    if (!isMachineName(name)) throw new Error(`${JSON.stringify(name)} is not an ID of instance-vagrant`);
    const folder = join(directory, name);
    if (!existsSync(folder)) {
      machines.get(name)?.close();
      machines.delete(name);
      return undefined;
    }
    const machine = machines.get(name) ?? vagrantMachine(folder, { ...parts, timing, signal, inTurn });
    machines.set(name, machine);
    return machine;
  };
  const all = () => machineNames(directory).flatMap((name) => machineOf(name) ?? []);
  const commands = guestCommandRunner(async (id) => {
    const machine = machineOf(id);
    if (machine === undefined) throw new Error('the VM does not exist');
    return machine.exec();
  });

  const create = ({ name, properties, tags, init, logicalId }: ProvisionRequest<unknown>) => {
    const parsed = vagrantSchema.safeParse(properties);
    if (!parsed.success) throw new ProviderError('refused', zodErrorMessages(parsed.error).join('; '));
    const { Box, BoxVersion, CPUs, Memory } = parsed.data;
    // Checks that the box is installed, because Vagrant would otherwise download it.
    const providers = providersWithBoxInstalled(parsed.data, env);
    if (providers.length === 0) throw new ProviderError('refused', missingBoxMessage(parsed.data));
    const [address] = ipv4LogicalIds(logicalId === undefined ? [] : [logicalId]);
    if (address !== undefined && all().some((it) => it.address === address))
      throw new ProviderError('in-use', `another VM has the address ${address}`);
    createMachineFolder(
      join(directory, name),
      { box: Box, boxVersion: BoxVersion, address, cpus: CPUs, memory: Memory },
      { tags, init, address, provider: providers.length === 1 ? providers[0] : undefined },
    );
  };

  const handler = instances<unknown>({
    // The launch timeout is an hour, because VMs start one at a time, and the last one waits for all others.
    promises: { ...LOCAL_PROVIDER_GUARANTEES, provisionSeconds: 3_600 },
    validate: ({ properties, allocation }) => {
      const parsed = vagrantSchema.safeParse(properties);
      if (!parsed.success) return zodErrorMessages(parsed.error);
      requirePrograms(env);
      const providers = providersWithBoxInstalled(parsed.data, env);
      const addresses = ipv4LogicalIds(allocation?.logicalIds);
      return [
        ...(providers.length === 0 ? [missingBoxMessage(parsed.data)] : []),
        ...newNetworkMistakes(addresses, parts.interfaces(), isHypervisorInterface),
        ...(providers.join() === 'virtualbox' ? virtualBoxMistakes(addresses) : []),
      ];
    },
    provision: (request) => {
      requirePrograms(env);
      if (machineOf(request.name) === undefined) create(request);
      void machineOf(request.name)?.tend();
      return request.name;
    },
    destroy: ({ id }) => {
      requirePrograms(env);
      machineOf(id)?.destroy();
    },
    describe: () => {
      const found = all();
      if (found.length > 0) requirePrograms(env);
      for (const machine of found) void machine.tend();
      return found.map((machine) => machine.describe());
    },
    find: ({ id }) => machineOf(id)?.describe(),
    scope: () => `Vagrant, cloud ${localCloudIdOf(directory)}`,
    run: commands.run,
    readRun: commands.readRun,
  });

  return {
    handler,
    close: async () => {
      closing.abort();
      commands.close();
      for (const machine of machines.values()) machine.close();
    },
  };
}
