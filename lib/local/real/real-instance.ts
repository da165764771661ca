import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { unpackedUserData } from '../cloud-init.js';
import { type CgroupLimits, createCgroups, removeCgroups } from './cgroups.js';
import type { ImageOverlayFolders } from './guest-image.js';
import { removeDiskFolder } from './leftovers.js';
import { hostNameOf } from './metadata-service.js';
import type { AttachedDisk } from './real-disks.js';
import { firstOutputLine, type NamespaceHost } from './real-host.js';
import { killQuietly, type ProgramResult, runProgram, runProgramOrThrow } from './run-program.js';

/** The configuration of a machine. Its disk survives stops, until the machine is removed. */
export interface RealInstanceSettings {
  readonly host: NamespaceHost;
  /** The name that separates this process's cgroups from others'. */
  readonly world: string;
  readonly id: string;
  /** The folder with the instance's disk. */
  readonly disk: string;
  /** A serial number for the network link, whose name must be short. */
  readonly number: number;
  /** The address with its prefix length. */
  readonly address: string;
  /** The only networks that the instance can reach. */
  readonly networks: readonly string[];
  readonly limits: CgroupLimits;
  /** The environment of the user data and of commands. */
  readonly environment: Readonly<Record<string, string>>;
  /** Maps paths in the instance to paths on this machine. */
  readonly files: Readonly<Record<string, string>>;
  /** The raw user data, which may be compressed. */
  readonly userData: Buffer;
  /** With an image, the instance boots systemd and cloud-init. Without one, it runs the user data at each boot, over the host's own root. */
  readonly image?: ImageOverlayFolders | undefined;
  /** Called when the instance has powered itself off. */
  readonly onShutDown: () => void;
}

/** An instance that executes its user data. */
export interface RealInstance {
  readonly id: string;
  /** The host's process ID of the instance's init process; `undefined` while the instance is off or between two boots. */
  readonly pid: number | undefined;
  /** Whether the instance is on: from a boot until it is off, also during a reboot. */
  readonly isOn: boolean;
  /** Whether its agent runs and its network is connected. */
  readonly isReachable: boolean;
  /** Whether cloud-init, or the user data, has finished since the last boot. */
  readonly hasBooted: boolean;
  boot(disks: readonly AttachedDisk[]): Promise<void>;
  /** A clean reboot; resolves when the next boot has begun. @param without serial numbers of disks that do not come back. */
  reboot(without?: readonly string[]): Promise<void>;
  /** Like the power button: systemd stops its units first. Resolves when the instance is off. */
  shutDown(): Promise<void>;
  /** Like pulling the plug; resolves when everything in it is gone. */
  powerOff(): Promise<void>;
  attach(disk: AttachedDisk): Promise<void>;
  connect(on: boolean): Promise<void>;
  /**
   * Runs a bash script with a timeout, once the agent is running.
   * @throws when the instance is off.
   */
  run(script: string, timeoutMs: number): Promise<ProgramResult>;
  /** The boot output so far. */
  console(): string;
  /** Powers the instance off, and removes its link and disk. */
  remove(): Promise<void>;
}

const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const LOGS = ['var/log/console.log', 'var/log/cloud-init-output.log', 'var/log/holdfast.log'];
/** SIGRTMIN+4 and SIGRTMIN+5; systemd(1), "Signals". */
const SIGNALS = { powerOff: 38, reboot: 39 };
/** A shutdown that takes longer is forced. */
const SHUTDOWN_MS = 120_000;
const INSTANCE_POLL_MS = 50;

