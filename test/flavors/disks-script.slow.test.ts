import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { volumeId } from '../../lib/core/base/ids.js';
import { prependVolumeMountsToScript } from '../../lib/flavors/node/disks.js';
import { testFolder } from '../support/test-folder.js';
import { atari, headOf, signatureOf, USED_DISKS } from './used-disks.js';

const MIB = 1_048_576;
const HAS_TOOLS = spawnSync('mkfs.ext4', ['-V']).status === 0 && spawnSync('blkid', ['-V']).status === 0;

/**
 * A machine whose disks are files: the script runs with the real `mkfs.ext4`, `blkid`, `fsck` and `cmp`, and with stand-ins for what
 * only root may do.
 */
const machine = ({ systemd = false } = {}) => {
  const root = testFolder();
  const tools = join(root, 'bin');
  mkdirSync(tools);
  const tool = (name: string, script: string) => {
    writeFileSync(join(tools, name), `#!/bin/bash\n${script}\n`);
    chmodSync(join(tools, name), 0o755);
  };
  const log = join(root, 'log');
  for (const name of ['mount', 'shutdown', 'systemctl']) tool(name, `echo "${name} $*" >>${log}`);
  for (const name of ['chattr', 'sync']) tool(name, '');
  tool('systemd-escape', 'echo data.mount');
  tool('lsblk', `cat ${root}/disks`);
  writeFileSync(join(root, 'fstab'), '');
  writeFileSync(join(root, 'disks'), '');
  writeFileSync(log, '');
  if (systemd) mkdirSync(join(root, 'units'));
  return {
    root,
    tool,
    disk: (name: string, serial: string, content: Buffer = Buffer.alloc(8 * MIB)): string => {
      const path = join(root, name);
      writeFileSync(path, content);
      writeFileSync(join(root, 'disks'), `..${path} ${serial}\n`, { flag: 'a' });
      return path;
    },
    boot: (state: 'new' | 'kept', id = 'vol-0abc') => {
      const mount = `${root}/data`;
      const disk = {
        volume: volumeId(id),
        letter: 'p',
        mount,
        ...(state === 'new' && { blank: true as const }),
      };
      const script = prependVolumeMountsToScript([disk], `#!/bin/sh\necho served >>${log}\n`)
        .replaceAll('/var/lib/holdfast', `${root}/state`)
        .replaceAll('/etc/fstab', `${root}/fstab`)
        .replaceAll('/dev/xvd', `${root}/xvd`)
        .replace('[ -b ', '[ -f ')
        .replaceAll(/\/(?:run|etc)\/systemd\/system/g, `${root}/units`);
      const { status, stderr } = spawnSync('bash', ['--norc', '-c', script], {
        encoding: 'utf8',
        env: { PATH: `${tools}:${process.env.PATH}:/usr/sbin:/sbin` },
      });
      const done = readFileSync(log, 'utf8');
      writeFileSync(log, '');
      return { status, stderr, done };
    },
    file: (name: string) => readFileSync(join(root, name), 'utf8'),
  };
};

