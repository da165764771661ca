import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { createCgroups, removeCgroups } from '../../../lib/local/real/cgroups.js';
import type { AttachedDisk } from '../../../lib/local/real/real-disks.js';
import type { RealInstance, RealInstanceSettings } from '../../../lib/local/real/real-instance.js';
import { runProgram, runProgramOrThrow } from '../../../lib/local/real/run-program.js';
import { AGENT_PORT, BOOTED, QEMU, ROOT_UUID, type VmImage } from './vm-image.js';

/**
 * The emulator's cache of translated code can grow to 1 GiB. With the guest's memory, that exceeds an instance's limit, and the kernel
 * kills QEMU. `tb-size` limits the cache, in MiB (qemu-system(1), "-accel").
 */
const ACCELERATORS = { kvm: 'kvm', tcg: 'tcg,tb-size=512' } as const;

/** An instance in QEMU, as Nitro shows it: NVMe disks with the volume's id as serial number, and a power button. */
export const vmInstance = (image: VmImage, parts: RealInstanceSettings): RealInstance => {
  const { host, id, disk, address } = parts;
  const link = `vm${parts.number}`;
  const [root, log] = [join(disk, 'root'), join(disk, 'console')];
  const ip = address.replace(/\/.*/, '');
  const mac = ['06', '00', ...ip.split('.').map((part) => Number(part).toString(16).padStart(2, '0'))].join(
    ':',
  );
  // cloud-init knows EC2 by a UUID and a serial number that are equal and begin with "ec2".
  const uuid = `ec2${randomUUID().slice(3)}`;
  let qemu: ChildProcess | undefined;
  let ended: Promise<unknown> = Promise.resolve();
  let disks: readonly AttachedDisk[] = [];
  let isOn = false;
  let isHalting = false;
  let bootBegan = 0;
  let problems = '';

  const written = () => (existsSync(log) ? readFileSync(log, 'utf8') : '');
  const hasBooted = () => qemu !== undefined && written().includes(BOOTED, bootBegan);
  const monitor = (command: string) => void qemu?.stdin?.write(`${command}\n`);
  const driveOf = ({ name, device }: AttachedDisk) => `file=${device},format=raw,if=none,id=${name}`;
  const deviceOf = ({ name, serial }: AttachedDisk) => `nvme,drive=${name},serial=${serial}`;

  const start = async () => {
    isOn = true;
    if (!existsSync(root)) {
      mkdirSync(disk, { recursive: true });
      await runProgramOrThrow('cp', ['--sparse=always', image.root, root]);
      await host.run('bash', '-c', `ip tuntap add ${link} mode tap && ip link set ${link} master lan up`);
    }
    bootBegan = written().length;
    const options = [
      ['-accel', ACCELERATORS[image.accelerator]],
      ['-m', '512', '-nodefaults', '-display', 'none', '-no-reboot'],
      ['-kernel', image.kernel, '-initrd', image.initrd],
      ['-append', `root=UUID=${ROOT_UUID} rw console=ttyS0 net.ifnames=0 mitigations=off address=${address}`],
      [
        '-smbios',
        `type=1,uuid=${uuid},serial=${uuid}`,
        '-smbios',
        `type=2,asset=${id}`,
        '-device',
        'virtio-rng-pci',
      ],
      [
        '-netdev',
        `tap,id=net,ifname=${link},script=no,downscript=no`,
        '-device',
        `virtio-net-pci,netdev=net,mac=${mac},romfile=`,
      ],
      ['-chardev', `file,id=log,path=${log},append=on`, '-serial', 'chardev:log', '-monitor', 'stdio'],
      ...[{ name: 'root', serial: 'vol0root', device: root }, ...disks].map((one) => [
        '-drive',
        driveOf(one),
        '-device',
        deviceOf(one),
      ]),
    ];
    const groups = createCgroups(parts.world, id, parts.limits).map(
      (group) => `echo 0 >${group}/cgroup.procs`,
    );
    const enter = `${groups.join(' && ')} && exec nsenter "$@"`;
    qemu = spawn('sh', ['-c', enter, 'vm', ...host.inside, QEMU, ...options.flat()], {
      stdio: ['pipe', 'ignore', 'pipe'],
    });
    qemu.stdin?.on('error', () => {});
    qemu.stderr?.on('data', (chunk: Buffer) => {
      problems += chunk.toString('utf8');
    });
    ended = once(qemu, 'exit').then(() => {
      qemu = undefined;
      if (isHalting) return;
      isOn = false;
      parts.onShutDown();
    });
  };
  const halt = async (ask: () => unknown) => {
    isHalting = true;
    await ask();
    await ended;
    isHalting = false;
  };
  const turnOff = async (command: string) => {
    await halt(() => monitor(command));
    isOn = false;
  };
  const run: RealInstance['run'] = async (script, timeoutMs) => {
    if (qemu === undefined) throw new Error(`instance ${id} is off`);
    const send = `exec 3<>/dev/tcp/${ip}/${AGENT_PORT} && echo ${Buffer.from(script).toString('base64')} >&3 && cat <&3`;
    const ran = await runProgram('nsenter', [...host.inside, 'bash', '-c', send], { timeoutMs });
    const [, stdout = ran.stdout, code = '255'] = /^(.*)exit (\d+)\n$/s.exec(ran.stdout) ?? [];
    return { ...ran, stdout, exitCode: Number(code) };
  };

  let shuttingDown: Promise<void> = Promise.resolve();
  return {
    id,
    get pid() {
      return qemu?.pid;
    },
    get isOn() {
      return isOn;
    },
    get isReachable() {
      return hasBooted();
    },
    get hasBooted() {
      return hasBooted();
    },
    boot: (attached) => {
      disks = attached;
      return start();
    },
    reboot: async (without = []) => {
      await halt(() => run('systemctl reboot', 60_000));
      disks = disks.filter(({ serial }) => !without.includes(serial));
      await start();
    },
    shutDown: () => {
      shuttingDown = turnOff('system_powerdown');
      return shuttingDown;
    },
    powerOff: () => turnOff('quit'),
    attach: async (one) => {
      if (disks.some(({ name }) => name === one.name)) return;
      disks = [...disks, one];
      monitor(`drive_add 0 ${driveOf(one)}\ndevice_add ${deviceOf(one)}`);
    },
    connect: async (on) => void (await host.run('ip', 'link', 'set', link, on ? 'up' : 'down')),
    run,
    console: () => problems + written(),
    remove: async () => {
      await shuttingDown;
      await turnOff('quit');
      await host.run('bash', '-c', `ip link del ${link}; true`);
      removeCgroups(parts.world, id);
      rmSync(disk, { recursive: true, force: true });
    },
  };
};
