import { buildGuestImage, type ImageLayer } from '../../../lib/local/real/guest-image.js';
import { install } from '../../nodes/support/install-packages.js';
import { KERNEL } from '../../nodes/support/vm-image.js';
import { eventually, isolatedHost } from './isolated-host.js';

export const installVagrant = (): void =>
  install({
    'dnsmasq-base': '/usr/sbin/dnsmasq',
    iptables: '/usr/sbin/iptables',
    'libvirt-clients': '/usr/bin/virsh',
    'libvirt-daemon-system': '/etc/libvirt/libvirtd.conf',
    mmdebstrap: '/usr/bin/mmdebstrap',
    'openssh-client': '/usr/bin/ssh',
    'qemu-system-x86': '/usr/bin/qemu-system-x86_64',
    'qemu-utils': '/usr/bin/qemu-img',
    tini: '/usr/bin/tini',
    vagrant: '/usr/bin/vagrant',
    'vagrant-libvirt': '/usr/share/doc/vagrant-libvirt/copyright',
  });

export const VAGRANT_PROGRAMS = ['vagrant', 'libvirtd', 'qemu-system-x86_64', 'qemu-img'];

/** What Vagrant expects of a box: its user with sudo, sshd, and DHCP on the first interface. */
const BOX: ImageLayer = {
  name: 'vagrant',
  packages: ['openssh-server', 'sudo'],
  script: `useradd --create-home --shell /bin/bash vagrant
echo 'vagrant ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/vagrant
echo box >/etc/hostname
printf '[Match]\\nName=eth0\\n[Network]\\nDHCP=ipv4\\n[DHCPv4]\\nClientIdentifier=mac\\nUseDNS=no\\nUseGateway=no\\n' >/etc/systemd/network/eth0.network
touch /etc/cloud/cloud-init.disabled
systemctl enable systemd-networkd
systemctl mask getty.target serial-getty@ttyS0.service ldconfig.service e2scrub_reap.service systemd-logind.service \\
  systemd-networkd-wait-online.service {apt-daily,apt-daily-upgrade,e2scrub_all,fstrim}.timer
mktirfs -o /initrd -m no -M no --include-modules=virtio_blk "$(ls /lib/modules)"`,
};

const ROOT_UUID = '0f6d1c1e-5b0a-4c57-9a52-76616772616e';

/** The box carries kernel and initrd, so its disk needs no boot loader. */
const boxVagrantfile = (driver: string) => `Vagrant.configure('2') do |config|
  config.vm.boot_timeout = 1800
  config.ssh.private_key_path = File.join(__dir__, 'key')
  config.ssh.insert_key = false
  config.ssh.connect_timeout = 120
  config.vm.allow_fstab_modification = false
  config.vm.guest = :debian
  config.vm.provider :libvirt do |libvirt|
    libvirt.driver = '${driver}'
    libvirt.cpu_mode = 'custom'
    libvirt.cpu_model = 'qemu64'
    libvirt.graphics_type = 'none'
    libvirt.video_type = 'none'
    libvirt.random :model => 'random'
    libvirt.kernel = File.join(__dir__, 'kernel')
    libvirt.initrd = File.join(__dir__, 'initrd')
    libvirt.cmd_line = 'root=UUID=${ROOT_UUID} rw quiet net.ifnames=0 mitigations=off'
  end
end`;

/** libvirtd without the services and devices of a full system. */
const QEMU_CONF = `user = "root"
group = "root"
security_driver = "none"
remember_owner = 0
cgroup_controllers = [ ]
namespaces = [ ]
stdio_handler = "file"`;

/** An isolated host with libvirt and Vagrant, and a box of this name that is Debian 12 with these layers. */
export async function vagrantHost(box: string, ...layers: readonly ImageLayer[]) {
  const lower = await buildGuestImage({ release: 'bookworm', layers: [KERNEL, BOX, ...layers] });
  const host = await isolatedHost('instance-vagrant', (folder) => ({
    VAGRANT_HOME: `${folder}/vagrant-home`,
    VAGRANT_CHECKPOINT_DISABLE: '1',
    LIBVIRT_DEFAULT_URI: 'qemu:///system',
  }));
  await host.sh(`set -e
    mount -t sysfs sysfs /sys
    for path in /etc/libvirt /var/{lib,log,cache}/libvirt; do mkdir -p "own$path" && mount --bind "own$path" "$path"; done
    mkdir /var/lib/libvirt/images
    echo '${QEMU_CONF}' >/etc/libvirt/qemu.conf
    echo 'auth_unix_rw = "none"' >/etc/libvirt/libvirtd.conf
    setsid libvirtd >libvirtd.log 2>&1 &`);
  await host.sh(`set -e
    mkdir box root upper work && ssh-keygen -q -t ed25519 -N '' -f box/key
    mount -t overlay overlay -o lowerdir=${lower.join(':')},upperdir=upper,workdir=work root
    install -D -m 644 box/key.pub root/home/vagrant/.ssh/authorized_keys
    cp root/{kernel,initrd} box && mke2fs -q -t ext4 -U ${ROOT_UUID} -d root disk 2G
    qemu-img convert -O qcow2 disk box/box.img && rm disk
    echo '{ "provider": "libvirt", "format": "qcow2", "virtual_size": 2 }' >box/metadata.json`);
  // Inside another VM, /dev/kvm may open and still run nothing.
  const probe = await host.attempt(
    "timeout 10 qemu-system-x86_64 -accel kvm -nographic -nic none -no-reboot -kernel box/kernel -append 'console=ttyS0 panic=-1'",
  );
  await host.sh(`set -e
    cat >box/Vagrantfile <<'END'\n${boxVagrantfile(probe.stdout.includes('Kernel panic') ? 'kvm' : 'qemu')}\nEND
    tar -C box -cf debian.box . && rm -r box && vagrant box add --name ${box} debian.box && rm debian.box`);
  await eventually(() => host.sh('virsh capabilities >/dev/null || { tail libvirtd.log; exit 1; }'));
  const domains = async () => (await host.sh('virsh list --all --name | sort')).split('\n').filter(Boolean);
  return {
    ...host,
    /** The members that libvirt has a VM for. */
    members: async () => (await domains()).map((name) => name.replace(/_default$/, '')),
    /** Runs a line in a member's VM. */
    ssh: (member: string, line: string) =>
      host.sh(
        `cd "$(find .holdfast -type d -name ${member})" && ssh -F ssh-config -o ControlPath=ssh.sock guest sudo bash <<'END'\n${line}\nEND`,
      ),
  };
}
