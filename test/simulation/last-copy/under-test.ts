import type { ApiMethod } from '../../../lib/app/api-types.js';
import type { Json } from '../../../lib/core/base/json.js';
import { run } from '../../cli/world.js';
import { COMMANDS } from '../../support/cluster-commands.js';
import { deleteParameters } from '../../support/cluster-parameters.js';
import { completed } from '../../support/completed.js';
import { cattle, PET_ADDRESSES, pets } from '../../support/scenario/scenario-specs.js';
import type { SimulatedWorld } from '../runner/world.js';
import { witnessCopies } from './witness.js';

export const ID = 'db';

type Keys = Readonly<Record<string, Json>>;

interface Software {
  readonly plugin: string;
  readonly flavor?: Keys;
  /** Where its data can be on a volume. */
  readonly mount?: string;
}

const commands = { ...COMMANDS, Stop: 'stop', Recover: 'recover' };

export const SOFTWARE: Readonly<Record<string, Software>> = {
  etcd: { plugin: 'etcd', mount: '/var/lib/etcd' },
  zookeeper: { plugin: 'zookeeper', flavor: { DataDir: '/data/zookeeper' }, mount: '/data' },
  mysql: { plugin: 'mysql', flavor: { Cluster: ID }, mount: '/var/lib/mysql' },
  swarm: { plugin: 'swarm/manager', flavor: { Cluster: ID } },
  kubernetes: { plugin: 'kubernetes/manager', flavor: { Cluster: ID, Endpoint: 'kube.example.com:6443' } },
  majority: { plugin: 'cluster', flavor: commands, mount: '/data' },
  leader: { plugin: 'cluster', flavor: { ...commands, Quorum: 'leader' }, mount: '/data' },
};

/** The cluster of a story. Its data is on a volume if `mount` is set. */
export interface Subject extends Software {
  readonly size: number;
  /** The group declares `Size` instead of addresses. */
  readonly hasSize?: true;
}

/** Changes to the first document. They stay in later commits. */
interface Edits {
  readonly run?: Keys;
  readonly addresses?: readonly string[];
  readonly mount?: string | undefined;
}

export type UnderTest = ReturnType<typeof underTest>;

const CHECK_MS = 5_000;

/** What a user can do to the cluster. Time passes only under the witness. */
export const underTest = (world: SimulatedWorld, { plugin, flavor = {}, mount, size, hasSize }: Subject) => {
  const { cloud, clock, models, planes, truth } = world;
  if (models === undefined) throw new Error('the world has no models');
  const witness = witnessCopies(cloud, models, mount !== undefined);
  const members = () => truth.members(planes.one.stack, ID).map(({ id }) => id);
  let edited: Edits = { mount };
  let declared = size;
  let backup: Awaited<ReturnType<typeof deleteParameters>> | undefined;
  let lastCall: Promise<unknown> = Promise.resolve();
  return {
    world,
    models,
    witness,
    members,
    /** @returns the answer, which has the plan, as text. */
    commit: async (count = declared, more: Keys = {}, edits: Edits = {}) => {
      edited = { ...edited, ...edits };
      const { addresses = PET_ADDRESSES, mount: Mount } = edited;
      const instance: Keys = Mount ? { Volumes: { data: { Mount, Ebs: { VolumeSize: 10 } } } } : {};
      declared = count;
      const properties = { Repair: { Grace: '3m' }, ...more };
      const rest = { plugin, flavor, instance, properties, run: edited.run ?? {} };
      const Spec = hasSize ? cattle(ID, count, rest) : pets(ID, addresses.slice(0, count), rest);
      const answer = await completed(clock, () =>
        world.ask('one', 'Group.CommitGroup', { Spec, Confirm: true }),
      );
      if ('error' in answer) throw new Error(answer.error.message);
      return JSON.stringify(answer.result);
    },
    /** Runs the real command line, and confirms its questions. */
    holdfast: async (line: string) => {
      const ran = await run(line, {
        types: [],
        replies: (question) =>
          question.includes('[y/N]') ? 'y' : question.includes('Type the name') ? ID : '',
        onSleep: (ms) => clock.advance(ms),
        connect: async () => ({
          name: 'the local cloud',
          send: ({ id, method, params }) => {
            // Each run counts its request IDs from 1. A call moves virtual time, so calls take turns.
            const { RequestId: _, ...rest } = Object(params);
            const ask = () => world.ask('one', method as ApiMethod, rest);
            lastCall = lastCall.then(async () => ({ ...(await completed(clock, ask)), id }));
            return lastCall;
          },
        }),
      });
      world.note(`> holdfast ${line}\n${line.endsWith('--json') ? '' : ran.out}${ran.err}`);
      return ran;
    },
    terminate: (id = '') => {
      witness.allowLoss(id);
      cloud.ec2.others.terminate(id);
    },
    deleteParameters: async () => {
      backup = await completed(clock, () => deleteParameters(cloud));
    },
    restoreParameters: (names: RegExp) => backup?.(names),
    /** The followed cluster has a quorum, and consists of exactly the declared instances. */
    isComplete: (): boolean => {
      const { decides = false, members: listed = [] } = witness.cluster() ?? {};
      const serves = (id: string) => listed.some((it) => it.instance === id && it.votes && it.reachable);
      return decides && members().length === declared && members().every(serves);
    },
    /** @returns whether the condition became true in time. */
    wait: async (minutes: number, holds = () => false): Promise<boolean> => {
      for (const end = clock.now() + minutes * 60_000; clock.now() < end && !holds(); witness.check())
        await clock.advance(CHECK_MS);
      return holds();
    },
  };
};
