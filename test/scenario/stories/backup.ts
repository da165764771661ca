import { describe, expect } from 'vitest';
import { changeOutputs } from '../../support/change-outputs.js';
import { scenario } from '../../support/scenario/scenario.js';
import { clusterOf, idsOf, leaderIn, told } from '../../support/scenario/scenario-clusters.js';
import { alarmState } from '../../support/scenario/scenario-rollouts.js';
import { PET_ADDRESSES, pets } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';
import { once } from './at-a-call.js';

const ID = 'kv';
const spec = (Backup: { Every: string; Keep?: number; Bucket: string }, InstanceType = 't3.small') =>
  pets(ID, PET_ADDRESSES, {
    plugin: 'etcd',
    run: { InstanceType },
    properties: { Repair: { Grace: '2m' }, Backup },
  });
const OFTEN = { Every: '10m', Keep: 3, Bucket: 'shop-backups' };

/** What was sent to nodes to save what their cluster holds: when, to whom, under which name. */
const orders = (world: World) =>
  world.seen
    .filter(
      ({ operation, input }) =>
        operation === 'SendCommand' && /etcd-backup$/.test(Object(input).DocumentName),
    )
    .map(({ at, input }) => {
      const { InstanceIds, Parameters } = Object(input);
      return { at, instance: String(InstanceIds[0]), name: String(Parameters.Name[0]) };
    });
const backup = async (world: World) => (await world.view(ID)).Backup;
const firstBackup = (world: World) =>
  world.until('a backup', async () => (await world.record(ID)).backup?.newest !== undefined, 1_800);

