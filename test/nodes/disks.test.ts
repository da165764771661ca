import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { chmodSync, mkdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { volumeId } from '../../lib/core/base/ids.js';
import { prependVolumeMountsToScript } from '../../lib/flavors/node/disks.js';
import { testFolder } from '../support/test-folder.js';
import { describeOnNodes } from './support/describe-on-nodes.js';

const MIB = 1_048_576;

const run = (program: string, ...args: readonly string[]): string => {
  const { status, stdout, stderr } = spawnSync(program, args, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`${program} ${args.join(' ')}: ${stderr}`);
  return stdout.trim();
};

/** A machine with one disk, a loop device: each boot has mounts of its own, and what is in the place of `lsblk` knows its serial number. */
const startMachine = () => {
  const root = testFolder();
  const image = join(root, 'image');
  const data = join(root, 'data');
  const tools = join(root, 'bin');
  writeFileSync(image, '');
  truncateSync(image, 64 * MIB);
  const device = run('losetup', '--find', '--show', image);
  mkdirSync(tools);
  const tool = (name: string, script: string) => {
    writeFileSync(join(tools, name), `#!/bin/sh\n${script}\n`);
    chmodSync(join(tools, name), 0o755);
  };
  tool('lsblk', `echo "${device.replace('/dev/', '')} vol0abc"`);
  tool('shutdown', `echo off >>${root}/off`);
  writeFileSync(join(root, 'fstab'), '');
  return {
    image,
    /** @param script what the flavor runs when the disk is mounted; `$DATA` is where. */
    boot: (state: 'new' | 'kept', script: string) => {
      const disk = {
        volume: volumeId('vol-0abc'),
        letter: 'p',
        mount: data,
        ...(state === 'new' && { blank: true as const }),
      };
      const text = prependVolumeMountsToScript([disk], `#!/bin/sh\necho mounted\n${script}\n`)
        .replaceAll('/var/lib/holdfast', `${root}/state`)
        .replaceAll('/etc/fstab', `${root}/fstab`)
        .replaceAll('/run/systemd/system', `${root}/no-systemd`);
      const { status, stdout, stderr } = spawnSync('unshare', ['--mount', 'bash', '-c', text], {
        encoding: 'utf8',
        env: { PATH: `${tools}:${process.env.PATH}:/usr/sbin:/sbin`, DATA: data },
      });
      return { status, said: stdout.split('mounted\n')[1]?.trim() ?? '', stderr };
    },
    /** EC2 has made the volume larger. */
    grow: (size: number) => {
      truncateSync(image, size);
      run('losetup', '--set-capacity', device);
    },
    stop: () => {
      spawnSync('chattr', ['-i', data]);
      run('losetup', '--detach', device);
    },
  };
};

/** Root may lack `CAP_SYS_RESOURCE` in a container (capabilities(7)). */
const mayResize = (): boolean => {
  const [, effective = '0'] = /CapEff:\s+(\w+)/.exec(readFileSync('/proc/self/status', 'utf8')) ?? [];
  return (BigInt(`0x${effective}`) & (1n << 24n)) !== 0n;
};

describeOnNodes('a disk that outlives its machines', () => {
  const machines: ReturnType<typeof startMachine>[] = [];
  afterEach(() => {
    for (const machine of machines.splice(0)) machine.stop();
  });
  const start = () => {
    const machine = startMachine();
    machines.push(machine);
    return machine;
  };

  it('keeps what was written', () => {
    const { boot } = start();
    const first = boot('new', 'echo precious >$DATA/file && findmnt -no FSTYPE $DATA');
    expect(first).toMatchObject({ status: 0, said: 'ext4' });
    expect(boot('kept', 'cat $DATA/file')).toMatchObject({ status: 0, said: 'precious' });
  });

  it('is formatted when it is new and reads as random bytes, as an encrypted volume does', () => {
    const { boot, image } = start();
    writeFileSync(image, randomBytes(8 * MIB), { flag: 'r+' });
    expect(boot('new', 'findmnt -no FSTYPE $DATA')).toMatchObject({ status: 0, said: 'ext4' });
  });

  // The kernel lets nobody else resize what is mounted.
  it.skipIf(!mayResize())('has its file system grow with it', () => {
    const { boot, grow } = start();
    boot('new', 'true');
    grow(128 * MIB);
    expect(Number(boot('kept', 'df --output=size -k $DATA | tail -n 1').said)).toBeGreaterThan(100 * 1024);
  });

  it('is not written to when it should hold data and reads as zeros', () => {
    const { boot, image } = start();
    const { status, stderr } = boot('kept', 'echo served');
    expect(status).toBe(1);
    expect(stderr).toContain('is blank, but is not a new volume');
    expect(readFileSync(image).every((byte) => byte === 0)).toBe(true);
  });
}, ['losetup', 'mkfs.ext4', 'resize2fs', 'blkid', 'findmnt']);
