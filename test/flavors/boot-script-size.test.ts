import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { groupId, logicalId, volumeId } from '../../lib/core/base/ids.js';
import type { Json } from '../../lib/core/base/json.js';
import { packedUserData, reservedUserDataBytes } from '../../lib/core/spec/user-data.js';
import { flavorRegistry } from '../../lib/flavors/index.js';
import type { FlavorContext } from '../../lib/ports/flavor.js';
import { COMMANDS } from '../support/cluster-commands.js';

/** The rest of EC2's 16,384 bytes holds the 7 KB of shell text that the manual promises. */
const MAX_FLAVOR_BYTES = 13_300;

const logicalIds = ['10.0.1.10', '10.0.1.11', '10.0.1.12'].map(logicalId);
const CONTEXT: FlavorContext = {
  stack: 'us',
  group: groupId('store'),
  allocation: { kind: 'logicalIds', logicalIds },
  isStale: true,
};
const Cluster = 'store';
const Join = ['10.0.2.10'];
const Archive = { URL: 'https://example.com/server.tar.gz', SHA256: '0'.repeat(64) };
const POSTGRES = { Version: 17, Etcd: { Cluster: 'etcd', Addresses: Join } };

/** The properties that select other parts of a flavor's boot script. */
const VARIANTS: Readonly<Record<string, readonly Json[]>> = {
  vanilla: [{}],
  cluster: [COMMANDS, { ...COMMANDS, Quorum: 'leader' }],
  containerd: [{ Image: '123456789012.dkr.ecr.eu-central-1.amazonaws.com/web:1' }],
  etcd: [{}, { Join }, { Archive }],
  zookeeper: [{}, { Join }, { Archive }],
  mysql: [{ Cluster }],
  postgres: [POSTGRES, { ...POSTGRES, Restore: { From: 's3://backups/holdfast/us/db/db-3f9a1c07b2de' } }],
  'swarm/manager': [{ Cluster }],
  'swarm/worker': [{ Cluster }],
  'kubernetes/manager': [{ Cluster, Endpoint: 'kube.example.com:6443' }],
  'kubernetes/worker': [{ Cluster }],
};

const flavors = flavorRegistry();

/** A flavor's boot script after a script of the user, with everything that other keys add to it. */
const formsOf = (Plugin: string, Properties: Json): readonly string[] => {
  const Flavors = [
    { Plugin: 'vanilla', Properties: { Init: ['#!/bin/bash', 'true'] } },
    { Plugin, Properties },
  ];
  const combo = flavors.find('combo') ?? expect.fail('no combo');
  const { init } = combo.prepare({ Flavors }, { ...CONTEXT, encryption: 'required' }, logicalIds[0]);
  const disk = { volume: volumeId('vol-1'), letter: 'p', mount: '/data', blank: true } as const;
  const withAgent = flavors.withSsmAgent(init);
  return [
    flavors.withDisks([disk], withAgent),
    flavors.withDisks([{ ...disk, beforeServices: true }], withAgent),
    flavors.untilReady(withAgent),
  ];
};

it('measures every built-in flavor', () => {
  expect([...Object.keys(VARIANTS), 'combo'].sort()).toEqual([...flavors.known].sort());
});

it.each(Object.entries(VARIANTS))(
  `packs the boot script of %s into ${MAX_FLAVOR_BYTES} bytes`,
  (name, all) => {
    const sizes = all.flatMap((it) => formsOf(name, it)).map((text) => gzipSync(text, { level: 9 }).length);
    expect(Math.max(...sizes)).toBeLessThanOrEqual(MAX_FLAVOR_BYTES);
  },
);

const noise = (lines: number): string =>
  Array.from({ length: lines }, (_, n) => createHash('sha256').update(`${n}`).digest('base64')).join('\n');

it('counts 256 bytes more than a packed script has', () => {
  const script = `#!/bin/bash\n${noise(470)}`;
  expect(reservedUserDataBytes(script) - packedUserData(script).length).toBe(256);
});

it('counts a script as packed if the reserve would not fit beside its plain text', () => {
  expect(reservedUserDataBytes('#!/bin/bash\n'.padEnd(16_300, 'x'))).toBeLessThan(1_000);
});

it('reserves nothing beside text that is no script', () => {
  expect(reservedUserDataBytes('<powershell>'.padEnd(16_384, 'x'))).toBe(16_384);
});
