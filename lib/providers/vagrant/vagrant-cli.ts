import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { shellQuoted } from '../../plugin/instances/node-script.js';
import type { GuestExec } from '../guest/guest-process.js';

export type VagrantUpState =
  | { readonly kind: 'waiting' | 'running' | 'done' }
  | { readonly kind: 'failed'; readonly reason: string };

/** The shell command for `vagrant up`. It writes its outcome to a file, so that it does not depend on the process that started it. */
const UP = 'vagrant up --no-provision "$@" >up.log 2>up.err; echo $? >up.new && mv up.new up.exit';

const COMMAND_MS = 600_000;
const SSH_OPTIONS = ['BatchMode=yes', 'ConnectTimeout=60', 'ServerAliveInterval=15', 'ServerAliveCountMax=6'];

/** Runs Vagrant and ssh for the machine in one folder. */
export function vagrantCli(folder: string, given: NodeJS.ProcessEnv, signal: AbortSignal) {
  // These two variables are dropped, because they would make all machines share one Vagrantfile or one VM.
  const { VAGRANT_VAGRANTFILE: _file, VAGRANT_DOTFILE_PATH: _state, ...inherited } = given;
  const options = {
    cwd: folder,
    env: { ...inherited, VAGRANT_CWD: folder, VAGRANT_CHECKPOINT_DISABLE: '1' },
  };
  const vagrant = (...args: readonly string[]): Promise<string> =>
    new Promise((resolve, reject) => {
      execFile('vagrant', args, { ...options, signal, timeout: COMMAND_MS }, (error, stdout, stderr) => {
        if (error === null) resolve(stdout);
        else reject(new Error(`vagrant ${args[0]} failed: ${oneLine(stderr || stdout) || error.message}`));
      });
    });
  return {
    /** Resolves when `vagrant up` has ended. It goes on when this process ends. */
    up: async (provider: string | undefined): Promise<void> => {
      const args = ['-c', UP, 'up', ...(provider === undefined ? [] : ['--provider', provider])];
      const child = spawn('/bin/sh', args, { ...options, detached: true, stdio: 'ignore' });
      if (child.pid !== undefined) writeFileSync(join(folder, 'up.pid'), String(child.pid));
      child.unref();
      await once(child, 'exit', { signal });
    },
    /** Vagrant's state, such as `running`, `poweroff` or `not_created`. */
    status: async (): Promise<string> => {
      const lines = (await vagrant('status', '--machine-readable')).split('\n');
      const state = lines.map((line) => line.split(',')).find(([, , type]) => type === 'state')?.[3];
      if (state === undefined) throw new Error('vagrant status reported no state');
      return state.trim();
    },
    destroy: () => vagrant('destroy', '--force'),
    /** Runs before each connection, because a forwarded port can move to another VM. */
    refreshSshConfig: async (): Promise<void> => {
      const config = await vagrant('ssh-config', '--host', 'guest');
      writeFileSync(join(folder, 'ssh-config'), config.slice(Math.max(0, config.indexOf('Host guest'))));
    },
    /** Commands share the agent's connection. The socket's path is relative, because a full one may be too long. */
    ssh:
      (role: 'agent' | 'command'): GuestExec =>
      (argv) => {
        const shared = ['ControlPath=ssh.sock', `ControlMaster=${role === 'agent' ? 'auto' : 'no'}`];
        const flags = [...SSH_OPTIONS, ...shared].flatMap((option) => ['-o', option]);
        const line = ['sudo', '-n', '-H', ...argv].map(shellQuoted).join(' ');
        return spawn('ssh', ['-F', 'ssh-config', '-T', ...flags, 'guest', line], options);
      },
  };
}

/** Returns the progress of `vagrant up` in a folder, whichever process started it. */
export function readVagrantUpState(folder: string): VagrantUpState {
  const read = (name: string) =>
    existsSync(join(folder, name)) ? readFileSync(join(folder, name), 'utf8') : '';
  // The process is checked first: it writes its outcome before it ends.
  const pid = Number(read('up.pid'));
  const isRunning = pid > 0 && isSinceBoot(join(folder, 'up.pid')) && isAlive(pid);
  const exit = read('up.exit').trim();
  if (exit === '0') return { kind: 'done' };
  if (exit !== '')
    return { kind: 'failed', reason: `vagrant up failed: ${oneLine(read('up.err') || read('up.log'))}` };
  if (isRunning) return { kind: 'running' };
  return pid > 0 ? { kind: 'failed', reason: 'vagrant up was interrupted' } : { kind: 'waiting' };
}

const isSinceBoot = (file: string): boolean => statSync(file).mtimeMs > Date.now() - uptime() * 1000;

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

/** Reduces Vagrant's error output to one line. Its errors are paragraphs, which follow the warnings of its libraries. */
const oneLine = (text: string): string =>
  text
    .split('\n')
    .filter((line) => !/warning/i.test(line))
    .join(' ')
    .replace(/\s+/g, ' ')
    .trim()
    .slice(0, 1_000);
