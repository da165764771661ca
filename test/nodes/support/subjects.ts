import type { ImageLayer } from '../../../lib/local/real/guest-image.js';
import { flavorScript } from '../../flavors/run-functions.js';
import { pets } from '../../support/scenario/scenario-specs.js';
import { BUSYBOX_IMAGE, busyboxArchive } from './busybox-archive.js';
import { PATIENT, type Subject } from './machine-events.js';
import { nodeProfile } from './node-profile.js';
import { ADDRESSES, ETCD, GALERA, ID, type Store, ZOOKEEPER } from './software.js';
import { RELEASE } from './test-image.js';

const DOCKER_CLIENT = RELEASE === 'bookworm' ? [] : ['docker-cli'];
const PORT = 7000;
const MOUNT = '/srv/ledger';

/** Sends a line to the first of these addresses that answers, and prints the answer. */
const ask = (addresses: readonly string[], line: string, port: number) => `
  for one in ${addresses.join(' ')}; do
    timeout 5 bash -c "exec 3<>/dev/tcp/$one/${port} && echo ${line} >&3 && cat <&3" 2>/dev/null | grep . && break
  done`;

/** A server that stores a number and answers with it, or answers `all` with all numbers. */
const numbersAt = (port: number): Pick<Store, 'mount' | 'ports' | 'setUp' | 'write' | 'keys'> => ({
  mount: MOUNT,
  ports: [PORT, port],
  setUp: 'true',
  write: (addresses) => `n=$((n + 1)); ${ask(addresses, '$n', port)}`,
  keys: (addresses) => ask(addresses, 'all', port),
});

export const NUMBERS = numbersAt(PORT);

/** Installs such a server. `script` finds the client's line in `$n`. */
export const numbersServer = (script: string) => `cat >/usr/local/bin/numbers <<'NUMBERS'
read -r n
${script}
NUMBERS
printf '[Socket]\\nListenStream=${PORT}\\nAccept=yes\\n[Install]\\nWantedBy=sockets.target\\n' >/etc/systemd/system/numbers.socket
printf '[Service]\\nExecStart=-timeout 4 sh /usr/local/bin/numbers\\nStandardInput=socket\\nStandardError=null\\nEnvironment=HOME=/root\\n' >/etc/systemd/system/numbers@.service
systemctl enable numbers.socket`;

/** Workers hold no data. Their clients write through a container that relays to the manager, so a write proves that a worker runs containers. */
export const RELAYED = numbersAt(PORT + 1);

/** The arguments of that container, which has `/busybox` and the node's network. */
export const relayTo = (manager: string) => [
  ...['/busybox', 'sh', '-c'],
  `trap exit TERM; /busybox nc -ll -p ${PORT + 1} -e /busybox nc ${manager} ${PORT} & wait`,
];

/** Keeps its file open and syncs it, as databases do, and needs a second to stop. */
const ledger = (beforeListening = '') => `exec 3>>${MOUNT}/entries
trap 'sleep 1; echo stopped >&3; exit 0' TERM
${beforeListening}
/bin/busybox nc -ll -p ${PORT} -e /bin/sh -c 'read n; if [ "$n" = all ]; then cat ${MOUNT}/entries; else echo "$n" >&3 && /bin/busybox dd count=0 conv=fsync >&3 2>/dev/null && echo "$n"; fi' &
wait`;

/**
 * Lets clients reach the ledger. Until then it only holds its file open: without `BeforeServices`, a write from before the user data
 * reaches the volume only as an archive (docs/tasks/volumes.md).
 */
export const ADMIT_CLIENTS = 'touch /etc/ledger-admits';

const INSTALL_LEDGER = `mkdir -p ${MOUNT}
cat >/usr/local/bin/ledger <<'LEDGER'
${ledger('until [ -e /etc/ledger-admits ]; do sleep 0.2; done')}
LEDGER
printf '[Service]\\nExecStart=/bin/sh /usr/local/bin/ledger\\n[Install]\\nWantedBy=multi-user.target\\n' >/etc/systemd/system/ledger.service
systemctl enable ledger`;

const LEDGER_STOPPED = `tail -n 300 ${MOUNT}/entries | grep -x stopped`;

const enable = (name: string, units = name) => ({ name, script: `systemctl enable ${units}` });
const offer = (name: string, ...offers: readonly string[]) => ({ name: `offers-${name}`, offers });

export const VANILLA_EVENTS: Subject = {
  title: 'vanilla',
  prepare: () => ({
    store: {
      ...NUMBERS,
      flavor: 'vanilla',
      addresses: [ADDRESSES[0]],
      properties: {
        Init: [
          '#!/bin/bash',
          'command -v busybox || { apt-get -qq update; apt-get -qq install -y busybox-static; }',
          `[ -e /usr/local/bin/ledger ] || {\n${INSTALL_LEDGER}\n}`,
          // This does nothing to a service that runs already.
          'systemctl start ledger',
          ADMIT_CLIENTS,
        ],
        HealthCheck: { TCP: { Port: PORT }, Interval: '5s' },
      },
    },
  }),
  hasVolume: true,
  way: 'clear',
  enabled: { name: 'ledger', script: INSTALL_LEDGER },
  lacking: offer('busybox', 'busybox-static'),
  afterShutdown: LEDGER_STOPPED,
  afterInstall: 'dpkg -s busybox-static',
};

