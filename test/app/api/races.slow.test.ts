import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseAllSpecs } from '../../../lib/app/api/declared.js';
import { API_HANDLERS } from '../../../lib/app/api/methods.js';
import { READ_ONLY_METHODS } from '../../../lib/app/api-access.js';
import type { ApiMethod, SpecDocument } from '../../../lib/app/api-types.js';
import { commitGroups } from '../../../lib/app/commit/commit-groups.js';
import { finishInterruptedCommit } from '../../../lib/app/commit/finish-commit.js';
import type { Runtime } from '../../../lib/app/runtime.js';
import { paramsSchema } from '../../../lib/config/requests/api-params.js';
import { HoldfastError } from '../../../lib/core/base/errors.js';
import { groupId, instanceId, logicalId, volumeId } from '../../../lib/core/base/ids.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import { sampleRollout } from '../../contract/rollout-store-contract.js';
import { sampleInstance } from '../../contract/sample-group.js';
import { call, copyOf, directRuntime } from '../../support/direct-api.js';
import { type LocalPlane, startLocalPlane } from '../../support/local-plane.js';
import { type MemoryTable, memoryGroupStore, memoryTable } from '../../support/memory-store.js';
import { cattle } from '../../support/scenario/scenario-specs.js';

const ID = 'web';
const version = (name: string, size = 4, id = ID) => cattle(id, size, { flavor: { Init: [`echo ${name}`] } });

type Command = (runtime: Runtime, request?: { readonly RequestId: string }) => Promise<unknown>;

let plane: LocalPlane;
let base: Runtime;
let start: MemoryTable;

const over = (table: MemoryTable): Runtime => ({ ...base, store: memoryGroupStore({ table }) });
const recordIn = (table: MemoryTable, id = ID) => table.groups.get(id) as GroupRecord;

const upload =
  (spec: SpecDocument, sequencer: string): Command =>
  (runtime) =>
    commitGroups(runtime, {
      specs: parseAllSpecs(runtime, [spec]),
      pretend: false,
      confirm: true,
      origin: { name: 's3:groups/web.json', upload: { key: 'groups/web.json', sequencer } },
      basis: 'document',
    });

/** The command, and the write by which a pass completes it. */
const completing =
  (command: Command, watch: 'free' | 'destroyed'): Command =>
  async (runtime, request) => {
    const answer = await command(runtime, request);
    await runtime.store.update(groupId(ID), { watch }, { fence: 0 });
    return answer;
  };

const by =
  <M extends ApiMethod>(method: M, params: Parameters<typeof call<M>>[2]): Command =>
  (runtime, request) =>
    call(runtime, method, { ...params, ...request });

/** Shows the group to a command as the pet `a`, which has an instance and a second volume. */
const onPet =
  (command: Command): Command =>
  ({ parser, store, volumes, ...runtime }, request) => {
    const slot = logicalId('a');
    const revision: typeof parser.revision = (...stored) => {
      const { spec, ...rest } = parser.revision(...stored);
      const allocation = { kind: 'logicalIds', logicalIds: [slot] } as const;
      return {
        ...rest,
        spec: { ...spec, allocation },
        volumes: [{ name: 'data', mount: '/data', type: 'gp3' }],
      };
    };
    const tags = { 'infrakit.logical_id': slot, 'holdfast.volume': 'data' };
    const second = {
      id: volumeId('vol-2'),
      state: 'available',
      zone: 'z',
      sizeGib: 8,
      type: 'gp3',
      tags,
      attachments: [],
    } as const;
    const pet = {
      parser: { ...parser, revision },
      store: { ...store, instances: async () => [sampleInstance({ logicalId: slot, state: 'running' })] },
      volumes: { ...volumes, kept: async () => [{ ...second, id: volumeId('vol-1') }, second] },
    };
    return command({ ...runtime, ...pet }, request);
  };

const Confirm = true;
const unwatch = completing(by('Group.Unwatch', { ID }), 'free');
const destroy = completing(by('Group.Destroy', { ID }), 'destroyed');

