import { RE2JS } from 're2js';
import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import { nodeDocuments } from '../../lib/flavors/index.js';
import type { NodeDocument } from '../../lib/ports/flavor.js';
import { RELEASES, type ReleaseName } from '../released/releases.js';
import { type Release, releasedCode } from '../support/released.js';
import { scenario } from '../support/scenario/scenario.js';
import { clusterOf, idsOf, instancesIn } from '../support/scenario/scenario-clusters.js';
import { cattle, PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

/** It reads no new key: `first` has those that only the first commit of a group needs. */
const documentsWith = (ImageId: string, first = false): readonly SpecDocument[] => {
  const run = { ImageId };
  const swarm = { flavor: { Cluster: 'demo' }, run };
  return [
    cattle('web', 3, { run }),
    cattle('managers', 3, { plugin: 'swarm/manager', ...swarm }),
    cattle('workers', 2, { plugin: 'swarm/worker', ...swarm }),
    pets('etcd', PET_ADDRESSES, { plugin: 'etcd', run, properties: first ? { Encryption: 'none' } : {} }),
  ];
};

const commitEach = async (world: World, image: string, first = false) => {
  for (const document of documentsWith(image, first)) {
    await world.commit(document);
    await world.settle(document.ID, 3_600);
  }
};

const loseOne = async (world: World, group: string) => {
  const [victim = ''] = idsOf(world, group);
  world.others.terminate(victim);
  await world.until(`"${group}" has lost one`, () => !idsOf(world, group).includes(victim));
};

const isTakenByAgents = ({ parameters }: NodeDocument): boolean => {
  try {
    return Object.values(parameters).every(({ pattern }) => RE2JS.compile(pattern));
  } catch {
    return false;
  }
};

/** The SSM agent refuses four documents of the first release, so that it never removed dead members from their cluster. */
const withValidDocuments = async (name: ReleaseName): Promise<Release> => {
  const release = await releasedCode(name);
  const fixed = release.nodeDocuments.map((document) =>
    isTakenByAgents(document)
      ? document
      : (nodeDocuments.find((it) => it.name === document.name) ?? document),
  );
  return { ...release, nodeDocuments: fixed };
};

describe.each(RELEASES)('when release %s is deployed again', (release) => {
  scenario(
    'it repairs and rolls every group that the current release has written',
    async (world) => {
      await commitEach(world, 'ami-0abc', true);
      await world.commit(cattle('spelled', 2, { properties: { Allocation: { Size: '2' }, Protect: null } }));
      await world.settle('spelled');
      world.plane.deploy(await withValidDocuments(release));
      for (const id of ['spelled', ...documentsWith('').map(({ ID }) => ID)]) {
        await loseOne(world, id);
        await world.settle(id);
      }
      const before = documentsWith('').flatMap(({ ID }) => idsOf(world, ID));
      await commitEach(world, 'ami-0def');
      const after = documentsWith('').flatMap(({ ID }) => idsOf(world, ID));
      expect(after).toHaveLength(before.length);
      expect(after.filter((id) => before.includes(id))).toEqual([]);
      const swarm = [...idsOf(world, 'managers'), ...idsOf(world, 'workers')].sort();
      expect(instancesIn(clusterOf(world, 'swarm'))).toEqual(swarm);
    },
    { models: true, alone: true },
  );
});

describe('when the first release is deployed again', () => {
  scenario(
    'it holds and names a group that uses an unknown feature, until the current release is back',
    async (world) => {
      await world.commit(cattle('web', 2));
      await world.commit(cattle('odd', 2, { run: { KeyName: null } }));
      await world.commit(pets('encrypted', PET_ADDRESSES, { plugin: 'etcd' }));
      for (const id of ['web', 'odd', 'encrypted']) await world.settle(id);
      world.plane.deploy(await withValidDocuments('0.1.0'));
      await loseOne(world, 'odd');
      await loseOne(world, 'encrypted');
      await loseOne(world, 'web');
      await world.settle('web');
      await world.advance(300);
      expect(idsOf(world, 'odd')).toHaveLength(1);
      await expect(world.view('odd')).rejects.toThrow('must be text, not null');
      expect(idsOf(world, 'encrypted')).toHaveLength(2);
      await expect(world.view('encrypted')).rejects.toThrow('Encryption');
      expect(world.logs).toContainEqual(
        expect.objectContaining({ level: 'warn', fields: expect.objectContaining({ group: 'odd' }) }),
      );
      world.plane.deploy();
      await world.settle('odd');
      await world.settle('encrypted');
    },
    { models: true, alone: true, except: { deadLetters: true } },
  );
});
