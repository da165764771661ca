import { pets } from '../../support/scenario/scenario-specs.js';
import { PATIENT, type Subject } from '../support/machine-events.js';
import { nodeProfile } from '../support/node-profile.js';
import { ID, type Store, ADDRESSES as WORKERS } from '../support/software.js';
import { NUMBERS, numbersServer, RELAYED, relayTo } from '../support/subjects.js';
import { ADDRESSES, kubernetesImage, LIMITS, NEEDS, REMOVE_STAND_INS } from './kubernetes-cluster.js';

const [MANAGER = ''] = ADDRESSES;
const CONTROL_PLANE = { Cluster: ID, Endpoint: 'kube.test:6443' };
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=10s';

/** Stores numbers as config maps, by curl, which starts much faster than kubectl. kubeadm makes this certificate an administrator's. */
const SERVER = numbersServer(`key=/etc/kubernetes/pki/apiserver-kubelet-client
maps() { curl -sfk --cert $key.crt --key $key.key https://127.0.0.1:6443/api/v1/namespaces/default/configmaps "$@"; }
if [ "$n" = all ]; then maps | sed -n 's/^ *"name": "\\([0-9]*\\)",$/\\1/p'
else maps -o /dev/null --json '{"metadata": {"name": "'$n'"}}' && echo "$n"; fi`);

/** Debian has no packages of Kubernetes. This moves three programs into packages of a repository inside the image. */
const OFFER_PROGRAMS = `mkdir -p /var/local/packages && cd /var/local/packages
for name in kubeadm kubelet kubectl; do
  mkdir -p $name/{DEBIAN,usr/local/bin} && mv /usr/local/bin/$name $name/usr/local/bin
  printf 'Package: %s\\nVersion: 1\\nArchitecture: all\\nMaintainer: none\\nDescription: stand-in\\n' $name | tee $name/DEBIAN/control >>Packages
  dpkg-deb -Znone --build $name && rm -r $name
  printf 'Filename: ./%s\\nSize: %s\\nSHA256: %s\\n\\n' $name.deb $(stat -c %s $name.deb) $(sha256sum <$name.deb | cut -c -64) >>Packages
done
echo 'deb [trusted=yes] file:/var/local/packages ./' >/etc/apt/sources.list.d/offered.list`;

const RELAY = {
  apiVersion: 'apps/v1',
  kind: 'DaemonSet',
  metadata: { name: 'relay' },
  spec: {
    selector: { matchLabels: { app: 'relay' } },
    template: {
      metadata: { labels: { app: 'relay' } },
      spec: {
        hostNetwork: true,
        containers: [{ name: 'relay', image: 'example.test/web:1', command: relayTo(MANAGER) }],
      },
    },
  },
};

const onKubernetes = (title: string, store: Store): Subject => ({
  title,
  unit: 'kubelet',
  programs: NEEDS,
  prepare: () => ({ store, base: kubernetesImage(), limits: LIMITS }),
  hasVolume: false,
  way: 'clear',
  enabled: { name: 'kubelet', script: `${SERVER}\nsystemctl enable containerd kubelet` },
  lacking: { name: 'offers-kubernetes', script: `${SERVER}\n${OFFER_PROGRAMS}` },
  afterInstall: 'dpkg -s kubeadm',
  server: { packages: ['containerd', 'runc'], units: ['containerd', 'kubelet'] },
});

export const KUBERNETES_EVENTS = onKubernetes('kubernetes', {
  ...NUMBERS,
  flavor: 'kubernetes/manager',
  role: 'manager',
  addresses: ADDRESSES,
  properties: CONTROL_PLANE,
  setUp: `${KUBECTL} ${REMOVE_STAND_INS}`,
});

export const KUBERNETES_WORKER_EVENTS: Subject = {
  ...onKubernetes('kubernetes workers', {
    ...RELAYED,
    flavor: 'kubernetes/worker',
    role: 'worker',
    addresses: [WORKERS[0]],
    properties: { Cluster: ID },
    setUp: `${KUBECTL} ${REMOVE_STAND_INS} && ${KUBECTL} apply -f - <<<'${JSON.stringify(RELAY)}'`,
  }),
  managers: pets('managers', [MANAGER], {
    plugin: 'kubernetes/manager',
    flavor: CONTROL_PLANE,
    run: nodeProfile(ID, 'manager'),
    properties: PATIENT,
  }),
};
