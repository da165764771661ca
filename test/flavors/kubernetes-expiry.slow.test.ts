import { expect, it, onTestFinished } from 'vitest';
import { expiringCertificatesIn } from '../../lib/app/health/ending-certificates.js';
import { instanceId } from '../../lib/core/base/ids.js';
import { KubernetesNode } from './kubernetes-node.js';

it('reports the first certificate that ends within 14 days, also from a manager that cannot list its cluster', async () => {
  const node = new KubernetesNode('', { joined: '' });
  onTestFinished(() => node.remove());
  const instance = instanceId('i-0a');
  const reported = async () => {
    const output = await node.run('kubernetes-look');
    expect(output.stderr).toMatch(/^(?:holdfast: certificate .*\n)?holdfast: has not joined this cluster\n$/);
    return expiringCertificatesIn({ kind: 'output', byInstance: new Map([[instance, output]]) });
  };
  expect(await reported()).toEqual([]);

  const files = ['pki/apiserver.crt', 'admin.conf', 'pki/etcd/peer.crt', 'scheduler.conf', 'pki/ca.crt'];
  for (const [at, file] of files.entries()) {
    const endsAt = node.certify(file, 13 - at);
    expect(await reported()).toEqual([{ instance, name: `kubernetes/${file}`, endsAt }]);
  }
  for (const file of files) node.certify(file, 15);
  expect(await reported()).toEqual([]);
});
