/** Edits after which a pet runs without its data (docs/internals/protocol/rollouts.md#edits-that-leave-data-behind). */

import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import type { Json } from '../../lib/core/base/json.js';
import { scenario } from '../support/scenario/scenario.js';
import { PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import type { ApiError, World } from '../support/world.js';

const ID = 'jenkins';
const OPTIONS = { alone: true, models: true };

type Fields = Readonly<Record<string, Json>>;

const volume = (Mount: string, Ebs: Fields = {}) => ({ Mount, Ebs: { VolumeSize: 10, ...Ebs } });
const HOME = { home: volume('/srv/home') };
const MOVED = { home: volume('/srv/other') };
const RENAMED = { other: volume('/srv/home') };
const BOTH = { ...HOME, cache: volume('/srv/cache') };
const SAFE = { Protect: true };

const group = (Volumes: Fields | undefined, properties: Fields = {}, names = ['a']) =>
  pets(ID, names, { instance: Volumes ? { Volumes } : {}, properties });

const deploy = async (world: World, spec: SpecDocument) => {
  await world.commit(spec, { Confirm: true });
  await world.settle(ID, 1_800);
};

const needsConfirm = (world: World, spec: SpecDocument, AskToGrow: boolean): Promise<boolean> =>
  world.api('Group.CommitGroups', { Specs: [spec], AskToGrow }).then(
    () => false,
    (error: ApiError) => Object(error.data).name === 'ConfirmationNeeded' || Promise.reject(error),
  );

/** What the plan says, and whether a terminal and a script can commit it. */
const verdict = async (world: World, Spec: SpecDocument): Promise<string> => {
  const { Plan, Warnings } = await world.api('Group.CommitGroup', { Spec, Pretend: true });
  const warns = /will not have its data|will be empty/.test([Plan, ...Warnings].join());
  const terminal = await needsConfirm(world, Spec, true);
  const script = terminal && (await needsConfirm(world, Spec, false));
  const consent = script ? 'needs consent' : terminal ? 'a terminal asks' : 'passes';
  return `${warns ? 'warns' : 'silent'}, ${consent}${Plan.includes('delete-volume') ? ', offers deletion' : ''}`;
};

const edit = (
  title: string,
  [first, next]: readonly [SpecDocument, SpecDocument],
  expected: string,
  meanwhile?: (world: World) => unknown,
) =>
  scenario(
    `${title}: ${expected}`,
    async (world) => {
      await deploy(world, first);
      await meanwhile?.(world);
      expect(await verdict(world, next)).toBe(expected);
    },
    OPTIONS,
  );

const [ASKS, CONSENT] = ['warns, a terminal asks', 'warns, needs consent'];

describe('an edit of a pet with a volume', () => {
  const untag = (world: World) => {
    for (const { id } of world.cloud.ec2.volumes()) world.others.tagVolume(id, {});
  };
  const swapped = { home: volume('/srv/cache'), cache: volume('/srv/home') };

  edit('removes it', [group(HOME), group(undefined)], ASKS);
  edit('removes it under Protect', [group(HOME, SAFE), group(undefined, SAFE)], CONSENT);
  edit('moves its mount under Protect', [group(HOME, SAFE), group(MOVED, SAFE)], CONSENT);
  edit('moves its mount and lifts Protect', [group(HOME, SAFE), group(MOVED)], ASKS);
  edit('swaps two mounts under Protect', [group(BOTH, SAFE), group(swapped, SAFE)], CONSENT);
  edit('renames it', [group(HOME), group(RENAMED)], CONSENT);
  edit('adds another', [group(HOME, SAFE), group(BOTH, SAFE)], 'silent, passes');
  edit('exchanges a logical ID', [group(HOME, {}, ['a', 'b']), group(HOME, {}, ['a', 'c'])], ASKS);
  edit('only shrinks', [group(HOME, {}, ['a', 'b']), group(HOME)], 'silent, passes, offers deletion');
  edit('removes an untagged one under Protect', [group(HOME, SAFE), group(undefined, SAFE)], CONSENT, untag);
  edit('renames an untagged one', [group(HOME), group(RENAMED)], ASKS, untag);
  edit('moves the mount of an unwatched group', [group(HOME), group(MOVED)], ASKS, async (world) => {
    await world.api('Group.FreeGroup', { ID });
    await world.advance(360);
  });
  edit(
    'returns to its earlier name under Protect',
    [group(HOME, SAFE), group(HOME, SAFE)],
    CONSENT,
    (world) => deploy(world, group(RENAMED, SAFE)),
  );
  edit(
    'takes back an edit that never rolled',
    [group(HOME, SAFE), group(HOME, SAFE)],
    'silent, passes',
    async (world) => {
      await world.api('Group.Freeze', { ID, Reason: 'wait' });
      await world.commit(group(MOVED, SAFE), { Confirm: true });
    },
  );

  const etcd = (names: readonly string[]) =>
    pets(ID, names, { plugin: 'etcd', instance: { Volumes: { data: volume('/var/lib/etcd') } } });
  edit(
    'exchanges a member of a cluster, which refills it',
    [etcd(PET_ADDRESSES), etcd(['10.0.1.23', ...PET_ADDRESSES.slice(1)])],
    'silent, passes, offers deletion',
  );

  scenario(
    'names the mount, the pet and the volume that has the data',
    async (world) => {
      await deploy(world, group(HOME));
      const warnings = async (Spec: SpecDocument) =>
        (await world.api('Group.CommitGroup', { Spec, Pretend: true })).Warnings;
      expect(await warnings(group(MOVED))).toContain(
        '/srv/home will not have its data on a: the data stays on the volume "home", which moves to /srv/other',
      );
      expect(await warnings(group(HOME, {}, ['b']))).toContain(
        '/srv/home will not have its data on b: the data stays on the volume "home" of a',
      );
    },
    OPTIONS,
  );

  scenario(
    'is a restore only with a snapshot that it introduces',
    async (world) => {
      await deploy(world, group(HOME));
      const SnapshotId = world.others.snapshotVolume(world.cloud.ec2.volumes()[0]?.id ?? '');
      await world.advance(600);
      const restored = volume('/srv/home', { SnapshotId });
      expect(await verdict(world, group({ restored }, {}, ['b']))).toMatch(/^silent, passes/);
      await world.settle(ID, 1_800);
      for (const next of [group({ restored }, {}, ['c']), group({ again: restored }, {}, ['b'])])
        expect(await needsConfirm(world, next, true)).toBe(true);
    },
    OPTIONS,
  );

  scenario(
    'is refused as an upload only under Protect and without Allow',
    async (world) => {
      const revisions: number[] = [];
      for (const spec of [
        group(BOTH),
        group(HOME, SAFE),
        group(MOVED, SAFE),
        group(MOVED, { ...SAFE, Allow: ['shrink'] }),
      ]) {
        await world.upload('groups/jenkins.json', JSON.stringify(spec));
        await world.advance(240);
        revisions.push((await world.record(ID)).revision);
      }
      expect(revisions).toEqual([1, 2, 2, 3]);
    },
    OPTIONS,
  );

  scenario(
    'is rolled back without a question under Protect',
    async (world) => {
      for (const volumes of [HOME, BOTH]) await deploy(world, group(volumes, SAFE));
      expect((await world.api('Group.Rollback', { ID })).Warnings).toEqual([]);
    },
    OPTIONS,
  );
});

describe("a stack's deployment", () => {
  const added = group(BOTH, SAFE);
  const first = group(HOME, SAFE);
  for (const [title, requests] of [
    [
      'that reverts an added volume is refused under Protect',
      [
        [added, 'SUCCESS'],
        [first, 'FAILED'],
      ],
    ],
    [
      'that adds a volume is rolled back under Protect',
      [
        [added, 'SUCCESS'],
        [first, 'SUCCESS', true],
      ],
    ],
    [
      'that moves a mount is refused under Protect, and rolled back',
      [
        [group(MOVED, SAFE), 'FAILED'],
        [first, 'SUCCESS', true],
      ],
    ],
    [
      'that allows a moved mount is rolled back',
      [
        [group(MOVED, { ...SAFE, Allow: ['shrink'] }), 'SUCCESS'],
        [first, 'SUCCESS', true],
      ],
    ],
    [
      'without Protect continues',
      [
        [group(MOVED), 'SUCCESS'],
        [group(MOVED, {}, ['b']), 'SUCCESS'],
      ],
    ],
  ] as const)
    scenario(
      title,
      async (world) => {
        const send = stackResource(world, 'Shop/Jenkins', first, { Wait: 'true' });
        await send('Create');
        const { configHash } = await world.record(ID);
        for (const [spec, Status, rollsBack = false] of requests) {
          const Reason = Status === 'FAILED' && {
            Reason: expect.stringMatching(/protected.*will not have its data.*"Allow".* in its properties$/),
          };
          expect(await send('Update', { spec, rollsBack })).toMatchObject({ Status, ...Reason });
          // A stack's rollback also succeeds if it cannot restore the group.
          if (rollsBack) expect((await world.record(ID)).configHash).toBe(configHash);
        }
      },
      OPTIONS,
    );
});