/** Each is named by its method, and succeeds on the group as it is at the start. */
const COMMANDS: Readonly<Record<string, Command>> = {
  'Group.CommitGroups': by('Group.CommitGroups', {
    Specs: [version('a'), version('a', 1, 'other')],
    Confirm,
  }),
  'Group.CommitGroup': by('Group.CommitGroup', { Spec: version('b', 5), Confirm }),
  'Group.Update': by('Group.Update', { Spec: version('c'), Confirm }),
  'Group.Watch': by('Group.Watch', { ID, Confirm }),
  'Group.SetSize': by('Group.SetSize', { ID, Size: 7, Confirm }),
  'Group.Rollback': by('Group.Rollback', { ID, Revision: 1, Confirm }),
  'Group.Restart': by('Group.Restart', { ID, Confirm }),
  'Group.DestroyInstances': by('Group.DestroyInstances', { ID, Instances: ['i-1'], Confirm }),
  'Group.ReplaceInstances': by('Group.ReplaceInstances', { ID, Instances: ['i-2'] }),
  'Group.Unwatch': unwatch,
  'Group.FreeGroup': by('Group.FreeGroup', { ID }),
  'Group.Destroy': destroy,
  'Group.StopUpdate': by('Group.StopUpdate', { ID }),
  'Group.Resume': by('Group.Resume', { ID }),
  'Group.SetInstanceHealth': by('Group.SetInstanceHealth', {
    ID,
    Instance: 'i-3',
    HealthStatus: 'Unhealthy',
    Reason: 'r',
  }),
  'Group.SetAside': by('Group.SetAside', { ID, Instance: 'i-3', As: 'protected', Reason: 'r' }),
  'Group.TakeBack': by('Group.TakeBack', { ID, Instance: 'i-4', As: 'protected' }),
  'Group.Freeze': by('Group.Freeze', { ID, Reason: 'second' }),
  'Group.Freeze of the fleet': by('Group.Freeze', { Reason: 'fleet' }),
  'Group.Thaw': by('Group.Thaw', { ID }),
  'Group.Thaw of the fleet': by('Group.Thaw', {}),
  'Group.OverrideBreaker': by('Group.OverrideBreaker', { ID, For: '5h' }),
  'Volume.Forget': by('Volume.Forget', { ID, Volume: 'vol-1' }),
  'Volume.Snapshot': onPet(by('Volume.Snapshot', { ID })),
  'Volume.Restore': onPet(by('Volume.Restore', { ID, From: ['vol-2'] })),
  'an upload': upload(version('d', 3), '02'),
  'an edit': by('Group.CommitGroups', { Specs: [version('e')], IfRevision: 3, Confirm }),
  'Group.Evacuate': by('Group.Evacuate', { Zone: 'eu-west-1a' }),
  'Group.EndEvacuation': by('Group.EndEvacuation', { Zone: 'eu-west-1b' }),
  'Group.CompleteHook': by('Group.CompleteHook', { ID, Instance: 'i-1', Hook: 'BeforeEnd', Result: 'done' }),
  'Group.DeclareEmergency': (runtime) =>
    call({ ...runtime, signers: {} as never }, 'Group.DeclareEmergency', { Reason: 'r' }),
  'Instance.Provision': by('Instance.Provision', {
    Properties: Object(version('a').Properties).Instance.Properties,
    Tags: { 'infrakit.group': 'manual' },
  }),
  'Instance.Destroy': by('Instance.Destroy', { IDs: ['i-9'] }),
  'Flavor.Recover': by('Flavor.Recover', { ID, Instance: 'i-1', Confirm: ID }),
  'Flavor.Restore': by('Flavor.Restore', { ID, From: 's3://backups/web', Confirm: ID }),
  'Flavor.Retire': (runtime) => {
    const find = (name: string) => ({ ...runtime.flavors.find(name), joins: () => ['10.0.0.9'] }) as never;
    const joined = { ...runtime, flavors: { ...runtime.flavors, find } };
    return call(joined, 'Flavor.Retire', { ID, Address: '10.0.0.9', Confirm: ID });
  },
  'Flavor.RotateTokens': by('Flavor.RotateTokens', { ID }),
};

/** Gives the group's flavor the operations of a cluster. `reconcile` would run them on a node, and writes no intent. */
const withClusterOperations = (runtime: Runtime): Runtime => {
  const task = () => ({});
  const operations = { recover: task, restore: task, retire: task, rotate: task };
  const find = (name: string) => ({ ...runtime.flavors.find(name), ...operations }) as never;
  return {
    ...runtime,
    flavors: { ...runtime.flavors, find },
    shell: { ...runtime.shell, online: async (ids) => new Set(ids) },
  };
};

beforeAll(async () => {
  plane = await startLocalPlane();
  start = memoryTable();
  base = withClusterOperations(directRuntime(plane, start));
  await call(base, 'Group.CommitGroup', { Spec: version('first') });
  await upload(version('second', 3), '01')(base);
  await call(base, 'Group.SetSize', { ID, Size: 4 });
  const members = [1, 2, 3, 4].map((n) =>
    sampleInstance({
      id: instanceId(`i-${n}`),
      state: 'running',
      health: 'healthy',
      zone: `eu-west-1${'ab'[n % 2]}`,
    }),
  );
  await base.store.putInstances(groupId(ID), members, 0);
  const volumes = [
    { id: volumeId('vol-1'), slot: logicalId('a'), name: 'data', zone: 'z', letter: 'p', at: 0 },
  ];
  await base.store.update(
    groupId(ID),
    { rollout: sampleRollout({ status: 'paused' }), volumes },
    { fence: 0 },
  );
  await call(base, 'Group.SetAside', { ID, Instance: 'i-4', As: 'protected', Reason: 'r' });
  await call(base, 'Group.Freeze', { ID, Reason: 'first' });
  await call(base, 'Group.Evacuate', { Zone: 'eu-west-1b' });
});
afterAll(() => plane.stop());

