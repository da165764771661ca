import type { ApiMethod, ApiParams, ApiResult } from '../../../lib/app/api-types.js';
import { groupId } from '../../../lib/core/base/ids.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { completed } from '../../support/completed.js';
import { leaderGroup, scriptedNodes } from '../../support/leader-group.js';
import { dice } from '../generators/dice.js';
import type { SimulatedWorld } from '../runner/world.js';
import { type Facts, ID, Violation, witnessLeader } from './witness.js';

/** From this seed on, one story in four declares `Keep`. Lower seeds keep their stories. */
const KEEP_FROM = 400;

/** `machines`: faults of instances and the network. `data`: stale, damaged and restored volumes, of three members in three zones. */
export type Theme = 'machines' | 'data';

export type UnderTest = ReturnType<typeof leaderUnderTest>;

export const leaderUnderTest = (world: SimulatedWorld, seed: number, theme: Theme) => {
  const { clock, models, planes, truth } = world;
  if (models === undefined) throw new Error('the world has no models');
  const luck = dice(seededRandom(seed));
  const facts: Facts = {
    hasVolumes: luck.chance(0.4) || theme === 'data',
    isAsynchronous: luck.chance(0.4),
    keep: 1,
    terminatedByOthers: new Set(),
    named: new Set(),
    recoveries: 0,
    damaged: new Set(),
  };
  const wanted = {
    places: [31, 32, 33, 34].slice(0, theme === 'data' ? 3 : luck.from(2, 4)),
    version: 0,
    Leave: 'leave',
    instance: {},
  };
  const MaxUnavailable = luck.from(1, 3);
  const MaxUnhealthy = luck.one(['40%', '100%']);
  const { look, checks, watchNodes } = witnessLeader(world, models, facts);
  world.cloud.ssm.useNodes(watchNodes(scriptedNodes(models)));
  models.replication.setAsynchronous(facts.isAsynchronous);
  world.note(`> ${JSON.stringify({ ...facts, MaxUnavailable })}`);

  const ask = async <M extends ApiMethod>(
    method: M,
    params: ApiParams<M>,
  ): Promise<ApiResult<M> | undefined> => {
    const response = await completed(clock, () => world.ask('one', method, params));
    world.note(
      `> ${method} ${JSON.stringify(params)}: ${'error' in response ? response.error.message : 'ok'}`,
    );
    return 'error' in response ? undefined : (response.result as ApiResult<M>);
  };
  const record = () => planes.one.table.groups.get(groupId(ID));
  const members = () => truth.members(planes.one.stack, ID).filter(({ state }) => state === 'running');
  const leader = () => models.replication.sets().at(-1)?.leader;
  const leaders = new Set<string | undefined>();
  const within = async (seconds: number, holds = () => false): Promise<boolean> => {
    const end = clock.now() + seconds * 1000;
    let failure: unknown;
    clock.at(end, () => {});
    const isOver = () => {
      try {
        look();
      } catch (error) {
        failure ??= error;
      }
      leaders.add(leader());
      return failure !== undefined || clock.now() >= end || holds();
    };
    await clock.runUntil(isOver, { limitMs: seconds * 1000 });
    if (failure !== undefined) throw failure;
    return holds();
  };
  const isConverged = (): boolean => {
    const { status, revision, destroying = [] } = record() ?? {};
    if (!status?.converged || status.revision !== revision) return false;
    const { position } = models.replication.sets().at(-1) ?? {};
    const current = members().filter(({ id }) => models.replication.replicas()[id]?.position === position);
    const isNamed = destroying.some(({ instance }) => current.some(({ id }) => id === instance));
    return leader() !== undefined && current.length === wanted.places.length && !isNamed;
  };
  return {
    world,
    models,
    luck,
    facts,
    wanted,
    checks,
    leaders,
    ask,
    record,
    members,
    leader,
    within,
    isConverged,
    commit: () => {
      const { places, version, Leave, instance } = wanted;
      const declared = seed >= KEEP_FROM &&
        seed % 4 === 0 &&
        places.length > 1 && { Keep: places.length - 1 };
      facts.keep = declared ? declared.Keep : Math.min(2, places.length - 1);
      const Spec = leaderGroup(ID, {
        places,
        instance,
        isSpread: theme === 'data',
        volumes: facts.hasVolumes,
        // The main simulation's witnesses know a cluster's members by their profile.
        run: { IamInstanceProfile: { Name: ID } },
        flavor: { Init: `start ${version}`, Leave, Stop: Leave, ...declared },
        properties: {
          Updating: { MaxUnavailable, HealthTimeout: '4m', OnFailure: 'continue' },
          Repair: { Grace: '2m', MaxUnhealthy },
        },
      });
      return ask('Group.CommitGroup', { Spec, Confirm: true });
    },
    converge: async () => {
      if (!(await within(3_600, isConverged)))
        throw new Violation('repair', JSON.stringify(record()?.status));
      // The volumes count as current once a member has had them for a minute.
      await within(90);
    },
  };
};
