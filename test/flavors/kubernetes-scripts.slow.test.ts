import { afterEach, describe, expect, it } from 'vitest';
import { lastHoldfastMessage } from '../../lib/core/text/last-line.js';
import { KubernetesApi } from './kubernetes-api.js';
import { hasKubectl, KubernetesNode } from './kubernetes-node.js';

if (!hasKubectl)
  console.warn(
    'SKIPPED: "on a node of the control plane, with the real kubectl," (apt-get install kubernetes-client)',
  );

const MEMBERS = [
  '8211f1d0f64f3269, started, i-0a, https://10.0.1.10:2380, https://10.0.1.10:2379, false',
  '91bc3c398fb3c146, started, i-0b, https://10.0.1.11:2380, https://10.0.1.11:2379, false',
  'fd422379fda50e48, started, i-0c, https://10.0.1.12:2380, https://10.0.1.12:2379, false',
];
const STATUS = [
  'https://10.0.1.10:2379, 8211f1d0f64f3269, 3.5.15, 5.2 MB, false, false, 4, 9001, 9001, ',
  'https://10.0.1.11:2379, 91bc3c398fb3c146, 3.5.15, 5.2 MB, true, false, 4, 9001, 9001, ',
  'https://10.0.1.12:2379, fd422379fda50e48, 3.5.15, 5.2 MB, false, false, 4, 9001, 9001, ',
];
const NODES = [
  { name: 'i-0a', role: 'control-plane' },
  { name: 'i-0b', role: 'control-plane' },
  { name: 'i-0c', role: 'control-plane', ready: 'Unknown' },
  { name: 'i-0d', role: 'worker' },
] as const;

