import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { packedUserData } from '../../lib/core/spec/user-data.js';
import { buildBootScript } from '../../lib/flavors/node/boot-script.js';
import { testFolder } from '../support/test-folder.js';

const UNITS = ['holdfast-etcd', 'mariadb', 'containerd', 'kubelet', 'nats', 'ssh'];

const PACKAGES = [
  'mariadb-server',
  'galera-4',
  'docker.io',
  'containerd',
  'kubelet',
  'etcd-server',
  'openssl',
];

/** Runs a boot script without parts, on a machine whose `/etc` has only this folder. @returns the folder's real path. */
const writtenTo = (path: string, flavor: string): string => {
  const root = testFolder();
  mkdirSync(root + path, { recursive: true });
  spawnSync('bash', ['-c', buildBootScript(flavor, {}).replaceAll('/etc/', `${root}/etc/`)]);
  return root + path;
};

/** Evaluates a boot script's files as needrestart does. */
const exempted = (flavor: string): string => {
  const folder = writtenTo('/etc/needrestart/conf.d', flavor);
  expect(readdirSync(folder)).toEqual([expect.stringMatching(/\.conf$/)]);
  const program = `do $_ // die $@ for <${folder}/*.conf>; my $rc = $nrconf{override_rc};
    print join ' ', grep { my $unit = "$_.service"; grep { $unit =~ /$_/ && !$rc->{$_} } keys %$rc } @ARGV`;
  return spawnSync('perl', ['-e', program, ...UNITS], { encoding: 'utf8' }).stdout;
};

describe('a boot script', () => {
  it.each([
    ['kubernetes/worker', 'holdfast-etcd mariadb containerd kubelet'],
    ['cluster', 'holdfast-etcd mariadb containerd kubelet nats'],
  ])('of %s exempts from needrestart: %s', (flavor, units) => {
    expect(exempted(flavor)).toBe(units);
  });

  it.each([
    ['mysql', 'mariadb-server galera-4'],
    ['swarm/worker', 'docker.io containerd'],
    ['kubernetes/manager', 'containerd kubelet'],
    ['containerd', 'containerd'],
    ['etcd', ''],
  ])('of %s exempts from unattended-upgrades: %s', (flavor, packages) => {
    const folder = writtenTo('/etc/apt/apt.conf.d', flavor);
    const text = readdirSync(folder).map((file) => readFileSync(`${folder}/${file}`, 'utf8'));
    const [, pattern = '$'] =
      /^Unattended-Upgrade::Package-Blacklist \{ "(.+)"; \};$/m.exec(text.join('')) ?? [];
    expect(PACKAGES.filter((name) => name.match(`^${pattern}`)).join(' ')).toBe(packages);
  });

  it('keeps the exemption in a script of any length', () => {
    const noise = createHash('shake256', { outputLength: 18_000 }).update('').digest('base64');
    const packed = (length: number) => packedUserData(buildBootScript('cluster', {}, noise.slice(0, length)));
    const sizes = Array.from({ length: 100 }, (_, at) => packed(20_000 + at * 20));
    expect(new Set(sizes.map(({ length }) => length <= 16_384))).toEqual(new Set([true, false]));
    expect(sizes.filter((it) => !gunzipSync(it).includes('needrestart'))).toEqual([]);
  });
});
