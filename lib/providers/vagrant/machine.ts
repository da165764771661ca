import { existsSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { ProviderInstance } from '../../plugin/index.js';
import { messageOf } from '../../plugin/rpc-handler.js';
import { type GuestAgent, guestAgent } from '../guest/guest-agent.js';
import type { GuestExec } from '../guest/guest-process.js';
import type { LocalProviderDependencies } from '../local-provider.js';
import { readMachineLaunch, removeMachineFolder } from './machine-folder.js';
import { readVagrantUpState, vagrantCli } from './vagrant-cli.js';

export interface VagrantTiming {
  /** The interval between status queries for a VM that is not connected. Each costs seconds of CPU. */
  readonly retryMs: number;
  /** The polling interval for a `vagrant up` that an earlier process started. */
  readonly pollMs: number;
}

export interface MachineDependencies
  extends Pick<LocalProviderDependencies, 'env' | 'parameterStore' | 'say'> {
  readonly timing: VagrantTiming;
  /** Aborted when the provider closes. */
  readonly signal: AbortSignal;
  /** Runs a task when no other `vagrant up` runs. */
  readonly inTurn: (task: () => Promise<void>) => Promise<void>;
}

export type VagrantMachine = ReturnType<typeof vagrantMachine>;

/** Manages one VM. Its folder records the pending work, so a new process continues where the last one ended. */
export function vagrantMachine(
  folder: string,
  { env, parameterStore, say, timing, signal, inTurn }: MachineDependencies,
) {
  const name = basename(folder);
  const launch = readMachineLaunch(folder);
  const cli = vagrantCli(folder, env, signal);
  const destroyMark = join(folder, 'destroy');
  let agent: GuestAgent | undefined;
  /** The result of the last attempt to connect. */
  let found: Pick<ProviderInstance, 'state' | 'reason' | 'impaired'> = {};
  /** Why the last status query or the destruction of the VM has failed. */
  let trouble: string | undefined;
  let working: Promise<void> | undefined;
  let notBefore = 0;

  const isOnline = () => agent?.state === 'online';
  const isDoomed = () => existsSync(destroyMark);

  const bringUp = async () => {
    if (!existsSync(folder) || readVagrantUpState(folder).kind !== 'waiting') return;
    say(`${name}: vagrant up; its output goes to ${join(folder, 'up.log')}`);
    await cli.up(launch.provider);
    const up = readVagrantUpState(folder);
    if (up.kind === 'failed') say(`${name}: ${up.reason}`);
  };
  const connect = async () => {
    const status = await cli.status();
    trouble = undefined;
    if (status === 'not_created') return removeMachineFolder(folder);
    if (status !== 'running') {
      found = { state: 'stopped', reason: `Vagrant reports the state ${status}` };
      return;
    }
    const failure = await cli.refreshSshConfig().then(async () => {
      signal.throwIfAborted();
      agent = guestAgent(cli.ssh('agent'), { ...launch, member: name }, parameterStore);
      await agent.settled;
      return agent.exit?.message;
    }, messageOf);
    found = failure === undefined ? {} : { impaired: true, reason: `ssh does not reach the VM: ${failure}` };
  };
  const remove = async () => {
    agent?.close();
    await cli.destroy();
    const status = await cli.status();
    if (status !== 'not_created')
      throw new Error(`Vagrant reports the state ${status} after vagrant destroy`);
    removeMachineFolder(folder);
  };
  const work = async () => {
    if (readVagrantUpState(folder).kind === 'waiting') await inTurn(bringUp);
    while (readVagrantUpState(folder).kind === 'running') await pause(timing.pollMs, undefined, { signal });
    if (!isDoomed() && readVagrantUpState(folder).kind === 'done') await connect();
    if (isDoomed()) await remove();
  };

  /** Starts the next step unless one is in progress, and resolves when it has ended. */
  const tend = (): Promise<void> => {
    const isIdle = !isDoomed() && (isOnline() || readVagrantUpState(folder).kind === 'failed');
    if (working === undefined && !isIdle && !signal.aborted && performance.now() >= notBefore)
      working = work()
        .catch((error: unknown) => {
          if (!signal.aborted && trouble !== messageOf(error)) say(`${name}: ${messageOf(error)}`);
          trouble = messageOf(error);
        })
        .finally(() => {
          working = undefined;
          notBefore = isOnline() ? 0 : performance.now() + timing.retryMs;
        });
    return working ?? Promise.resolve();
  };

  return {
    address: launch.address,
    tend,
    /** @throws when Vagrant cannot say what has become of the VM. */
    describe: (): ProviderInstance => {
      const base = { id: name, tags: launch.tags, address: agent?.address ?? launch.address, online: false };
      if (isDoomed()) return { ...base, state: 'ending', reason: trouble };
      const up = readVagrantUpState(folder);
      if (up.kind === 'failed') return { ...base, state: 'failed', reason: up.reason };
      if (up.kind !== 'done') return { ...base, state: 'pending' };
      if (trouble !== undefined) throw new Error(`${name}: ${trouble}`);
      return { ...base, state: 'running', ...found, online: isOnline() };
    },
    destroy: (): void => {
      // `vagrant up` has not started for this machine, so there is no VM.
      if (readVagrantUpState(folder).kind === 'waiting') {
        removeMachineFolder(folder);
        return;
      }
      if (!isDoomed()) notBefore = 0;
      writeFileSync(destroyMark, '', { flush: true });
      void tend();
    },
    exec: async (): Promise<GuestExec> => {
      if (!isOnline() && readVagrantUpState(folder).kind === 'done') await tend();
      if (!isOnline()) throw new Error(found.reason ?? 'the VM is not connected');
      return cli.ssh('command');
    },
    close: (): void => agent?.close(),
  };
}