export const backupScenarios = () =>
  describe('a cluster that is backed up', () => {
    scenario(
      'it is backed up by one follower at the configured interval, and a new interval replaces no member',
      async (world) => {
        await world.commit(spec(OFTEN));
        await world.settle(ID, 3_600);
        await firstBackup(world);
        const before = idsOf(world, ID);
        const from = orders(world).length;
        await world.advance(1_900);
        const sent = orders(world).slice(from);
        expect(sent).toHaveLength(3);
        expect(sent.map(({ instance }) => instance)).not.toContain(leaderIn(clusterOf(world, 'etcd')));
        const known = await backup(world);
        expect(known?.Newest?.URL).toMatch(
          /^s3:\/\/shop-backups\/holdfast\/holdfast-a\/kv\/\d{8}T\d{6}Z\.\w+\.db$/,
        );
        expect(known).toMatchObject({ Newest: { Bytes: 20_512 } });
        expect(known?.Late).toBeUndefined();
        await world.commit(spec({ ...OFTEN, Every: '6h' }));
        await world.advance(600);
        expect(idsOf(world, ID)).toEqual(before);
        expect((await world.view(ID)).Rollout).toBeUndefined();
      },
      { models: true, alone: true },
    );

    scenario.slow(
      'it is backed up by one member at a time, even when a pass dies right after sending the command',
      async (world) => {
        const died = once(
          world,
          ({ operation, input }) =>
            operation === 'SendCommand' && /etcd-backup$/.test(Object(input).DocumentName),
          () => world.crash({ function: 'reconcile', group: ID, call: 1, when: 'after' }),
        );
        await world.commit(spec(OFTEN));
        await world.settle(ID, 3_600);
        await firstBackup(world);
        expect(died()).toBe(true);
        const [first, second, ...others] = orders(world);
        expect(others).toEqual([]);
        expect(second).toEqual({ ...first, at: second?.at });
        expect(await told(world, ID, 'cluster.backed-up')).toHaveLength(1);
      },
      { models: true, alone: true },
    );

    scenario.slow(
      'it reports failing backups once, tries other members, and raises an alarm until a backup succeeds',
      async (world) => {
        await world.commit(spec(OFTEN));
        await world.settle(ID, 3_600);
        await firstBackup(world);
        for (const id of idsOf(world, ID)) world.software().cutOff(id);
        await world.until('the alarm', () => alarmState(world, 'backupslate') === 'ALARM', 3_600);
        expect((await backup(world))?.Late).toBe(true);
        for (const id of idsOf(world, ID)) world.software().reconnect(id);
        await world.until('its end', () => alarmState(world, 'backupslate') === 'OK', 7_200);
        expect((await told(world, ID, 'cluster.backup-failed')).length).toBeLessThan(3);
      },
      { models: true, alone: true },
    );

    scenario.slow(
      'it raises an alarm for backups that its nodes cannot read, and keeps taking them at their interval',
      async (world) => {
        await world.commit(spec({ ...OFTEN, Every: '30m' }));
        await world.settle(ID, 3_600);
        await firstBackup(world);
        const from = orders(world).length;
        const stderr = 'holdfast: it is stored, but cannot be read back\n';
        const allow = changeOutputs(world, /backup/, (output) => ({ ...output, exitCode: 68, stderr }));
        await world.advance(3_900);
        const sent = orders(world).slice(from);
        expect(sent).toHaveLength(2);
        expect(await backup(world)).toMatchObject({
          Newest: { URL: expect.stringContaining(`/${sent[1]?.name}.`) },
          Failed: { Times: 2, Reason: 'it is stored, but cannot be read back' },
          Late: true,
        });
        expect(alarmState(world, 'backupslate')).toBe('ALARM');
        expect(await told(world, ID, 'cluster.backup-failed')).toHaveLength(1);
        allow();
        await world.until('its end', () => alarmState(world, 'backupslate') === 'OK', 2_700);
        expect((await backup(world))?.Failed).toBeUndefined();
      },
      { models: true, alone: true },
    );

    scenario.slow(
      'it ignores the backups of a destroyed group with the same ID',
      async (world) => {
        await world.commit(spec(OFTEN));
        await world.settle(ID, 3_600);
        await firstBackup(world);
        await world.api('Group.Destroy', { ID });
        await world.until('its end', async () => (await world.record(ID)).watch === 'destroyed', 3_600);
        await world.commit(spec(OFTEN));
        expect((await backup(world))?.Newest).toBeUndefined();
      },
      { models: true, alone: true },
    );

    scenario.slow(
      'it has a restore that outlasts the call tracked to its end, without a second command',
      async (world) => {
        await world.commit(spec(OFTEN));
        await world.settle(ID, 3_600);
        await firstBackup(world);
        const request = { ID, From: (await backup(world))?.Newest?.URL ?? '', Confirm: ID };
        world.faults.add({ kind: 'slow-join', ms: 200_000 });
        const { Resume } = await world.api('Flavor.Restore', request);
        if (Resume === undefined) throw new Error('the restore has ended within the call');
        expect(await world.api('Flavor.Restore', { ...request, Resume })).toMatchObject({ Resume });
        await world.advance(200);
        const done = await world.api('Flavor.Restore', { ...request, Resume });
        expect([done.Resume, done.Reason]).toEqual([undefined, expect.stringContaining('has restored')]);
        expect(
          world.seen.filter(({ input }) => /etcd-restore$/.test(Object(input).DocumentName)),
        ).toHaveLength(1);
        const overridden = (await world.events(ID)).filter(({ event }) => event === 'breaker.overridden');
        expect(overridden.map(({ reason }) => reason)).toEqual([
          expect.stringMatching(/^by the restore until /),
        ]);
      },
      { models: true, alone: true },
    );

    scenario.slow(
      'it is re-created from its newest backup when no member is left',
      async (world) => {
        await world.commit(spec(OFTEN));
        await world.settle(ID, 3_600);
        await firstBackup(world);
        const from = (await backup(world))?.Newest?.URL ?? '';
        for (const id of idsOf(world, ID)) world.others.terminate(id);
        await world.until(
          'the loss is on record',
          async () => (await world.record(ID)).status.quorumLost !== undefined,
          3_600,
        );
        // Until their agents have registered.
        await world.advance(60);
        await expect(world.api('Flavor.Restore', { ID, From: from, Confirm: 'vk' })).rejects.toThrow(
          'to confirm',
        );
        const done = await world.api('Flavor.Restore', { ID, From: from, Confirm: ID });
        expect(done.Reason).toContain(from);
        await world.settle(ID, 7_200);
        expect(await told(world, ID, 'cluster.restored')).toHaveLength(1);
        expect(clusterOf(world, 'etcd').members).toHaveLength(3);
      },
      { models: true, alone: true },
    );

    scenario.slow(
      'it gets an encrypted volume through a restore if it has only one member',
      async (world) => {
        const single = (name: string, ebs = {}) =>
          pets(ID, PET_ADDRESSES.slice(0, 1), {
            plugin: 'etcd',
            instance: { Volumes: { [name]: { Mount: '/var/lib/etcd', Ebs: { VolumeSize: 10, ...ebs } } } },
            properties: { Backup: OFTEN },
          });
        await world.commit(single('data', { Encrypted: false }));
        await world.settle(ID, 3_600);
        await firstBackup(world);
        const from = (await backup(world))?.Newest?.URL ?? '';
        expect((await world.commit(single('data'))).Warnings.join()).toContain(
          'restore it onto volumes with another name',
        );
        await world.api('Group.Destroy', { ID });
        await world.advance(240);
        await world.commit(single('restored'));
        await world.settle(ID, 3_600);
        const done = await world.api('Flavor.Restore', { ID, From: from, Confirm: ID });
        expect(done.Reason).toContain(from);
        await world.settle(ID, 3_600);
        expect(clusterOf(world, 'etcd')).toMatchObject({ decides: true, members: [{ reachable: true }] });
        expect(world.cloud.ec2.volumes()).toMatchObject([
          { state: 'available', encrypted: false, holds: 'data' },
          { state: 'in-use', encrypted: true },
        ]);
      },
      { models: true, alone: true },
    );
  });
