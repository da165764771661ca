import { join } from 'node:path';
import { buildGuestImage, type ImageLayer } from '../../../lib/local/real/guest-image.js';
import { runProgram, runProgramOrThrow } from '../../../lib/local/real/run-program.js';
import { testFolder } from '../../support/test-folder.js';
import { bareImage } from './test-image.js';

/** What QEMU boots. */
export interface VmImage {
  readonly kernel: string;
  readonly initrd: string;
  readonly root: string;
  readonly accelerator: 'kvm' | 'tcg';
}

export const QEMU = 'qemu-system-x86_64';
export const ROOT_UUID = '0f6d1c1e-5b0a-4c57-9a52-686f6c646661';
/** Where the VM takes a script, and answers with its output and exit code. */
export const AGENT_PORT = 7001;
/** The line on the console once cloud-init has ended. */
export const BOOTED = 'cloud-init has ended';

export const KERNEL: ImageLayer = {
  name: 'kernel',
  packages: ['linux-image-cloud-amd64', 'tiny-initramfs', 'udev', 'busybox-static'],
  script: 'cp /boot/vmlinuz-* /kernel; mktirfs -o /initrd -m no -M no',
};

/** The address comes from the kernel's command line instead of DHCP, and there is no default route. */
const EC2: ImageLayer = {
  name: 'ec2',
  script: `cd /etc/systemd/system
cat >/etc/cloud/cloud.cfg.d/99-vm.cfg <<'CONFIG'
datasource_list: [Ec2]
datasource: {Ec2: {metadata_urls: ['http://169.254.169.254']}}
network: {config: disabled}
cloud_init_modules: []
cloud_config_modules: []
cloud_final_modules: [scripts_user]
CONFIG
cat >vm-network.service <<'UNIT'
[Unit]
DefaultDependencies=no
Before=cloud-init.service cloud-init-network.service network.target
[Service]
Type=oneshot
ExecStart=sh -c 'modprobe -a virtio_pci virtio_net && ip link set eth0 up && ip addr add $$(grep -oP "address=\\\\K[^ ]+" /proc/cmdline) dev eth0 && ip route add 169.254.169.254 dev eth0 && ip route add 10.0.0.0/16 dev eth0'
[Install]
WantedBy=sysinit.target
UNIT
printf '[Socket]\\nListenStream=${AGENT_PORT}\\nAccept=yes\\n[Install]\\nWantedBy=sockets.target\\n' >vm-agent.socket
echo 'read -r script; bash <(base64 -d <<<"$script") </dev/null; echo "exit $?"' >/usr/local/bin/vm-agent
printf '[Service]\\nExecStart=-bash /usr/local/bin/vm-agent\\nStandardInput=socket\\n' >vm-agent@.service
printf '[Unit]\\nDefaultDependencies=no\\nAfter=cloud-final.service\\n[Service]\\nType=oneshot\\nExecStart=echo ${BOOTED}\\nStandardOutput=journal+console\\n[Install]\\nWantedBy=multi-user.target\\n' >vm-booted.service
systemctl enable vm-network vm-agent.socket vm-booted
systemctl mask serial-getty@ttyS0.service getty.target ldconfig.service e2scrub_reap.service {apt-daily,apt-daily-upgrade,e2scrub_all,fstrim}.timer
[ -e /lib/systemd/system/cloud-init-main.service ] || systemctl mask cloud-init-local.service cloud-config.service`,
};

const KVM_PROBE_MS = 10_000;

/** Builds Debian with its cloud kernel and these layers into a disk. */
export async function buildVmImage(...layers: readonly ImageLayer[]): Promise<VmImage> {
  const lower = await buildGuestImage(bareImage(KERNEL, EC2, ...layers));
  const folder = testFolder();
  const script = `cd "$1" && mkdir merged && mount -t overlay overlay -o "lowerdir=$2" merged && cp merged/{kernel,initrd} . &&
    mke2fs -q -t ext4 -U ${ROOT_UUID} -d merged root 2G`;
  await runProgramOrThrow('unshare', ['--mount', 'bash', '-c', script, 'disk', folder, lower.join(':')]);
  const kernel = join(folder, 'kernel');
  // Inside another VM, /dev/kvm may open and still run nothing.
  const { stdout } = await runProgram(
    QEMU,
    [
      '-accel',
      'kvm',
      '-nographic',
      '-nic',
      'none',
      '-no-reboot',
      '-kernel',
      kernel,
      '-append',
      'console=ttyS0 panic=-1',
    ],
    { timeoutMs: KVM_PROBE_MS },
  );
  const accelerator = stdout.includes('Kernel panic') ? 'kvm' : 'tcg';
  return { kernel, initrd: join(folder, 'initrd'), root: join(folder, 'root'), accelerator };
}
