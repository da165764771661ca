import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { GuestImage } from '../../../lib/local/real/guest-image.js';
import { cattle, pets } from '../../support/scenario/scenario-specs.js';
import { PATIENT } from '../support/machine-events.js';
import { nodeProfile } from '../support/node-profile.js';
import { type RealWorld, type RealWorldOptions, startRealWorld } from '../support/real-world.js';

const VERSION = '1.34.3';
const PREFIX = `/var/cache/holdfast/kubernetes-${VERSION}`;
const PROGRAMS = [
  'kubeadm',
  'kubelet',
  'kubectl',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'kube-proxy',
];

/** What this machine needs to build the image. */
export const NEEDS = ['mmdebstrap', 'micromamba'];

/** `kubernetes-image.sh` names them, too. */
export const ADDRESSES = ['10.0.1.40', '10.0.1.41', '10.0.1.42'];

/** Debian 13 with Kubernetes from conda-forge. */
export const kubernetesImage = (): GuestImage => {
  if (!PROGRAMS.every((name) => existsSync(join(PREFIX, 'bin', name))))
    execFileSync('micromamba', ['create', '-qy', '-p', PREFIX, '-c', 'conda-forge', `kubernetes=${VERSION}`]);
  return {
    release: 'trixie',
    layers: [
      {
        name: 'kubernetes',
        packages: [
          ...[
            'containerd',
            'runc',
            'containernetworking-plugins',
            'iptables',
            'conntrack',
            'kmod',
            'ethtool',
          ],
          ...['etcd-server', 'etcd-client', 'busybox-static'],
        ],
        files: Object.fromEntries(
          PROGRAMS.map((name) => [`/usr/local/bin/${name}`, join(PREFIX, 'bin', name)]),
        ),
      },
      { name: 'no-registry', script: readFileSync(new URL('kubernetes-image.sh', import.meta.url), 'utf8') },
    ],
  };
};

export const LIMITS = { memoryBytes: 3_000_000_000, processes: 4_096 };

export const startKubernetesWorld = (more: RealWorldOptions = {}): Promise<RealWorld> =>
  startRealWorld({
    image: kubernetesImage(),
    limits: LIMITS,
    sweepMs: 30_000,
    ...more,
  });

export const managers = (count: number, release = 'a') =>
  pets('managers', ADDRESSES.slice(0, count), {
    plugin: 'kubernetes/manager',
    flavor: {
      Cluster: 'shop',
      Endpoint: 'kube.test:6443',
      AddOns: ['/opt/kubernetes/web.yaml'],
      Labels: { release },
    },
    run: nodeProfile('shop', 'manager'),
    properties: PATIENT,
  });

export const workers = (release = 'a', size = 1, updating = {}) =>
  cattle('workers', size, {
    plugin: 'kubernetes/worker',
    flavor: { Cluster: 'shop', Labels: { release } },
    run: nodeProfile('shop', 'worker'),
    properties: {
      ...PATIENT,
      Updating: { ...PATIENT.Updating, MaxSurge: 1, MaxUnavailable: 0, ...updating },
    },
  });

export const idsOf = (world: RealWorld, group: string): string[] =>
  world
    .members(group)
    .map(({ id }) => id)
    .sort();

/** The output of kubectl on a manager, with the `admin.conf` that kubeadm has written there. It is repeated while it fails. */
export const kubectl = async (world: RealWorld, words: string, on?: string): Promise<string> => {
  let output = '';
  const succeeds = async () => {
    const script = `kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=10s ${words}`;
    const { exitCode, stdout } = await world.exec(on ?? idsOf(world, 'managers')[0] ?? '', script, 60_000);
    output = stdout.trim();
    return exitCode === 0;
  };
  await world.until(`kubectl ${words}`, succeeds, 40);
  return output;
};

/** Debian's etcdctl, outside the container and independent of the flavor's scripts. */
export const ETCDCTL = `etcdctl --cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/healthcheck-client.crt --key /etc/kubernetes/pki/etcd/healthcheck-client.key --endpoints https://127.0.0.1:2379`;

/** The image has only stand-ins for these two, which fail their probes and cost time. */
export const REMOVE_STAND_INS =
  '-n kube-system delete --ignore-not-found deployment/coredns daemonset/kube-proxy';

export const removeStandIns = (world: RealWorld): Promise<string> => kubectl(world, REMOVE_STAND_INS);
