import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { instanceId, launchHash, orderId, specHash } from '../../lib/core/base/ids.js';
import { groupEvent } from '../../lib/core/group/group-event.js';
import type { GroupRecord } from '../../lib/core/group/group-record.js';
import type { ControlPlaneFailureSeries } from '../../lib/core/state/failure.js';
import type { GroupStore, UnfinishedGroupsCommit } from '../../lib/ports/group-store.js';
import { eventually, type StoreWorld } from './group-store-contract.js';
import { freshGroupId, freshInstanceId, NEW_YEAR, sampleGroup, sampleInstance } from './sample-group.js';

const DAY_MS = 86_400_000;

/** What every `GroupStore` promises about the items beside the group's own: specs, launches, instances and events. */
export function itemStoreContract(name: string, makeWorld: () => Promise<StoreWorld>): void {
  describe(`${name} satisfies the GroupStore contract for specs, launches, instances and events`, () => {
    let world: StoreWorld;
    let store: GroupStore;
    beforeAll(async () => {
      world = await makeWorld();
      store = world.store;
    });
    afterAll(async () => world.close?.());

    const created = async (): Promise<GroupRecord> => {
      const record = sampleGroup();
      await store.create(record);
      return record;
    };

    describe('open uploads', () => {
      const open = (key: string, version = 'v1') => ({ key, version, since: NEW_YEAR, attempts: 1 });

      test('it keeps one record for each version of a file, whatever the length of its key', async () => {
        const key = `groups/${randomUUID()}`.padEnd(1023, 'x');
        const [first, second, other] = [open(key), open(key, 'v2'), open(`${key}x`)];
        for (const it of [first, second, other, { ...second, attempts: 2 }]) await store.putOpenUpload(it);
        expect(await store.openUploads(key)).toHaveLength(2);
        await store.dropOpenUpload(first);
        expect(await store.openUploads(key)).toEqual([{ ...second, attempts: 2 }]);
        for (const it of [first, second, other]) await store.dropOpenUpload(it);
        expect(await store.openUploads()).toEqual([]);
      });

      test('it returns at most 100, and proposals displace no other file', async () => {
        const all = [...Array.from({ length: 100 }, (_, at) => open(`proposed/${at}`)), open('groups/z')];
        for (const it of all) await store.putOpenUpload(it);
        const listed = await store.openUploads();
        expect([listed.length, listed[0]?.key]).toEqual([100, 'groups/z']);
        for (const it of all) await store.dropOpenUpload(it);
      });
    });

    describe('failures', () => {
      test('it keeps one record for each function and action, until that has ended', async () => {
        const times = { since: NEW_YEAR, at: NEW_YEAR, until: NEW_YEAR + 1, times: 1 };
        const one: ControlPlaneFailureSeries = {
          function: 'check-health',
          action: 'ssm:SendCommand',
          kind: 'denied',
          message: 'no',
          groups: [],
          ...times,
        };
        const other: ControlPlaneFailureSeries = { ...one, function: 'sweep' };
        await store.putFailures([one, other], []);
        expect(await store.failures()).toEqual(expect.arrayContaining([one, other]));
        await store.putFailures([{ ...one, times: 2 }], [one, other]);
        expect(await store.failures()).toEqual([{ ...one, times: 2 }]);
        await store.putFailures([], [one]);
        expect(await store.failures()).toEqual([]);
      });
    });

    describe('open commits', () => {
      test('it keeps each open commit until it is removed, independently of the others', async () => {
        const open = (id: string): UnfinishedGroupsCommit => ({
          id,
          until: NEW_YEAR + 70_000,
          startedAt: NEW_YEAR,
          origin: 'api',
          groups: [{ id: sampleGroup().id, specHash: specHash('s'.repeat(64)), before: 0 }],
        });
        const [first, second] = [open(randomUUID()), open(randomUUID())];
        await store.putOpenCommit(first.id, first);
        await store.putOpenCommit(second.id, second);
        expect(await store.openCommits()).toEqual(expect.arrayContaining([first, second]));
        await store.putOpenCommit(first.id, { ...first, until: NEW_YEAR });
        expect(await store.openCommits()).toContainEqual({ ...first, until: NEW_YEAR });
        await store.putOpenCommit(first.id, undefined);
        await store.putOpenCommit(first.id, undefined);
        const ids = (await store.openCommits()).map(({ id }) => id);
        expect(ids).toContain(second.id);
        expect(ids).not.toContain(first.id);
        await store.putOpenCommit(second.id, undefined);
      });
    });

    describe('specs and launches', () => {
      const properties = { Instance: { Properties: { b: 1, a: [null, 1.5, 1e21, ''] } }, '': {} };

      test('it keeps a spec exactly as written, key order included', async () => {
        const id = freshGroupId();
        const spec = { id, properties, pins: { images: { 'resolve:ssm:/x': 'ami-1' }, subnets: [] } };
        await store.putSpec(specHash('s-1'), spec);
        const read = await store.spec(id, specHash('s-1'));
        expect(read).toEqual(spec);
        expect(JSON.stringify(read?.properties)).toBe(JSON.stringify(properties));
        expect(await store.spec(id, specHash('s-2'))).toBeUndefined();
        expect(await store.spec(freshGroupId(), specHash('s-1'))).toBeUndefined();
      });

      test('it returns the exact bytes of a launch request', async () => {
        const id = freshGroupId();
        const request = { TagSpecifications: [{ Tags: [] }], ImageId: 'ami-1' };
        await store.putLaunch(id, launchHash('l-1'), request);
        expect(JSON.stringify(await store.launch(id, launchHash('l-1')))).toBe(JSON.stringify(request));
        expect(await store.launch(id, launchHash('l-2'))).toBeUndefined();
      });

      test("it replaces a listing's progress, and the sets of a group's pets without an instance", async () => {
        const id = freshGroupId();
        const progress = { since: 1_000, at: 2_000, ids: ['vol-1'] };
        const set = { slot: 'a', name: 'manual/1', triedAt: 1_000, ids: ['snap-1'] };
        expect([await store.listing(id), await store.detachedSets(id)]).toEqual([undefined, []]);
        await store.putListing(id, { ...progress, next: 'token' });
        await store.putListing(id, progress);
        await store.putDetachedSets(id, [set]);
        expect([await store.listing(id), await store.detachedSets(id)]).toEqual([progress, [set]]);
      });

      test('it accepts an identical value again, and refuses a different one under the same hash', async () => {
        const id = freshGroupId();
        await store.putLaunch(id, launchHash('l-1'), { ImageId: 'ami-1' });
        await store.putLaunch(id, launchHash('l-1'), { ImageId: 'ami-1' });
        await expect(store.putLaunch(id, launchHash('l-1'), { ImageId: 'ami-2' })).rejects.toMatchObject({
          name: 'Conflict',
        });
        expect(await store.launch(id, launchHash('l-1'))).toEqual({ ImageId: 'ami-1' });
      });
    });

    describe('instances', () => {
      test('it reads back whole records of its own group only', async () => {
        const [id, other] = [freshGroupId(), freshGroupId()];
        const records = Array.from({ length: 60 }, (_, index) => sampleInstance({ launchIndex: index }));
        await store.putInstances(id, records, 1);
        await store.putInstances(other, [sampleInstance()], 1);
        const read = [...(await store.instances(id))];
        expect(read.sort((a, b) => (a.launchIndex ?? 0) - (b.launchIndex ?? 0))).toEqual(records);
      });

      test('it drops attributes that the new record does not have', async () => {
        const id = freshGroupId();
        const record = sampleInstance({ absentSince: NEW_YEAR, zone: 'eu-west-1a' });
        await store.putInstances(id, [record], 1);
        await store.putInstances(id, [{ ...record, absentSince: undefined }], 1);
        const [read] = await store.instances(id);
        expect(read?.zone).toBe('eu-west-1a');
        expect(Object.keys(read ?? {})).not.toContain('absentSince');
      });

      test('it keeps a record written under a higher fencing number, without an error', async () => {
        const id = freshGroupId();
        const [old, other] = [sampleInstance({ state: 'running' }), sampleInstance()];
        await store.putInstances(id, [{ ...old, state: 'terminated' }], 5);
        await store.putInstances(id, [old, other], 4);
        const read = await store.instances(id);
        expect(read.find((record) => record.id === old.id)?.state).toBe('terminated');
        expect(read.some((record) => record.id === other.id)).toBe(true);
        await store.putInstances(id, [{ ...old, state: 'stopping' }], 5);
        expect((await store.instances(id)).find((record) => record.id === old.id)?.state).toBe('stopping');
      });

      test('it keeps the fields that only events write when a pass writes the record', async () => {
        const id = freshGroupId();
        const record = sampleInstance();
        const leaving = {
          kind: 'interruption' as const,
          at: NEW_YEAR + 120_000,
          reason: 'spot interruption',
        };
        await store.putInstances(id, [record], 1);
        await store.setLeaving(id, record.id, leaving);
        await store.putInstances(id, [{ ...record, health: 'unhealthy' }], 2);
        expect(await store.instances(id)).toEqual([{ ...record, health: 'unhealthy', leavingBy: leaving }]);
      });

      test('it keeps a stored interruption notice when a pass writes an older notice', async () => {
        const id = freshGroupId();
        const advice = { kind: 'advice' as const, at: NEW_YEAR, reason: 'rebalance' };
        const record = sampleInstance({ leavingBy: advice });
        await store.putInstances(id, [record], 1);
        expect(await store.instances(id)).toEqual([record]);
        const interruption = { kind: 'interruption' as const, at: NEW_YEAR + 1, reason: 'spot' };
        await store.setLeaving(id, record.id, interruption);
        await store.putInstances(id, [record], 1);
        expect(await store.instances(id)).toEqual([{ ...record, leavingBy: interruption }]);
      });

      test('it does not let a late rebalance recommendation hide an interruption', async () => {
        const id = freshGroupId();
        const record = sampleInstance();
        const at = async () => (await store.instances(id))[0]?.leavingBy;
        await store.putInstances(id, [record], 1);
        await store.setLeaving(id, record.id, { kind: 'advice', at: NEW_YEAR, reason: 'rebalance' });
        expect(await at()).toMatchObject({ kind: 'advice' });
        await store.setLeaving(id, record.id, { kind: 'interruption', at: NEW_YEAR + 1, reason: 'spot' });
        await store.setLeaving(id, record.id, { kind: 'advice', at: NEW_YEAR + 2, reason: 'rebalance' });
        expect(await at()).toEqual({ kind: 'interruption', at: NEW_YEAR + 1, reason: 'spot' });
      });

      test('it keeps the state from the newest event, in whatever order events and passes write', async () => {
        const id = freshGroupId();
        const record = sampleInstance();
        const at = async () => (await store.instances(id))[0]?.told;
        await store.putInstances(id, [record], 1);
        await store.setTold(id, record.id, { state: 'stopping', at: NEW_YEAR + 1 });
        await store.putInstances(id, [record], 2);
        expect(await at()).toEqual({ state: 'stopping', at: NEW_YEAR + 1 });
        await store.setTold(id, record.id, { state: 'running', at: NEW_YEAR });
        expect(await at()).toEqual({ state: 'stopping', at: NEW_YEAR + 1 });
        await store.setTold(id, record.id, { state: 'stopped', at: NEW_YEAR + 1 });
        expect(await at()).toEqual({ state: 'stopped', at: NEW_YEAR + 1 });
        await store.setTold(id, freshInstanceId(), { state: 'stopped', at: NEW_YEAR });
        expect(await store.instances(id)).toHaveLength(1);
      });

      test("it keeps a hook's answer, and replaces it only for a writer that has read it", async () => {
        const id = freshGroupId();
        const record = sampleInstance();
        const at = async () => (await store.instances(id))[0]?.endAnswer;
        const [more, done] = [
          { result: 'more', at: NEW_YEAR, token: 't' },
          { result: 'done', at: NEW_YEAR + 1 },
        ] as const;
        expect(await store.putHook(id, record.id, 'endAnswer', more, undefined)).toBe(false);
        await store.putInstances(id, [record], 1);
        expect(await store.putHook(id, record.id, 'endAnswer', more, undefined)).toBe(true);
        await store.putInstances(id, [record], 2);
        expect(await at()).toEqual(more);
        expect(await store.putHook(id, record.id, 'endAnswer', done, undefined)).toBe(false);
        expect(await store.putHook(id, record.id, 'endAnswer', done, more)).toBe(true);
        expect(await at()).toEqual(done);
      });

      test('it does not create a record for an unknown instance', async () => {
        const id = freshGroupId();
        await store.setLeaving(id, freshInstanceId(), { kind: 'advice', at: NEW_YEAR, reason: 'rebalance' });
        expect(await store.instances(id)).toEqual([]);
      });

      test('it deletes records, and ignores IDs that have none', async () => {
        const id = freshGroupId();
        const [kept, dropped] = [sampleInstance(), sampleInstance()];
        await store.putInstances(id, [kept, dropped], 1);
        await store.dropInstances(id, [dropped.id, freshInstanceId()], 1);
        expect(await store.instances(id)).toEqual([kept]);
      });

      test('it deletes no record that was written under a higher fencing number', async () => {
        const id = freshGroupId();
        const record = sampleInstance();
        await store.putInstances(id, [record], 2);
        await store.dropInstances(id, [record.id], 1);
        expect(await store.instances(id)).toEqual([record]);
        await store.dropInstances(id, [record.id], 2);
        expect(await store.instances(id)).toEqual([]);
      });

      test('it finds the group of an instance, and prefers the one in which it is alive', async () => {
        const [before, now] = [await created(), await created()];
        const record = sampleInstance();
        await store.putInstances(before.id, [{ ...record, goneAt: NEW_YEAR }], 1);
        await store.putInstances(now.id, [record], 1);
        await eventually(async () =>
          expect(await store.findInstance(record.id)).toEqual({ group: now.id, record }),
        );
        expect(await store.findInstance(freshInstanceId())).toBeUndefined();
      });
    });

    describe('a rate-limit queue', () => {
      const line = { everyMs: 1_000, together: 2, patienceMs: 3_000 };

      test('it admits a burst, then one caller at a time, and rejects callers that would wait too long', async () => {
        const name = freshGroupId();
        const turns: (number | undefined)[] = [];
        for (let caller = 0; caller < 7; caller += 1)
          turns.push(await store.joinLine({ ...line, name }, NEW_YEAR));
        const later = (seconds: number) => NEW_YEAR + seconds * 1_000;
        expect(turns).toEqual([later(0), later(0), later(1), later(2), later(3), undefined, undefined]);
        expect(await store.joinLine({ ...line, name }, later(2))).toBe(later(4));
        expect(await store.joinLine({ ...line, name }, later(60))).toBe(later(60));
      });

      test('it grants several slots at once, at the time of the last one', async () => {
        const wide = { ...line, name: freshGroupId(), together: 5 };
        const turns: (number | undefined)[] = [];
        for (const count of [9, 4, 3, 2, 1]) turns.push(await store.joinLine(wide, NEW_YEAR, count));
        expect(turns).toEqual([undefined, NEW_YEAR, NEW_YEAR + 2_000, undefined, NEW_YEAR + 3_000]);
      });

      test('it never grants one slot to two callers', async () => {
        const busy = { ...line, name: freshGroupId(), patienceMs: 60_000, together: 1 };
        const turns = await Promise.all(Array.from({ length: 20 }, () => store.joinLine(busy, NEW_YEAR)));
        expect(new Set(turns).size).toBe(20);
      });
    });

    describe('events', () => {
      const at = (group: GroupRecord['id'], minute: number, reason = `minute ${minute}`) =>
        groupEvent(NEW_YEAR + minute * 60_000, 'group.converged', group, reason);
      const query = { limit: 100, now: NEW_YEAR + DAY_MS };

      test('it lists them oldest first: the newest few, or those after or before a key', async () => {
        const id = freshGroupId();
        const events = [5, 3, 1, 4, 2].map((minute) => at(id, minute));
        await store.putEvents([...events, at(freshGroupId(), 9)]);
        const reasons = async (more: { after?: string; before?: string; limit?: number }) =>
          (await store.events(id, { ...query, ...more })).map((event) => event.reason);
        expect(await reasons({})).toEqual(['minute 1', 'minute 2', 'minute 3', 'minute 4', 'minute 5']);
        expect(await reasons({ limit: 2 })).toEqual(['minute 4', 'minute 5']);
        expect(await reasons({ after: at(id, 2).key })).toEqual(['minute 3', 'minute 4', 'minute 5']);
        expect(await reasons({ after: at(id, 2).key, limit: 2 })).toEqual(['minute 3', 'minute 4']);
        expect(await reasons({ after: at(id, 5).key })).toEqual([]);
        expect(await reasons({ before: at(id, 4).key, limit: 2 })).toEqual(['minute 2', 'minute 3']);
        expect(await reasons({ before: at(id, 1).key })).toEqual([]);
        expect(await reasons({ after: at(id, 1).key, before: at(id, 4).key })).toEqual([
          'minute 2',
          'minute 3',
        ]);
      });

      test('it overwrites an event that is written twice', async () => {
        const id = freshGroupId();
        const event = groupEvent(NEW_YEAR, 'instance.destroyed', id, 'surplus', {
          instance: instanceId('i-1'),
          what: orderId('o-1'),
        });
        await store.putEvents([event, event]);
        await store.putEvents([event]);
        expect(await store.events(id, query)).toEqual([event]);
      });

      test('it returns true only to the first writer of an event', async () => {
        const event = at(freshGroupId(), 1);
        const both = [store.putEventOnce(event), store.putEventOnce(event)];
        expect((await Promise.all(both)).sort()).toEqual([false, true]);
        expect(await store.putEventOnce(event)).toBe(false);
        expect(await store.events(event.group, query)).toEqual([event]);
      });

      test('it omits events older than 30 days', async () => {
        const id = freshGroupId();
        await store.putEvents([at(id, 0), at(id, 2)]);
        const now = NEW_YEAR + 30 * DAY_MS + 60_000;
        expect((await store.events(id, { limit: 1, now })).map((event) => event.reason)).toEqual([
          'minute 2',
        ]);
        expect(await store.events(id, { limit: 5, now: now + 60_000 })).toEqual([]);
      });

      test('it writes more events than fit in one batch', async () => {
        const id = freshGroupId();
        await store.putEvents(Array.from({ length: 61 }, (_, minute) => at(id, minute)));
        expect(await store.events(id, query)).toHaveLength(61);
        await store.putEvents([]);
      });
    });

    const refused = { name: 'NewerSchema' };

    test('it refuses what newer code has written', async () => {
      const id = freshGroupId();
      const record = sampleInstance();
      await world.newer.putSpec(specHash('s'), { id, properties: {}, pins: { images: {}, subnets: [] } });
      await world.newer.putLaunch(id, launchHash('l'), {});
      await world.newer.putInstances(id, [record], 1);
      await world.newer.putEvents([groupEvent(NEW_YEAR, 'group.converged', id, 'x')]);
      await expect(store.spec(id, specHash('s'))).rejects.toMatchObject(refused);
      await expect(store.launch(id, launchHash('l'))).rejects.toMatchObject(refused);
      await expect(store.instances(id)).rejects.toMatchObject(refused);
      await expect(store.putInstances(id, [record], 2)).rejects.toMatchObject(refused);
      await expect(store.events(id, { limit: 1, now: NEW_YEAR })).rejects.toMatchObject(refused);
    });

    describe('fleet', () => {
      test('it stores capacity shortages independently of the freeze', async () => {
        const shortages = [
          { zone: 'eu-west-1a', instanceType: 't3.small', market: 'spot', until: NEW_YEAR } as const,
        ];
        const freeze = { reason: 'holidays', since: NEW_YEAR };
        await store.putFleet({ freeze });
        await store.putShortages(shortages);
        expect(await store.fleet()).toEqual({ freeze, shortages });
        await store.putFleet({});
        await store.putShortages([]);
        expect(await store.fleet()).toEqual({});
      });

      test('it stores one evacuation per zone, independently of the freeze, until it is removed', async () => {
        const evacuation = (zone: string, reason = 'half dead') => ({
          zone,
          reason,
          at: NEW_YEAR,
          until: NEW_YEAR + DAY_MS,
          by: { kind: 'stated', name: 'ann' } as const,
        });
        await store.putEvacuation('eu-west-1b', evacuation('eu-west-1b'));
        await store.putEvacuation('eu-west-1a', evacuation('eu-west-1a', 'a mistake'));
        await store.putEvacuation('eu-west-1a', evacuation('eu-west-1a'));
        const freeze = { reason: 'holidays', since: NEW_YEAR };
        await store.putFleet({ freeze });
        const both = [evacuation('eu-west-1a'), evacuation('eu-west-1b')];
        expect(await store.fleet()).toEqual({ freeze, evacuations: both });
        await store.putFleet({});
        expect(await store.fleet()).toEqual({ evacuations: both });
        for (const zone of ['eu-west-1a', 'eu-west-1b', 'eu-west-1c'])
          await store.putEvacuation(zone, undefined);
        expect(await store.fleet()).toEqual({});
      });

      // This comes last, because the tests share the fleet's item.
      test('it stores quota refusals independently of the freeze', async () => {
        const quotaRefusals = [
          { group: freshGroupId(), market: 'spot', class: 'g', firstAt: NEW_YEAR, lastAt: NEW_YEAR } as const,
        ];
        await store.putQuotaRefusals(quotaRefusals);
        await store.putFleet({});
        expect(await store.fleet()).toEqual({ quotaRefusals });
      });
    });
  });
}
