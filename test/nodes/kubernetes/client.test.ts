import { afterAll, beforeAll, expect, it } from 'vitest';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import type { RealWorld } from '../support/real-world.js';
import { failedRequests, replacing, WEB_CLIENT } from '../support/web-client.js';
import {
  idsOf,
  kubectl,
  managers,
  NEEDS,
  removeStandIns,
  startKubernetesWorld,
  workers,
} from './kubernetes-cluster.js';

const ID = 'workers';
const SERVICE = '10.96.0.80';

/** Two web servers with a budget. They stop gracefully, and a new one starts after the seconds in the ConfigMap `start`. */
const SHOP = `
apiVersion: v1
kind: ConfigMap
metadata: { name: start }
data: { START: '0' }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: shop }
spec:
  replicas: 2
  selector: { matchLabels: { app: shop } }
  template:
    metadata: { labels: { app: shop } }
    spec:
      containers:
        - name: web
          image: example.test/web:1
          envFrom: [{ configMapRef: { name: start } }]
          command: [/busybox, sh, -c, "trap '/busybox sleep 10; exit' TERM; echo well >/tmp/index.html; { /busybox sleep $START; /busybox httpd -f -h /tmp; } & wait"]
          readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 3, timeoutSeconds: 3 }
---
apiVersion: v1
kind: Service
metadata: { name: shop }
spec: { clusterIP: ${SERVICE}, selector: { app: shop }, ports: [{ port: 80 }] }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: shop }
spec: { minAvailable: 1, selector: { matchLabels: { app: shop } } }
`;

/** The zeros keep kube-proxy from changing settings of the host's kernel. */
const KUBE_PROXY = `/opt/kubernetes/kube-proxy --kubeconfig /etc/kubernetes/admin.conf --oom-score-adj=0 --conntrack-max-per-core=0 --conntrack-tcp-timeout-established=0 --conntrack-tcp-timeout-close-wait=0`;

describeOnNodes(
  'a client of a Kubernetes Service with a disruption budget',
  () => {
    let world: RealWorld;
    let client = '';

    const failedIn = (what: string, change: () => Promise<unknown>) =>
      failedRequests(world, { client, names: [SERVICE], what }, change);
    const startIn = (seconds: number) =>
      kubectl(world, `patch configmap start -p '{"data":{"START":"${seconds}"}}'`);
    const pods = async () =>
      (await kubectl(world, "get pods -l app=shop -o 'jsonpath={.items[*].metadata.name}'")).split(' ');
    const untilReady = () => kubectl(world, 'wait pods -l app=shop --for condition=Ready --timeout=9s');
    const isCordoned = async (id: string) =>
      (await kubectl(world, `get node ${id} -o 'jsonpath={.spec.unschedulable}'`)) === 'true';

    beforeAll(async () => {
      world = await startKubernetesWorld({ realTime: true });
      await world.commit(managers(1));
      await world.commit(workers('a', 2));
      await world.settle('managers', 300);
      await removeStandIns(world);
      await world.settle(ID, 120);
      [client = ''] = idsOf(world, 'managers');
      await kubectl(world, `apply -f - <<'END'${SHOP}END`);
      const start = `set -e; cat >/srv/client.py <<'END'${WEB_CLIENT}END
        systemd-run ${KUBE_PROXY} --hostname-override ${client}
        timeout 200 sh -c 'until curl -sf -m 2 ${SERVICE}; do sleep 1; done'
        systemd-run python3 /srv/client.py ${SERVICE}`;
      expect(await world.exec(client, start, 240_000)).toMatchObject({ exitCode: 0 });
    });
    afterAll(() => world?.stop());

    it('loses no request in a rollout', async () => {
      await untilReady();
      await startIn(30);
      const roll = () => replacing(world, [ID], () => world.commit(workers('b', 2, { DrainTimeout: '20m' })));
      expect(await failedIn('rollout of 2 workers', roll)).toEqual([]);
    });

    it('loses no request in a scale-in whose pods need over three minutes to move', async () => {
      const [leaving = '', staying] = idsOf(world, ID);
      await startIn(0);
      await kubectl(world, `drain ${staying} --timeout=50s`);
      await untilReady();
      await kubectl(world, `uncordon ${staying}`);
      await startIn(200);
      const shrink = () => world.api('Group.DestroyInstances', { ID, Instances: [leaving], Confirm: true });
      expect(await failedIn('scale-in to 1 worker', () => replacing(world, [ID], shrink, [leaving]))).toEqual(
        [],
      );
    });

    it('keeps its worker, and names the pods, if the budget allows no eviction within DrainTimeout', async () => {
      const [old = ''] = idsOf(world, ID);
      await kubectl(world, `patch pdb shop -p '{"spec":{"minAvailable":2}}'`);
      await world.commit(workers('c', 1, { DrainTimeout: '150s' }), { Confirm: true });
      await world.until('the cordon', () => isCordoned(old), 120);

      // No further command is sent during a freeze, so the manager has to end the cordon by itself.
      await world.api('Group.Freeze', { ID, Reason: 'test' });
      expect(
        await world.until('the end of the cordon', async () => !(await isCordoned(old)), 120),
      ).toBeGreaterThan(120);
      await world.api('Group.Thaw', { ID });

      await world.until('the pause', async () => (await world.view(ID)).Rollout?.Status === 'paused', 120);
      const kept = (await world.events(ID)).find(({ event }) => event === 'instance.kept');
      expect(kept?.reason).toContain(`2 remaining: default/${(await pods()).join(', default/')}`);
      expect(idsOf(world, ID)).toContain(old);
      expect(await isCordoned(old)).toBe(false);
    });

    it('ran without unexpected errors or denied calls', () => {
      expect([world.problems, world.denials]).toEqual([[], []]);
    });
  },
  NEEDS,
);
