import assert from 'node:assert/strict';
import type { Json } from '../../../lib/core/base/json.js';
import type { FaultRule } from '../../../lib/local/faults/fault-rule.js';
import type { World } from '../world.js';
import { cliIn } from './scenario-cli.js';
import { told } from './scenario-clusters.js';
import { spreadCattle } from './scenario-specs.js';

type Fields = Readonly<Record<string, Json>>;

export const ID = 'db';

const volume = (Mount: string) => ({ Mount, Ebs: { VolumeSize: 20 } });
export const TWO_VOLUMES = { data: volume('/srv'), wal: volume('/wal') };

interface Declared {
  readonly names?: readonly string[];
  /** Empty: the pets have only their root disks. */
  readonly volumes?: Fields;
  readonly subnets?: readonly string[];
  readonly run?: Fields;
  readonly properties?: Fields;
}

export const petDocument = ({
  names = ['main'],
  volumes = { data: volume('/srv') },
  subnets = ['subnet-1'],
  run,
  properties,
}: Declared = {}) =>
  spreadCattle(ID, 0, {
    run,
    instance: { Subnets: [...subnets], ...(Object.keys(volumes).length > 0 && { Volumes: volumes }) },
    flavor: { HealthCheck: { TCP: { Port: 3000 } } },
    properties: { Allocation: { LogicalIDs: [...names] }, Repair: { UnhealthyTimeout: '2m' }, ...properties },
  });

export const onEc2 = (kind: 'deny' | 'throttle' | 'hang' | 'answer-lost', operation: string) =>
  ({ kind, service: 'EC2', operation }) as FaultRule;

/** A group of pets as its user and EC2 show it. A witness follows each write through snapshots to the volumes that are created from them. */
export const petsIn = (world: World) => {
  const { ec2 } = world.cloud;
  const written = new Map<string, string>();
  const dataOf = (id: string): string =>
    written.get(id) ?? written.get(ec2.volumes().find((it) => it.id === id)?.snapshot ?? '') ?? 'empty';
  ec2.onSnapshot(({ id, volume: source }) => void written.set(id, dataOf(source)));
  const running = () => world.members(ID).filter(({ state }) => state === 'running');
  const inUse = () =>
    ec2.volumes().filter(({ attachment }) => running().some(({ id }) => id === attachment?.instance));
  const commit = (declared?: Declared) => world.commit(petDocument(declared), { Confirm: true });
  const instance = () => running()[0]?.id ?? assert.fail('no pet is running');
  const minutes = (count: number) => world.advance(count * 60);
  return {
    world,
    commit,
    running,
    instance,
    inUse,
    minutes,
    snapshots: ec2.snapshots,
    /** Such as `scheduled:completed`, oldest first. */
    taken: () =>
      ec2.snapshots().map(({ description = 'other', state }) => `${description.split('/')[0]}:${state}`),
    told: (event: string) => told(world, ID, event),
    holdfast: (line: string) => cliIn(world, '.')(line.split(' ')),
    alarms: () =>
      world.cloud.cloudwatch
        .alarms()
        .flatMap(({ state, definition }) =>
          state === 'ALARM' ? (definition.AlarmName ?? '').replace(/.*alarms/, '') : [],
        ),
    write: (data: string) => {
      for (const { id } of inUse()) written.set(id, data);
    },
    /** The data on the volumes of the running pets. */
    served: () => inUse().map(({ id }) => dataOf(id)),
    /** Commits the group, and waits for each pet's first set. */
    start: async (declared?: Declared) => {
      await commit(declared);
      await world.settle(ID, 1_800);
      await minutes(3);
    },
    /** @returns the minutes until another instance runs. */
    replacementOf: async (id: string, limitMinutes = 30) => {
      const since = world.now();
      await world.until(
        `the successor of ${id}`,
        () => running().some((it) => it.id !== id && it.launchedAt > since),
        limitMinutes * 60,
      );
      return (world.now() - since) / 60_000;
    },
  };
};

export type Pets = ReturnType<typeof petsIn>;

/** Starts the group, takes a set of the data `good`, and then writes `bad`. @returns a snapshot of that set. */
export const withBadData = async (pets: Pets, declared?: Declared): Promise<string> => {
  await pets.start(declared);
  pets.write('good');
  const { exitCode, text } = await pets.holdfast(`volume snapshot ${ID} --json -q`);
  assert.equal(exitCode, 0, text);
  pets.write('bad');
  return JSON.parse(text).sets.at(-1).snapshots[0].id;
};

/** EC2 creates the first volume of the next restore, and refuses the second. */
export const denySecondVolume = ({ world }: Pets) => {
  let calls = 0;
  world.before(({ operation, input }) => {
    if (operation === 'CreateVolume' && !Object(input).DryRun && ++calls === 2)
      world.faults.add({ ...onEc2('deny', 'CreateVolume'), times: 1 });
  });
};

/** Deletes volumes, and then the pet's instance and the table. The group is committed again. */
export const loseAll = async (pets: Pets, volumes: readonly { readonly id: string }[]) => {
  for (const { id } of pets.running()) pets.world.others.terminate(id);
  for (const { id } of volumes) pets.world.others.deleteVolume(id);
  await pets.world.loseTable();
  await pets.minutes(6);
  await pets.commit({ volumes: TWO_VOLUMES });
  await pets.minutes(7);
};
