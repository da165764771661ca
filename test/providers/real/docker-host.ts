import { execFileSync } from 'node:child_process';
import { basename, join } from 'node:path';
import { buildGuestImage, type ImageLayer } from '../../../lib/local/real/guest-image.js';
import { eventually, isolatedHost } from './isolated-host.js';

/** The image of the example, and one that has no bash. */
export const IMAGE = 'buildpack-deps:bookworm-curl';
export const BUSYBOX = 'busybox:test';

/** Like the example's image, this lacks etcd. apt finds it in a repository inside the image. */
const OFFERS_ETCD: ImageLayer = { name: 'offers-etcd', offers: ['etcd-server', 'etcd-client'] };

/** An isolated host with a Docker engine of its own, and two images that were imported from this machine's files. */
export async function dockerHost(layer = OFFERS_ETCD) {
  const layers = await buildGuestImage({ release: 'bookworm', layers: [layer] });
  const host = await isolatedHost('instance-docker', (folder) => ({
    DOCKER_HOST: `unix://${join(folder, 'docker.sock')}`,
    DOCKER_CONFIG: join(folder, 'docker-config'),
  }));
  const cgroup = basename(host.folder);
  await host.sh(`mkdir -p /etc/docker && mount -t tmpfs tmpfs /etc/docker
    setsid dockerd --host "$DOCKER_HOST" --data-root "$PWD/docker" --cgroup-parent /${cgroup} \\
      --exec-opt native.cgroupdriver=cgroupfs --iptables=false --ip-masq=false >dockerd.log 2>&1 &`);
  await eventually(() => host.sh('docker version || { tail dockerd.log; exit 1; }'));
  await host.sh(`set -eo pipefail
    mkdir root && mount -t overlay overlay -o lowerdir=${layers.join(':')} root
    tar -C root -c . | docker import --change 'CMD ["bash"]' - ${IMAGE}
    mkdir -p busybox/bin && cp /bin/busybox busybox/bin/sh
    tar -C busybox -c . | docker import --change 'CMD ["sh"]' - ${BUSYBOX}`);
  return {
    ...host,
    stop: async () => {
      await host.stop();
      execFileSync('find', ['/sys/fs/cgroup', '-depth', '-type', 'd', '-path', `*/${cgroup}*`, '-delete']);
    },
  };
}
