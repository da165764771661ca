import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { flavorScript, runFunctions } from './run-functions.js';

describe('an image is imported', () => {
  it.each([
    ['by ctr itself where it knows a transfer service', '   --local    Run import locally', ' --local'],
    ['without that flag where ctr does not know it', '   --snapshotter value', ''],
  ])('%s', (_, help, flag) => {
    const { stderr } = runFunctions(
      flavorScript('containerd/image.sh'),
      `Archive=/image.tar Snapshotter=native; timeout() { "\${@:2}"; }; have_image() { :; }
      ctr() { case $* in *--help) echo '${help}' ;; *) echo "$*" >&2 ;; esac; }
      fetch_image`,
    );
    expect(stderr).toBe(`-n holdfast image import --snapshotter native${flag} /image.tar`);
  });
});

const INSTALL = flavorScript('kubernetes/install.sh').replace(
  /(?<![\w/.#])\/(etc\/containerd|opt\/cni|usr\/lib\/cni)/g,
  './$1',
);
const CRI = 'plugins."io.containerd.grpc.v1.cri"';

const hasContainerd = spawnSync('containerd', ['--version']).status === 0;
if (!hasContainerd) console.warn('SKIPPED: "containerd on a Kubernetes node" (apt-get install containerd)');

describe.skipIf(!hasContainerd)('containerd on a Kubernetes node', () => {
  /** The settings that the real containerd has afterwards, on an image with this configuration. */
  const configured = (config: string) =>
    runFunctions(
      INSTALL,
      `mkdir -p etc/containerd; echo '${config}' >etc/containerd/config.toml
      systemctl() { :; }; lacks() { exit 1; }
      containerd() { command containerd --config "$PWD/etc/containerd/config.toml" "$@"; }
      configure_containerd && containerd config dump`,
    ).stdout;

  it.each([
    ["Debian's folder of network plugins", `version = 2\n[${CRI}.cni]\nbin_dir = "/usr/lib/cni"`],
    ["the disabled CRI plugin of Docker's package", 'disabled_plugins = ["cri"]'],
    [
      'a table for runc without options',
      `version = 2\n[${CRI}.containerd.runtimes.runc]\nruntime_type = "io.containerd.runc.v2"`,
    ],
    ['a configuration that it cannot read', '[[['],
  ])('is configured for kubelet on an image with %s', (_, config) => {
    const settings = configured(config);
    expect(settings).toContain('SystemdCgroup = true');
    expect(settings).toContain('bin_dir = "/opt/cni/bin"');
    expect(settings).toContain('disabled_plugins = []');
  });

  it("keeps the image's registry mirrors", () => {
    const settings = configured(
      `version = 2\n[${CRI}.registry.mirrors."docker.io"]\nendpoint = ["https://mirror.example"]`,
    );
    expect(settings).toContain('https://mirror.example');
    expect(settings).toContain('SystemdCgroup = true');
  });
});

it('enables systemd cgroups when containerd 2 prints no line for them', () => {
  const table = "[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc.options]";
  const { stdout } = runFunctions(INSTALL, `printf '%s\\n' "${table}" "Root = ''" | for_kubelet`);
  expect(stdout).toBe(`${table}\nSystemdCgroup = true\nRoot = ''`);
});
