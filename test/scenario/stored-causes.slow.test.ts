import { describe, expect } from 'vitest';
import { holdfast } from '../advice/operator.js';
import { RELEASES } from '../released/releases.js';
import { releasedCode } from '../support/released.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { cattle, PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

interface Entry {
  readonly group: string;
  readonly steps: readonly unknown[];
}

/** Gives each of five groups an incident whose steps print facts. @returns the text that the steps of each group must name. */
const causeIncidents = async (world: World) => {
  const TargetGroupARNs = [world.cloud.elb.createTargetGroup({ name: 'public' })];
  const Volumes = { data: { Mount: '/data', Ebs: { VolumeSize: 10 } } };
  const documents = [
    cattle('balanced', 1, { instance: { TargetGroupARNs } }),
    pets('db', ['one'], { instance: { Volumes } }),
    pets('etcd', PET_ADDRESSES, { plugin: 'etcd', properties: { Encryption: 'none' } }),
    cattle('guarded', 1),
    cattle('untagged', 1),
  ];
  for (const document of documents) await world.commit(document);
  for (const { ID } of documents) await world.settle(ID, 3_600);
  const [[db = ''], [one = '', two = ''], [guarded = ''], [untagged = '']] = [
    idsOf(world, 'db'),
    idsOf(world, 'etcd'),
    idsOf(world, 'guarded'),
    idsOf(world, 'untagged'),
  ];
  const volume = (await world.record('db')).volumes?.[0]?.id ?? '';
  await world.api('Group.Freeze', { ID: 'db', Reason: 'test' });
  world.others.terminate(db);
  world.cloud.elb.deleteTargetGroup(TargetGroupARNs[0] ?? '');
  for (const id of [one, two]) world.others.stop(id);
  world.others.protect(guarded);
  await world.commit(cattle('guarded', 0));
  world.others.untag(untagged, ['holdfast.stack']);
  await world.advance(360);
  world.others.deleteVolume(volume);
  await world.api('Group.Thaw', { ID: 'db' });
  await world.advance(1_200);
  return { balanced: TargetGroupARNs[0], db: volume, etcd: one, guarded, untagged };
};

// 0.3.0 was the first release to store problems, and 0.4.0 the first to store their causes.
describe.each(RELEASES.slice(RELEASES.indexOf('0.3.0')))(
  'before the first pass after an upgrade from %s',
  (release) => {
    scenario(
      'status has steps for each stored problem, and prints no missing fact',
      async (world) => {
        world.plane.deploy(await releasedCode(release));
        const named = await causeIncidents(world);
        world.plane.deploy();
        const { out } = await holdfast(world, 'status --json');
        expect(out).not.toContain('undefined');
        const { items }: { items: readonly Entry[] } = JSON.parse(out);
        for (const [group, text] of Object.entries(named)) {
          const steps = items.filter((it) => it.group === group).flatMap((it) => it.steps);
          expect(steps, group).not.toEqual([]);
          if (release !== '0.3.0') expect(JSON.stringify(steps), group).toContain(text);
        }
      },
      { models: true, alone: true, except: { ceilings: true } },
    );
  },
);