/** An instance in Linux namespaces. */
export function realInstance(parts: RealInstanceSettings): RealInstance {
  const { host, world, id, disk, image } = parts;
  const link = `vm${parts.number}`;
  let pid: number | undefined;
  let isOn = false;
  let disks: readonly AttachedDisk[] = [];
  let ended: Promise<unknown> = Promise.resolve();
  let queue: Promise<unknown> = Promise.resolve();
  /** Whether the init process is ending because this code has asked it to. */
  let isHalting = false;
  let connected = true;
  let commands = 0;
  let problem = '';

  /** Runs boots and halts one at a time, so that they do not overlap. */
  const inTurn = (act: () => Promise<void>): Promise<void> => {
    const acting = queue.then(act);
    queue = acting.catch(() => {});
    return acting;
  };
  const has = (file: string) => pid !== undefined && existsSync(`${rootOf(pid)}/run/holdfast/${file}`);
  const hasAgent = () => (image === undefined ? pid !== undefined : has('agent'));

  const prepareDisk = () => {
    const write = (name: string, lines: readonly string[]) =>
      writeFileSync(join(disk, name), lines.map((line) => `${line}\n`).join(''));
    mkdirSync(join(disk, 'files'), { recursive: true, mode: 0o755 });
    for (const [path, source] of Object.entries(parts.files)) {
      const target = join(disk, 'files', path);
      mkdirSync(dirname(target), { recursive: true });
      if (!existsSync(target)) cpSync(source, target, { recursive: true });
    }
    writeFileSync(join(disk, 'user-data'), image ? parts.userData : unpackedUserData(parts.userData));
    if (image) write('image', [image.join(':')]);
    const environment = Object.entries({ PATH, LANG: 'C.UTF-8', ...parts.environment });
    write(
      'environment',
      environment.map(([name, value]) => `${name}='${value}'`),
    );
    write(
      'volumes',
      disks.map(({ name, serial, device }) => `${name} ${serial} ${device}`),
    );
    // The cgroups are created again, so that a new boot finds none that the last one has created.
    removeCgroups(world, id);
    write('cgroups', createCgroups(world, id, parts.limits));
  };

  /** @param signal asks systemd to shut down. Without it, or without systemd, the instance is killed. */
  const halt = async (signal?: number) => {
    const running = pid;
    if (running === undefined) return void (await ended);
    isHalting = true;
    const isClean = signal !== undefined && image !== undefined;
    // A process 1 ignores signals until it has handlers for them.
    const ask = () => killQuietly(running, isClean ? signal : 'SIGKILL');
    const asking = setInterval(() => hasAgent() && ask(), 10 * INSTANCE_POLL_MS);
    const late = setTimeout(() => killQuietly(running), SHUTDOWN_MS);
    if (!isClean) pid = undefined;
    ask();
    await ended;
    clearInterval(asking);
    clearTimeout(late);
    isHalting = false;
  };
  const turnOff = (signal?: number) =>
    inTurn(async () => {
      await halt(signal);
      isOn = false;
    });

  /** reboot(2) ends process 1 of a namespace with SIGHUP for a restart, and with SIGINT for a halt. */
  const onEnd = (_code: number | null, signal: NodeJS.Signals | null) => {
    pid = undefined;
    if (isHalting) return;
    if (signal === 'SIGHUP') return void inTurn(async () => (isOn ? start() : undefined)).catch(() => {});
    isOn = false;
    if (signal === 'SIGINT') parts.onShutDown();
  };

  const start = async () => {
    isOn = true;
    try {
      prepareDisk();
      await host.run('bash', host.script('plug-in.sh'), id, link, parts.address, ...parts.networks);
      connected = true;
      const child = spawn(
        'nsenter',
        [
          ...host.inside,
          ...['bash', host.script('power-on.sh'), id, disk, hostNameOf(parts.address.replace(/\/.*/, ''))],
          host.script(image ? 'inside-systemd.sh' : 'inside.sh'),
        ],
        { stdio: ['ignore', 'pipe', 'pipe'], detached: true },
      );
      ended = once(child, 'exit').catch(() => {});
      pid = Number(await firstOutputLine(child, `instance ${id}`));
      child.once('exit', onEnd);
    } catch (error) {
      isOn = false;
      problem = error instanceof Error ? error.message : String(error);
      throw error;
    }
  };

  return {
    id,
    get pid() {
      return pid;
    },
    get isOn() {
      return isOn;
    },
    get isReachable() {
      return connected && hasAgent();
    },
    get hasBooted() {
      return has('user-data-ended');
    },
    boot: (attached) =>
      inTurn(async () => {
        await halt();
        disks = attached;
        await start();
      }),
    reboot: (without = []) =>
      inTurn(async () => {
        await halt(SIGNALS.reboot);
        disks = disks.filter(({ serial }) => !without.includes(serial));
        await start();
      }),
    shutDown: () => turnOff(SIGNALS.powerOff),
    powerOff: () => turnOff(),
    attach: (one) =>
      inTurn(async () => {
        disks = [...disks.filter(({ name }) => name !== one.name), one];
        if (pid === undefined) return;
        await runProgramOrThrow('bash', [
          host.script('plug-disk.sh'),
          rootOf(pid),
          one.name,
          one.serial,
          one.device,
        ]);
      }),
    connect: async (on) => {
      await host.run('ip', 'link', 'set', link, on ? 'up' : 'down');
      connected = on;
    },
    run: async (script, timeoutMs) => {
      await queue;
      while (isOn && !hasAgent()) await pause(INSTANCE_POLL_MS);
      if (pid === undefined) throw new Error(`instance ${id} is off`);
      commands += 1;
      const path = `/run/holdfast/command-${commands}`;
      writeFileSync(`${rootOf(pid)}${path}`, script, { mode: 0o700 });
      return runProgram('bash', [host.script('enter.sh'), String(pid), disk, path], { timeoutMs });
    },
    console: () =>
      [problem, ...LOGS.map((path) => textOf(join(disk, 'upper', path)))]
        .filter((text) => text !== '')
        .join('\n'),
    remove: async () => {
      await turnOff();
      await host.run('bash', '-c', `ip link del ${link}; ip netns del ${id}; true`);
      removeCgroups(world, id);
      removeDiskFolder(disk);
    },
  };
}

const rootOf = (pid: number): string => `/proc/${pid}/root`;

const textOf = (path: string): string => (existsSync(path) ? readFileSync(path, 'utf8') : '');
