import { describe, expect, it } from 'vitest';
import { isProtectedInStack } from '../../lib/config/declared-data.js';
import { flavorRegistry } from '../../lib/flavors/index.js';

const flavor = (Plugin: string, Properties: unknown = {}) => ({ Flavor: { Plugin, Properties } });
const withVolumes = (Volumes: object) => ({ ...flavor('vanilla'), Instance: { Properties: { Volumes } } });
const parts = (...names: string[]) => names.map((Plugin) => ({ Plugin, Properties: {} }));

describe('isProtectedInStack', () => {
  it.each([
    ['a pet with a volume', withVolumes({ data: {} }), true],
    ['a pet without volumes', withVolumes({}), false],
    ['cattle that say Protect: true', { ...flavor('vanilla'), Protect: true }, true],
    ['a cluster that says Protect: false', { ...flavor('etcd'), Protect: false }, false],
    ['a cluster whose name is a token', flavor('etcd', { Cluster: '<token>' }), true],
    ['a cluster with a leader', flavor('cluster', { Quorum: 'leader' }), true],
    ['managers', flavor('kubernetes/manager'), true],
    ['workers', flavor('swarm/worker'), false],
    ['a combo with a cluster', flavor('combo', { Flavors: parts('vanilla', 'zookeeper') }), true],
    ['a combo without a cluster', flavor('combo', { Flavors: parts('vanilla', 'containerd') }), false],
  ])('judges %s', (_, properties, isProtected) => {
    expect(isProtectedInStack(properties, flavorRegistry())).toBe(isProtected);
  });
});