const succeeds = (command: Command, runtime: Runtime): Promise<boolean> =>
  command(runtime).then(
    () => true,
    (error) => {
      if (error instanceof HoldfastError) return false;
      throw error;
    },
  );

/** What users have asked for, without counters and history. */
const intentIn = (table: MemoryTable): string => {
  const { watch, specHash, freeze, fleetFreeze, rollout, restartBefore, breakerOverrideUntil, ...lists } =
    recordIn(table);
  const { destroying, reported, aside, volumes, evacuations, restores, setRequests } = lists;
  const hookAnswer = table.instances.get(groupId(ID))?.get('i-1')?.value.endAnswer?.result;
  return JSON.stringify({
    ...{ evacuations, fleet: table.fleet, hookAnswer },
    ...{ watch, specHash, freeze, fleetFreeze, restartBefore, breakerOverrideUntil },
    ...{ destroying, reported, aside, volumes, restores, setRequests, rollout: rollout?.status },
  });
};

const serial = new Map<string, string | undefined>();

/** The outcome of commands that run one after the other; `undefined` if one of them is refused. */
const inOrder = async (...names: string[]): Promise<string | undefined> => {
  if (!serial.has(names.join())) {
    const table = copyOf(start);
    let all = true;
    for (const name of names) all &&= await succeeds(COMMANDS[name] as Command, over(table));
    serial.set(names.join(), all ? intentIn(table) : undefined);
  }
  return serial.get(names.join());
};

type Moment = 'after its first read' | 'before its write';

/** A runtime that runs `other` once, in the middle of a command on the group. */
const interrupted = (table: MemoryTable, moment: Moment, other: () => Promise<unknown>): Runtime => {
  const { store, ...rest } = over(table);
  let ran = false;
  const at = async (now: Moment, id: string) => {
    if (ran || now !== moment || id !== ID) return;
    ran = true;
    await other();
  };
  const read: typeof store.read = async (id) => {
    const record = await store.read(id);
    await at('after its first read', id);
    return record;
  };
  const command: typeof store.command = async (id, change, guard) => {
    await at('before its write', id);
    return store.command(id, change, guard);
  };
  return { ...rest, store: { ...store, read, command } };
};

describe('two commands that race on one group', () => {
  it('are tested for every method that writes', () => {
    const writing = Object.keys(API_HANDLERS).filter(
      (method) => !READ_ONLY_METHODS.includes(method as ApiMethod),
    );
    expect(Object.keys(COMMANDS)).toEqual(expect.arrayContaining(writing));
  });

  it.each(Object.keys(COMMANDS))(
    'have the result of the successful ones run in sequence: %s against each command',
    async (name) => {
      expect(await inOrder(name)).toBeDefined();
      const undone: string[] = [];
      for (const [otherName, other] of Object.entries(COMMANDS))
        for (const moment of ['after its first read', 'before its write'] as const) {
          const table = copyOf(start);
          const done: string[] = [];
          const runtime = interrupted(table, moment, async () => {
            if (await succeeds(other, over(table))) done.push(otherName);
          });
          if (await succeeds(COMMANDS[name] as Command, runtime)) done.push(name);
          const outcome = intentIn(table);
          if (outcome !== (await inOrder(...done)) && outcome !== (await inOrder(...done.toReversed())))
            undone.push(`${otherName} ${moment}`);
        }
      expect(undone).toEqual([]);
    },
  );
});

describe('a command that lets repairs pass the breaker', () => {
  it.each(['Flavor.Recover', 'Flavor.Restore'])("does not shorten a user's override: %s", async (name) => {
    expect(await inOrder('Group.OverrideBreaker', name)).toBe(await inOrder('Group.OverrideBreaker'));
  });
});

describe('a commit with IfRevision', () => {
  it.each(['Group.SetSize', 'Group.Unwatch', 'Group.Destroy'])('is refused after %s', async (name) => {
    expect(await inOrder(name, 'an edit')).toBeUndefined();
  });

  it('is refused for several groups', async () => {
    const params = { Specs: [version('a'), version('a', 1, 'other')], IfRevision: 3 };
    await expect(call(over(copyOf(start)), 'Group.CommitGroups', params)).rejects.toThrow(
      'applies to one group, not 2',
    );
  });
});

