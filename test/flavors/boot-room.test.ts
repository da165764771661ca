import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { groupId, logicalId, volumeId } from '../../lib/core/base/ids.js';
import type { Json } from '../../lib/core/base/json.js';
import { optionalParts, withoutParts } from '../../lib/core/spec/optional-parts.js';
import { OPTIONAL_LINE, packedUserData, withoutOptionalLines } from '../../lib/core/spec/user-data.js';
import { flavorRegistry } from '../../lib/flavors/index.js';
import type { FlavorContext, FlavorRegistry } from '../../lib/ports/flavor.js';
import { LATEST_RELEASE, RELEASES } from '../released/releases.js';
import { COMMANDS } from '../support/cluster-commands.js';
import { releasedCode } from '../support/released.js';

const logicalIds = ['10.0.1.10', '10.0.1.11', '10.0.1.12'].map(logicalId);
const CONTEXT: FlavorContext = {
  stack: 'us',
  group: groupId('store'),
  allocation: { kind: 'logicalIds', logicalIds },
  isStale: true,
};
/** Long enough that every boot script is packed. */
const Init = Array.from(
  { length: 250 },
  (_, n) => `echo ${createHash('sha256').update(`${n}`).digest('hex')}`,
);
const Cluster = 'store';
const Join = ['10.0.2.10'];
const Archive = { URL: 'https://example.com/server.tar.gz', SHA256: '0'.repeat(64) };
const POSTGRES = { Version: 17, Etcd: { Cluster: 'etcd', Addresses: Join } };

/** The properties that select other parts of a flavor's boot script. */
const PROPERTIES: Readonly<Record<string, readonly Json[]>> = {
  vanilla: [{ Init }],
  cluster: [
    { ...COMMANDS, Init },
    { ...COMMANDS, Init, Quorum: 'leader' },
  ],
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

/**
 * A script's packed size at each step of leaving something out, named for what the step still has. A script that fitted with an
 * optional part, or with its optional lines, must keep them, and one that fitted only without them must still fit.
 */
const sizesOf = (whole: string): readonly (readonly [string, number])[] => {
  const parts = optionalParts(whole);
  const text = withoutParts(whole, parts);
  const gzipped = (script: string) => gzipSync(script, { level: 9 }).length;
  return [
    ...parts.map(
      ({ name }, index) => [`with ${name}`, gzipped(withoutParts(whole, parts.slice(0, index)))] as const,
    ),
    ['as launched', packedUserData(text).length],
    ['required', gzipped(withoutOptionalLines(text))],
    ...(text.includes(OPTIONAL_LINE) ? [['with optional lines', gzipped(text)] as const] : []),
  ];
};

type Sizes = ReturnType<typeof sizesOf>;

/** The released forms that need more bytes now, or are gone. */
const growth = (released: Sizes, now: Sizes) => {
  const byForm = new Map(now);
  return released
    .map(([form, bytes]) => ({ form, bytes: (byForm.get(form) ?? Infinity) - bytes }))
    .filter(({ bytes }) => bytes > 0);
};

/** The packed sizes of a flavor's boot script with the user's script, by the features that add to it. */
const sizes = (flavors: FlavorRegistry, Plugin: string, Properties: Json, lines = Init) => {
  const withAgent = 'withSsmAgent' in flavors;
  const Flavors = [
    { Plugin: 'vanilla', Properties: { Init: lines } },
    { Plugin, Properties },
  ];
  const [name, properties] =
    'Init' in Object(Properties) ? [Plugin, { ...Object(Properties), Init: lines }] : ['combo', { Flavors }];
  const flavor = flavors.find(name) ?? expect.fail(name);
  expect(flavor.validate(properties, CONTEXT.allocation)).toEqual([]);
  const disk = { volume: volumeId('vol-1'), letter: 'p', mount: '/data', blank: true } as const;
  return ([undefined, 'required'] as const).flatMap((encryption) => {
    const { init } = flavor.prepare(properties, { ...CONTEXT, encryption }, logicalIds[0]);
    return Object.entries({
      alone: init,
      volumes: flavors.withDisks([disk], init),
      'early volumes': flavors.withDisks([{ ...disk, beforeServices: true }], init),
      ...(withAgent && { agent: flavors.withDisks([disk], flavors.withSsmAgent(init)) }),
      warm: flavors.untilReady(init),
    }).flatMap(([form, text]) =>
      sizesOf(text).map(([kept, bytes]) => [`${form}, encryption ${encryption}, ${kept}`, bytes] as const),
    );
  });
};

const measured = new Map<string, Sizes>();
const sizesNow = (Plugin: string, Properties: Json): Sizes => {
  const key = JSON.stringify([Plugin, Properties]);
  const now = measured.get(key) ?? sizes(flavorRegistry(), Plugin, Properties);
  measured.set(key, now);
  return now;
};

describe('the comparison with a release', () => {
  const part = (rank: number, name: string, line = `echo ${name}`) =>
    `# holdfast: part ${rank}, ${name}\n${line}\n# holdfast: end\n`;
  const [base, log] = ['#!/bin/bash\nstart\n', part(2, 'the log')];
  const lost = (now: string) => growth(sizesOf(base + log), sizesOf(now)).map(({ form }) => form);

  it('accepts a new part that is left out before the released ones', () =>
    expect(lost(base + log + part(3, 'the news'))).toEqual([]));

  it.each([
    ['is left out before a new part', base + log + part(1, 'the news')],
    ['has grown', base + part(2, 'the log', 'echo the log | tee /var/log/more')],
    ['is gone', base],
  ])('finds a released part that %s', (_, now) => expect(lost(now)).toEqual(['with the log']));
});

it('measures every released flavor', async () => {
  const { known } = (await releasedCode(LATEST_RELEASE)).flavorRegistry();
  expect([...Object.keys(PROPERTIES), 'combo'].sort()).toEqual([...known].sort());
});

describe.each(['0.5.0', '0.6.0', '0.7.0', '0.8.0', '0.9.0', '0.10.0', '0.11.0'] as const)(
  "the room that %s left for a user's script",
  (release) => {
    it.each(Object.entries(PROPERTIES))('is still there with %s', async (name, variants) => {
      const released = (await releasedCode(release)).flavorRegistry();
      if (name === 'postgres' && RELEASES.indexOf(release) < RELEASES.indexOf('0.10.0'))
        return expect(released.known).not.toContain(name);
      for (const properties of variants)
        expect(growth(sizes(released, name, properties), sizesNow(name, properties))).toEqual([]);
    });
  },
);

/** A shell script shares words and indentation with a boot script, so gzip packs a change differently beside it than beside hashes. */
it.each(Object.entries(PROPERTIES))(
  'leaves the same room for a shell script with %s',
  async (name, [properties = {}]) => {
    const release = await releasedCode(LATEST_RELEASE);
    // These documents have almost none of the functions of a boot script.
    const lines = release.nodeDocuments
      .filter((document) => /^(?:vanilla|postgres)-/.test(document.name))
      .flatMap(({ script }) => script.split('\n'));
    const grown = growth(
      sizes(release.flavorRegistry(), name, properties, lines),
      sizes(flavorRegistry(), name, properties, lines),
    );
    // This text is short, so a script may launch without gzip.
    expect(grown.filter(({ form }) => !form.endsWith('as launched'))).toEqual([]);
  },
);