describe.skipIf(!HAS_TOOLS)('the script that mounts disks', () => {
  it('formats a new disk once, mounts it by its serial number, and then runs the script', () => {
    const { boot, disk, file, root } = machine();
    const other = disk('nvme2n1', 'vol0def');
    const own = disk('nvme1n1', 'vol0abc');
    const first = boot('new');
    expect([first.status, first.stderr]).toEqual([0, expect.stringContaining('formats vol-0abc')]);
    expect(first.done).toMatch(new RegExp(`mount .*${own} ${root}/data\n.*served\n$`, 's'));
    expect(readFileSync(other).every((byte) => byte === 0)).toBe(true);
    const [uuid] = /UUID=[0-9a-f-]{36}/.exec(file('fstab')) ?? [];
    const second = boot('new');
    expect(second.stderr).not.toContain('formats');
    expect(file('fstab').match(/UUID=[0-9a-f-]{36}/g)).toEqual([uuid]);
  });

  it.each([
    ['finds it by its letter on Xen, beside an NVMe instance store as on i3', 'nvme0n1 AWS1B2C3D4E5', true],
    ['does not trust the letter where volumes have serial numbers', 'nvme0n1 vol0def', false],
  ])('%s', (_, other, isMounted) => {
    const { boot, root, tool } = machine();
    tool('lsblk', `echo xvda; echo xvdp; echo ${other}`);
    tool('sleep', 'kill $PPID');
    writeFileSync(join(root, 'xvdp'), Buffer.alloc(8 * MIB));
    expect(boot('new').done.includes(`mount ${root}/xvdp `)).toBe(isMounted);
  });

  it('neither checks a volume that is mounted already, nor marks it as immutable', () => {
    const { boot, disk, root, tool } = machine();
    disk('nvme1n1', 'vol0abc');
    boot('new');
    for (const name of ['mountpoint', 'findmnt']) tool(name, 'true');
    for (const name of ['chattr', 'fsck']) tool(name, `echo ${name} >>${root}/log; exit 8`);
    expect(boot('kept')).toMatchObject({ status: 0, done: 'served\n' });
  });

  it('turns the machine off when a disk with data reads as zeros, and writes nothing', () => {
    const { boot, disk } = machine();
    const own = disk('nvme1n1', 'vol0abc');
    const { status, stderr, done } = boot('kept');
    expect(status).toBe(1);
    expect(stderr).toContain('is blank, but is not a new volume');
    expect(done).toBe('shutdown -h now\n');
    expect(readFileSync(own).every((byte) => byte === 0)).toBe(true);
  });

  it('formats a new disk of random bytes, as an encrypted volume is, and keeps its data while it is still marked new', () => {
    const { boot, disk } = machine();
    disk('nvme1n1', 'vol0abc', randomBytes(8 * MIB));
    expect(boot('new')).toMatchObject({ status: 0, stderr: expect.stringContaining('formats vol-0abc') });
    expect(boot('new')).toMatchObject({ status: 0, stderr: expect.not.stringContaining('formats') });
  });

  it('formats random bytes that look like an Atari partition table', () => {
    const { boot, disk } = machine();
    const own = disk('nvme1n1', 'vol0abc', atari());
    expect(signatureOf(own)).toBe('atari');
    expect(boot('new')).toMatchObject({ status: 0, stderr: expect.stringContaining('formats vol-0abc') });
    expect(signatureOf(own)).toBe('ext4');
  });

  it('does not format random bytes on a disk that is not new', () => {
    const { boot, disk } = machine();
    const content = randomBytes(8 * MIB);
    const own = disk('nvme1n1', 'vol0abc', content);
    expect(boot('kept')).toMatchObject({ status: 1, done: 'shutdown -h now\n' });
    expect(readFileSync(own).equals(content)).toBe(true);
  });

  it.each(USED_DISKS)(
    'writes nothing to a disk that is marked new and holds $title',
    ({ signature, make }) => {
      const { boot, disk, tool } = machine();
      tool('mount', 'exit 32');
      const own = disk('nvme1n1', 'vol0abc', randomBytes(8 * MIB));
      make(own);
      expect(signatureOf(own)).toBe(signature);
      const before = [statSync(own).mtimeMs, headOf(own)];
      const { status, stderr, done } = boot('new');
      expect([status, done]).toEqual([1, 'shutdown -h now\n']);
      expect(stderr).not.toContain('formats');
      expect([statSync(own).mtimeMs, headOf(own)]).toEqual(before);
    },
  );

  it.each([
    ['blkid finds several signatures', 'blkid', 'exit 8'],
    ['blkid cannot read the disk', 'blkid', 'echo "error: Input/output error" >&2; exit 2'],
    [
      'the disk cannot be read to the end of its first megabyte',
      'head',
      `/usr/bin/head -c ${MIB} "$3"; exit 1`,
    ],
    ['gzip is missing', 'gzip', 'exit 127'],
  ])('formats nothing when %s', (_, name, script) => {
    const { boot, disk, tool } = machine();
    const content = randomBytes(8 * MIB);
    const own = disk('nvme1n1', 'vol0abc', content);
    tool(name, script);
    expect(boot('new').status).toBe(1);
    expect(readFileSync(own).equals(content)).toBe(true);
  });

  it('formats no disk that holds anything, known or not', () => {
    const { boot, disk, root } = machine();
    const own = disk('nvme1n1', 'vol0abc');
    const content = Buffer.alloc(8 * MIB);
    content.write('nobody knows this format', 4096);
    writeFileSync(own, content);
    const { status, stderr, done } = boot('new');
    expect([status, done]).toEqual([1, 'shutdown -h now\n']);
    expect(stderr).toContain('no file system that can be read');
    expect(readFileSync(own).equals(content)).toBe(true);
    expect(existsSync(join(root, 'state/boot'))).toBe(false);
  });

  it('turns the machine off when files that a service wrote before the mount cannot be saved', () => {
    const { boot, disk, root, tool } = machine();
    disk('nvme1n1', 'vol0abc');
    mkdirSync(join(root, 'data'));
    writeFileSync(join(root, 'data/entries'), 'acknowledged');
    // After the start of process 1, whenever that was.
    utimesSync(join(root, 'data/entries'), 4e9, 4e9);
    tool('tar', 'echo half >"$2"; exit 2');
    const { status, stderr, done } = boot('new');
    expect([status, done]).toEqual([1, expect.stringMatching(/shutdown -h now\n$/)]);
    expect(stderr).toContain('cannot take the files');
    expect(readdirSync(join(root, 'data/lost+found'))).toEqual([]);
  });

  it('powers off on later boots unless the volume is mounted, even if the first boot was killed while waiting', () => {
    const { boot, file, root, tool } = machine({ systemd: true });
    tool('sleep', 'kill $PPID');
    expect(boot('new').done).toBe('systemctl enable holdfast-unmounted.service\n');
    const [, command = ''] = /^ExecStart=(.*)$/m.exec(file('units/holdfast-unmounted.service')) ?? [];
    const laterBoot = () => {
      writeFileSync(join(root, 'log'), '');
      spawnSync('/bin/sh', ['-c', command], { env: { PATH: `${root}/bin:${process.env.PATH}` } });
      return file('log');
    };
    expect(laterBoot()).toMatch(/^systemctl start .* poweroff.target\n$/);
    tool('mountpoint', 'true');
    expect(laterBoot()).toBe('');
    // An instance that was launched from an image of this one has another asset tag.
    tool('mountpoint', 'false');
    tool('cat', 'echo i-0another');
    expect(laterBoot()).toBe('');
  });

  it('gives systemd a program that names its interpreter, to grow file systems', () => {
    const { boot, disk, file, root } = machine({ systemd: true });
    disk('nvme1n1', 'vol0abc');
    boot('new');
    expect(file('units/holdfast-grow.service')).toContain(`ExecStart=${root}/state/grow\n`);
    expect(file('state/grow')).toMatch(/^#!\/bin\/bash\n/);
  });
});
