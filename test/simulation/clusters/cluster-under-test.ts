import type { ApiMethod, ApiParams, ApiResult } from '../../../lib/app/api-types.js';
import { completed } from '../../support/completed.js';
import { specOf } from '../generators/spec-of.js';
import type { Wanted } from '../generators/story.js';
import type { SimulatedWorld } from '../runner/world.js';
import type { Cell } from './cells.js';

export const ID = 'kept';

export type ClusterUnderTest = ReturnType<typeof clusterUnderTest>;

/** A user's commands to the cell's group, and its true state. */
export const clusterUnderTest = (world: SimulatedWorld, { flavor, disk }: Cell) => {
  const { clock, planes, truth, models } = world;
  if (models === undefined) throw new Error('the world has no models');
  let wanted: Wanted = {
    kind: flavor,
    size: 3,
    version: 0,
    ...(disk === 'volumes' ? { disk: { sizeGib: 10 } } : {}),
    repair: { Grace: '2m' },
    updating: { HealthTimeout: '4m' },
  };
  const ask = async <M extends ApiMethod>(method: M, params: ApiParams<M>): Promise<ApiResult<M>> => {
    const response = await completed(clock, () => world.ask('one', method, params));
    world.note(`> ${method}: ${'error' in response ? response.error.message : 'ok'}`);
    if ('error' in response) throw new Error(`${method}: ${response.error.message}`);
    return response.result as ApiResult<M>;
  };
  const record = () => planes.one.table.groups.get(ID);
  const members = () => truth.members(planes.one.stack, ID);
  /** A recovery or a restore creates a new cluster. */
  const cluster = () => models.clusters().at(-1);
  return {
    world,
    models,
    ask,
    record,
    members,
    cluster,
    commit: (change: Partial<Wanted>) => {
      wanted = { ...wanted, ...change };
      return ask('Group.CommitGroup', {
        Spec: specOf('one', ID, { ...wanted, spreads: true }),
        Confirm: true,
      });
    },
    /** The group reports that it has converged, and the cluster lists exactly its instances, all as reachable voters. */
    isConverged: (): boolean => {
      const { status, revision } = record() ?? {};
      if (!status?.converged || status.revision !== revision) return false;
      const { members: listed = [], decides = false } = cluster() ?? {};
      const voters = members().filter(({ id }) =>
        listed.some((it) => it.instance === id && it.votes && it.reachable),
      );
      return decides && [listed, voters, members()].every(({ length }) => length === wanted.size);
    },
    /** Whether the condition became true in time. @throws at a violation of a safety rule. */
    within: async (minutes: number, holds: () => boolean): Promise<boolean> => {
      const end = clock.now() + minutes * 60_000;
      clock.at(end, () => {});
      await clock.runUntil(() => world.violations.length > 0 || clock.now() >= end || holds(), {
        limitMs: minutes * 60_000,
      });
      const [violation] = world.violations;
      if (violation) throw new Error(`${violation.rule}: ${violation.message}`);
      return holds();
    },
  };
};