export const CONTAINERD_EVENTS: Subject = {
  title: 'containerd',
  prepare: () => {
    const { path, sha256 } = busyboxArchive();
    return {
      files: { '/opt/ledger.tar': path },
      store: {
        ...NUMBERS,
        flavor: 'containerd',
        addresses: [ADDRESSES[0]],
        properties: {
          Image: BUSYBOX_IMAGE,
          Archive: { Path: '/opt/ledger.tar', SHA256: sha256 },
          Args: ['/bin/sh', '-c', ledger()],
          Probe: { TCP: { Port: PORT } },
        },
      },
    };
  },
  hasVolume: true,
  way: 'clear',
  enabled: enable('containerd'),
  lacking: offer('containerd', 'containerd', 'runc'),
  afterShutdown: LEDGER_STOPPED,
  afterInstall: 'dpkg -s containerd',
  server: { packages: ['containerd', 'runc'], units: ['containerd', 'holdfast-task'] },
};

/** Stores numbers as configs of the swarm, which are entries of its Raft log. The engine gets no bridge and no firewall rules. */
const SWARM_SERVER = `${numbersServer(
  `if [ "$n" = all ]; then docker config ls --format '{{.Name}}'; else echo . | docker config create "$n" - >/dev/null && echo "$n"; fi`,
)}
mkdir -p /etc/docker
echo '{"bridge": "none", "iptables": false, "ip6tables": false}' >/etc/docker/daemon.json`;

export const SWARM_EVENTS: Subject = {
  title: 'swarm',
  unit: 'docker',
  prepare: () => ({
    store: { ...NUMBERS, flavor: 'swarm/manager', role: 'manager', properties: { Cluster: ID } },
  }),
  hasVolume: false,
  way: 'clear',
  enabled: {
    name: 'docker',
    script: `${SWARM_SERVER}\nsystemctl enable containerd docker.service docker.socket`,
  },
  lacking: { ...offer('docker', 'docker.io', 'apparmor', ...DOCKER_CLIENT), script: SWARM_SERVER },
  afterInstall: 'dpkg -s docker.io',
  server: { packages: ['docker.io', 'containerd', 'runc'], units: ['docker', 'containerd'] },
};

const SWARM_MANAGER = '10.0.1.40';

/** Gives the engine an image at each of its starts: there is no registry. */
const withRelayImage = (layer: ImageLayer): ImageLayer => ({
  ...layer,
  files: { '/opt/relay/busybox': '/bin/busybox' },
  script: `${layer.script}
printf '[Unit]\\nAfter=docker.service\\n[Service]\\nType=oneshot\\nExecStart=-sh -c "tar -C /opt/relay -c . | docker import - relay:1"\\n' >/etc/systemd/system/relay-image.service
mkdir -p /etc/systemd/system/docker.service.wants && ln -s ../relay-image.service /etc/systemd/system/docker.service.wants/`,
});

export const SWARM_WORKER_EVENTS: Subject = {
  ...SWARM_EVENTS,
  title: 'swarm workers',
  managers: pets('managers', [SWARM_MANAGER], {
    plugin: 'swarm/manager',
    flavor: { Cluster: ID },
    run: nodeProfile(ID, 'manager'),
    properties: PATIENT,
  }),
  prepare: () => ({
    store: {
      ...RELAYED,
      flavor: 'swarm/worker',
      role: 'worker',
      addresses: [ADDRESSES[0]],
      properties: { Cluster: ID },
      setUp: `docker service create -qd --no-resolve-image --name relay --mode global --constraint node.role==worker --network host \\
        relay:1 '${relayTo(SWARM_MANAGER).join("' '")}'`,
    },
  }),
  enabled: withRelayImage(SWARM_EVENTS.enabled),
  lacking: withRelayImage(SWARM_EVENTS.lacking),
};

export const ETCD_EVENTS: Subject = {
  title: 'etcd',
  unit: 'holdfast-etcd',
  prepare: () => ({ store: ETCD }),
  hasVolume: true,
  way: 'encrypted',
  enabled: enable('etcd'),
  lacking: offer('etcd', 'etcd-server', 'etcd-client'),
  afterInstall: `[ ! -e ${ETCD.mount}/default ]`,
  server: { packages: ['etcd-server'], units: ['holdfast-etcd'] },
};

export const ZOOKEEPER_EVENTS: Subject = {
  title: 'zookeeper',
  unit: 'holdfast-zookeeper',
  prepare: () => ({ store: ZOOKEEPER }),
  hasVolume: true,
  way: 'encrypted',
  enabled: enable('zookeeper'),
  lacking: offer('zookeeper', 'default-jre-headless', 'libzookeeper-java'),
  afterInstall: 'dpkg -s libzookeeper-java',
  server: { packages: ['zookeeperd'], units: ['holdfast-zookeeper'] },
};

export const GALERA_EVENTS: Subject = {
  title: 'mysql',
  unit: 'mariadb',
  prepare: () => ({ store: GALERA }),
  hasVolume: true,
  way: 'encrypted',
  enabled: enable('mariadb', 'mariadb.service mariadb.socket'),
  lacking: offer('mariadb', 'mariadb-server', 'galera-4', 'rsync', 'stunnel4'),
  // The package has made no database of its own on the volume.
  afterInstall: `ls ${GALERA.mount}; [ ! -e ${GALERA.mount}/ibdata1 ]`,
  server: {
    packages: ['mariadb-server', 'galera-4'],
    units: ['mariadb'],
    install: `${flavorScript('mysql/galera.sh')}${flavorScript('mysql/mariabackup.sh')}
      dpkg -r mariadb-backup && install_mariabackup && mariabackup --version`,
  },
};

export const GALERA_WITHOUT_VOLUME_EVENTS: Subject = {
  ...GALERA_EVENTS,
  title: 'mysql without volumes',
  hasVolume: false,
  afterInstall: 'dpkg -s mariadb-server',
};