describe.skipIf(!hasKubectl)('on a node of the control plane, with the real kubectl,', () => {
  const ends: (() => void)[] = [];
  afterEach(() => {
    for (const end of ends.splice(0)) end();
  });

  const world = async (
    nodes: ConstructorParameters<typeof KubernetesApi>[0] = NODES,
    { members = MEMBERS, status = STATUS, joined = undefined as string | undefined } = {},
  ) => {
    const api = new KubernetesApi(nodes);
    const node = new KubernetesNode(await api.listen(), joined === undefined ? {} : { joined });
    ends.push(
      () => api.close(),
      () => node.remove(),
    );
    node.etcd(members, status);
    return { api, node };
  };

  it('kubernetes-look prints nodes and members of etcd', async () => {
    const { node } = await world([
      ...NODES,
      { name: 'stray', role: 'worker', ready: 'False', unlabelled: true },
    ]);
    const looked = await node.run('kubernetes-look');
    expect(looked).toMatchObject({ exitCode: 0, stderr: '' });
    expect(looked.stdout.split('\n')).toEqual([
      'node i-0a i-0a control-plane Ready schedulable',
      'node i-0b i-0b control-plane Ready schedulable',
      'node i-0c i-0c control-plane Unknown schedulable',
      'node i-0d i-0d worker Ready schedulable',
      'node stray - worker NotReady schedulable',
      'member 8211f1d0f64f3269 10.0.1.10 voter i-0a follower',
      'member 91bc3c398fb3c146 10.0.1.11 voter i-0b leader',
      'member fd422379fda50e48 10.0.1.12 voter i-0c follower',
      'end 8',
      '',
    ]);
  });

  it('kubernetes-look reads etcd v3.6, a learner, an unstarted member and an unresponsive one', async () => {
    const { node } = await world(NODES, {
      members: [
        MEMBERS[0] ?? '',
        '91bc3c398fb3c146, started, i-0b, https://10.0.1.11:2380, https://10.0.1.11:2379, true',
        'fd422379fda50e48, unstarted, , https://10.0.1.12:2380, , false',
      ],
      status: [
        'https://10.0.1.10:2379, 8211f1d0f64f3269, 3.6.4, 3.6.0, 20 kB, 16 kB, 20%, 2.1 GB, true, false, 2, 9, 9, , , false',
      ],
    });
    expect((await node.run('kubernetes-look')).stdout.split('\n').slice(4)).toEqual([
      'member 8211f1d0f64f3269 10.0.1.10 voter i-0a leader',
      'member 91bc3c398fb3c146 10.0.1.11 learner i-0b unreachable',
      'member fd422379fda50e48 10.0.1.12 voter - unreachable',
      'end 7',
      '',
    ]);
  });

  it('kubernetes-look distinguishes a lost quorum from an unresponsive API server', async () => {
    const { api, node } = await world();
    api.broken = true;
    expect(await node.run('kubernetes-look')).toMatchObject({ exitCode: 66, stdout: '' });
    node.etcd(MEMBERS, [
      'https://10.0.1.10:2379, 8211f1d0f64f3269, 3.5.15, 5.2 MB, false, false, 4, 9001, 9001, etcdserver: no leader',
    ]);
    expect(await node.run('kubernetes-look')).toMatchObject({ exitCode: 67, stdout: '' });
  });

  it('kubernetes-look reports a lost quorum on a manager whose join failed, so that its data is kept', async () => {
    const { node } = await world(NODES, { joined: '', status: [`${STATUS[0]}etcdserver: no leader`] });
    expect(await node.run('kubernetes-look')).toMatchObject({ exitCode: 66 });
    node.failJoin();
    expect(await node.run('kubernetes-look')).toMatchObject({ exitCode: 67 });
  });

  it('kubernetes-look gives no result before the node has joined, and reports an unfounded cluster', async () => {
    const { node } = await world(NODES, { joined: '' });
    expect(await node.run('kubernetes-look')).toMatchObject({ exitCode: 66, stdout: 'cluster none\n' });
    const { node: other } = await world(NODES, { joined: '/holdfast/us/other' });
    expect(await other.run('kubernetes-look')).toMatchObject({ exitCode: 66, stdout: '' });
  });

  it('kubernetes-drain cordons, empties and deletes a worker', async () => {
    const { api, node } = await world();
    expect(await node.run('kubernetes-drain', { Instance: 'i-0d' })).toMatchObject({ exitCode: 0 });
    expect(api.changes).toEqual([
      'PATCH /api/v1/nodes/i-0d {"metadata":{"annotations":{"holdfast.io/cordoned":"drain"}},"spec":{"unschedulable":true}}',
      'DELETE /api/v1/nodes/i-0d',
    ]);
    expect(node.etcdCalls()).toEqual([]);
    expect(await node.run('kubernetes-drain', { Instance: 'i-0d' })).toMatchObject({ exitCode: 0 });
    expect(api.changes).toHaveLength(2);
  });

  const planned = (node: KubernetesNode, left: number) =>
    node.run('kubernetes-drain-planned', {
      Instance: 'i-0d',
      Until: String(Math.floor(Date.now() / 1000) + left),
      Left: String(Math.max(1, left)),
      Timeout: '1200',
    });

  it('kubernetes-drain-planned keeps the cordon while it has time, and deletes the node once it is empty', async () => {
    const { api, node } = await world();
    api.pods = ['web-1'];
    expect(await planned(node, 1200)).toMatchObject({ exitCode: 70 });
    expect(api.isCordoned('i-0d')).toBe(true);
    api.pods = [];
    expect(await planned(node, 900)).toMatchObject({
      exitCode: 0,
      stderr: expect.not.stringContaining('holdfast:'),
    });
    expect(api.changes.at(-1)).toBe('DELETE /api/v1/nodes/i-0d');
  });

  it.each([
    ['kubernetes-drain-planned', (node: KubernetesNode) => planned(node, 40)],
    ['kubernetes-drain', (node: KubernetesNode) => node.run('kubernetes-drain', { Instance: 'i-0d' })],
  ])(
    "%s names the remaining pods within SSM's output limit, and ends an earlier command's cordon",
    async (_, drain) => {
      const { api, node } = await world();
      api.pods = Array.from(
        { length: 110 },
        (_, index) => `${'long-'.repeat(index < 2 ? 0 : 12)}web-${index}`,
      );
      await planned(node, 1200);
      const { exitCode, stderr } = await drain(node);
      expect(exitCode).toBe(1);
      expect(lastHoldfastMessage(stderr.slice(0, 8_000))).toContain(
        'off i-0d in time; 110 remaining: shop/web-0, shop/web-1, ',
      );
      expect(api.isCordoned('i-0d')).toBe(false);
    },
  );

  it('kubernetes-drain-planned changes nothing after its end', async () => {
    const { api, node } = await world();
    expect(await planned(node, -5)).toMatchObject({ exitCode: 69 });
    expect(api.changes).toEqual([]);
  });

  it('kubernetes-drain moves leadership off an etcd member, and removes the member before its node', async () => {
    const { api, node } = await world();
    expect(await node.run('kubernetes-drain', { Instance: 'i-0b' })).toMatchObject({ exitCode: 0 });
    expect(node.etcdCalls()).toEqual(['move-leader 8211f1d0f64f3269', 'remove 91bc3c398fb3c146']);
    expect(api.changes.at(-1)).toBe('DELETE /api/v1/nodes/i-0b');
  });

  it('kubernetes-drain refuses what would break the quorum, and changes nothing', async () => {
    const { api, node } = await world(NODES, { status: STATUS.slice(0, 2) });
    const drained = await node.run('kubernetes-drain', { Instance: 'i-0b' });
    expect(drained.exitCode).toBe(65);
    expect(drained.stderr).toContain('1 of the 2 other members of etcd answer, not a majority');
    expect([...api.changes, ...node.etcdCalls()]).toEqual([]);
  });

  it('kubernetes-drain repeats a removal and a deletion that time out', async () => {
    const { api, node } = await world();
    node.failRemoval();
    api.failingDeletions = 1;
    expect(await node.run('kubernetes-drain', { Instance: 'i-0c' })).toMatchObject({ exitCode: 0 });
    expect(node.etcdCalls()).toEqual(['remove fd422379fda50e48', 'remove fd422379fda50e48']);
    expect(api.changes.at(-1)).toBe('DELETE /api/v1/nodes/i-0c');
  });

  it('kubernetes-drain checks the quorum again before it repeats a removal', async () => {
    const { api, node } = await world();
    node.failRemoval('91bc3c398fb3c146');
    expect(await node.run('kubernetes-drain', { Instance: 'i-0c' })).toMatchObject({ exitCode: 65 });
    expect(node.etcdCalls()).toEqual(['remove fd422379fda50e48']);
    expect(api.changes).toHaveLength(2);
    expect(api.isCordoned('i-0c')).toBe(false);
  });

  it.each([
    ['uncordons the node', {}, false],
    ['uncordons a node that its earlier command has cordoned', { cordonedBy: 'drain' }, false],
    ["keeps a user's cordon", { cordonedBy: 'user' }, true],
  ] as const)('a failed kubernetes-drain %s', async (_, before, isCordoned) => {
    const { api, node } = await world([NODES[0], NODES[1], { ...NODES[2], ...before }]);
    node.refuseRemovals();
    expect(await node.run('kubernetes-drain', { Instance: 'i-0c' })).toMatchObject({ exitCode: 1 });
    expect(api.isCordoned('i-0c')).toBe(isCordoned);
  });

  it('kubernetes-drain succeeds once the etcd member is removed, and leaves the node to kubernetes-tidy', async () => {
    const { api, node } = await world();
    api.failingDeletions = Number.POSITIVE_INFINITY;
    expect(await node.run('kubernetes-drain', { Instance: 'i-0c' })).toMatchObject({ exitCode: 0 });
    api.failingDeletions = 0;
    expect(await node.run('kubernetes-tidy', { Nodes: 'i-0c' })).toMatchObject({ exitCode: 0 });
    expect(node.etcdCalls()).toEqual(['remove fd422379fda50e48']);
    expect(api.changes.at(-1)).toBe('DELETE /api/v1/nodes/i-0c');
  });

  it('kubernetes-tidy removes a dead node and its etcd member, and keeps a live one', async () => {
    const { api, node } = await world(NODES, { status: STATUS.slice(0, 2) });
    const tidied = await node.run('kubernetes-tidy', { Nodes: 'i-0b i-0c' });
    expect(tidied.exitCode).toBe(1);
    expect(tidied.stderr).toContain('i-0b is still running, so it is not removed');
    expect(node.etcdCalls()).toEqual(['remove fd422379fda50e48']);
    expect(api.changes).toEqual(['DELETE /api/v1/nodes/i-0c']);
  });
});