describe('a scale', () => {
  it('resizes the document that was committed while it ran', async () => {
    const table = copyOf(start);
    const commit = () => call(over(table), 'Group.CommitGroup', { Spec: version('new') });
    await call(interrupted(table, 'before its write', commit), 'Group.SetSize', { ID, Size: 6 });
    expect((await call(over(table), 'Group.Inspect', { ID })).Spec).toEqual(version('new', 6));
  });

  it('does not hold a size outside limits that were committed meanwhile', async () => {
    const table = copyOf(start);
    const limited = (Max: number) => () => {
      const Scaling = { Min: 1, Max, Track: [{ CPU: 50 }] };
      const metricReader = new Proxy(base.metricReader, { get: () => async () => [] });
      return call({ ...over(table), metricReader }, 'Group.CommitGroup', {
        Spec: cattle(ID, 4, { properties: { Scaling } }),
      });
    };
    await limited(9)();
    const runtime = interrupted(table, 'after its first read', limited(5));
    await expect(call(runtime, 'Group.SetSize', { ID, Size: 8 })).rejects.toThrow('has 1 to 5 instances');
  });
});

describe('a commit of several groups that is finished after a crash', () => {
  const cutOff = async (): Promise<MemoryTable> => {
    const table = copyOf(start);
    const runtime = over(table);
    const store = { ...runtime.store, command: () => Promise.reject(new Error('killed')) };
    await expect(COMMANDS['Group.CommitGroups']?.({ ...runtime, store })).rejects.toThrow('killed');
    return table;
  };
  const finish = async (runtime: Runtime) => {
    const [open] = await runtime.store.openCommits();
    const until = open?.until ?? 0;
    await finishInterruptedCommit(
      { ...runtime, clock: { ...runtime.clock, now: () => until } },
      open?.id ?? '',
      {
        id: 'r',
        deadline: until,
      },
    );
  };

  it('writes a group that nobody has changed', async () => {
    const table = await cutOff();
    await finish(over(table));
    expect((await call(over(table), 'Group.Inspect', { ID })).Spec).toEqual(version('a'));
  });

  it.each(['Group.Unwatch', 'Group.Destroy', 'Group.CommitGroup'])(
    'does not undo %s that ran before or during it',
    async (name) => {
      const command = COMMANDS[name] as Command;
      const [before, during] = [await cutOff(), await cutOff()];
      await command(over(before));
      await finish(over(before));
      await finish(interrupted(during, 'before its write', () => command(over(during))));
      expect([intentIn(before), intentIn(during)]).toEqual([await inOrder(name), await inOrder(name)]);
    },
  );
});

describe('a fleet command that is retried after the opposite command', () => {
  const freeze = (RequestId: string) => by('Group.Freeze', { Reason: 'r', RequestId });
  const thaw = (RequestId: string) => by('Group.Thaw', { RequestId });
  const evacuate = (RequestId: string) => by('Group.Evacuate', { Zone: 'eu-west-1a', RequestId });
  const end = (RequestId: string) => by('Group.EndEvacuation', { Zone: 'eu-west-1a', RequestId });

  it.each([
    ['freeze', freeze, thaw],
    ['thaw', thaw, freeze],
    ['evacuate', evacuate, end],
    ['end an evacuation', end, evacuate],
  ])('does not %s again', async (_, command, opposite) => {
    const table = copyOf(start);
    await command('first')(over(table));
    await opposite('second')(over(table));
    const before = [table.fleet, intentIn(table)];
    await command('first')(over(table));
    expect([table.fleet, intentIn(table)]).toEqual(before);
  });
});

describe('a request that is repeated with its RequestId', () => {
  // Those of single instances need EC2, and are in instances.test.ts.
  const methods = (Object.keys(API_HANDLERS) as ApiMethod[]).filter(
    (method) =>
      JSON.stringify(paramsSchema(method)).includes('"RequestId"') && !method.startsWith('Instance.'),
  );
  const stored = (table: MemoryTable) => {
    const { wake: _, ...record } = recordIn(table);
    return [record, table.fleet, [...(table.instances.get(groupId(ID)) ?? [])]];
  };
  /** These report the current state instead of the first response. */
  const CURRENT = ['Group.Thaw', 'Group.EndEvacuation', 'Group.Evacuate'];

  it.each(methods)('acts once: %s', async (method) => {
    const table = copyOf(start);
    if (method === 'Group.Watch') await unwatch(over(table));
    const send = () => COMMANDS[method]?.(over(table), { RequestId: 'repeated' });
    const before = stored(table);
    const answer = await send();
    expect(stored(table)).not.toEqual(before);
    // A commit that acted again would undo this one.
    if (recordIn(table).watch === 'watched') await upload(version('later', 6), '09')(over(table));
    const after = stored(table);
    const again = await send();
    expect(stored(table)).toEqual(after);
    if (!CURRENT.includes(method)) expect(again).toEqual(answer);
  });
});
