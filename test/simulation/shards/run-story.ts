import type { ApiMethod, ApiParams } from '../../../lib/app/api-types.js';
import { groupId } from '../../../lib/core/base/ids.js';
import { completed } from '../../support/completed.js';
import { addressOf, shardedGroup, shardedStore } from '../../support/sharded-store.js';
import { startSimulatedWorld } from '../runner/world.js';
import type { Outcome } from '../simulation.js';
import { PLACES, type ShardStory } from './stories.js';
import { type Facts, Violation, witnessShards } from './witness.js';

const ID = 'store';
const LAST = 35;

/** Plays one story, ends its fault, fixes its `Leave`, and waits for the repair. `facts` counts the terminations that were judged. */
export const runStory = async (story: ShardStory): Promise<Outcome<number>> => {
  const { seed, hasVolumes, copies, copyMinutes, operation, fault, victim, delaySeconds } = story;
  const given = { seed, skewMs: 0, lagMs: 0, models: true, steps: [] };
  const world = await startSimulatedWorld(given, { judgesOutcomes: false });
  const { clock, cloud, models, planes } = world;
  if (models === undefined) throw new Error('the world has no models');
  const store = shardedStore({ clock, cloud, models }, { copies, copyMinutes });
  const wanted = { places: PLACES, Init: 'start', Leave: story.Leave };
  const facts: Facts = {
    hasVolumes,
    addresses: [],
    hadFault: false,
    healedAt: 0,
    named: new Set(),
    terminatedByOthers: new Set(),
  };
  const { look, judged } = witnessShards(world, store, facts);
  world.note(`> ${JSON.stringify(story)}`);

  const ask = async <M extends ApiMethod>(method: M, params: ApiParams<M>) => {
    const response = await completed(clock, () => world.ask('one', method, params));
    world.note(`> ${method}: ${'error' in response ? response.error.message : 'ok'}`);
    if ('error' in response) throw new Violation('general', `${method}: ${response.error.message}`);
  };
  const commit = (change: Partial<typeof wanted> = {}) => {
    const { places, ...flavor } = Object.assign(wanted, change);
    facts.addresses = places.map(addressOf);
    const properties = {
      Updating: { DrainTimeout: '2m', HealthTimeout: '4m', OnFailure: 'continue' },
      Repair: { Grace: '2m', MaxUnhealthy: '100%' },
    };
    const Spec = shardedGroup(ID, { places, volumes: hasVolumes, flavor, properties });
    return ask('Group.CommitGroup', { Spec, Confirm: true });
  };
  const within = async (seconds: number, holds = () => false): Promise<boolean> => {
    for (let left = seconds; left > 0 && !holds(); left -= 5) {
      await clock.advance(5_000);
      look();
    }
    return holds();
  };
  const converge = async () => {
    const record = () => planes.one.table.groups.get(groupId(ID));
    const isDone = () =>
      record()?.status.converged === true &&
      record()?.status.revision === record()?.revision &&
      store.live().length === wanted.places.length &&
      !store.live().some(({ id }) => facts.named.has(id)) &&
      store.isGreen();
    if (!(await within(3 * 3_600, isDone))) throw new Violation('repair', JSON.stringify(record()?.status));
  };

  const operate = async () => {
    world.note(`> ${operation}`);
    if (operation === 'roll') await commit({ Init: 'start anew' });
    else if (operation === 'exchange') await commit({ places: [...PLACES.slice(0, -1), 38] });
    else if (operation === 'replace') {
      const { id } = store.at(LAST);
      if (facts.terminatedByOthers.has(id)) return;
      facts.named.add(id);
      await ask('Group.ReplaceInstances', { ID, Instances: [id] });
    } else if (operation !== 'none') await commit({ places: PLACES.slice(0, -1) });
  };

  /** The victim and the next member share a shard. @returns the functions that end the fault. */
  const strike = (): readonly (() => void)[] => {
    if (fault === 'none') return [];
    world.note(`> ${fault}`);
    facts.hadFault = true;
    world.trouble.isHarmed = true;
    const pair = [victim, victim === LAST ? 31 : victim + 1].map(store.at).filter(store.isLive);
    if (fault === 'two hang') return pair.map(store.hang);
    if (fault === 'two crash') return pair.map(store.crash);
    if (fault === 'two stop')
      return pair.map((member) => {
        cloud.ec2.others.stop(member.id);
        const restart = store.crash(member);
        return () => {
          if (cloud.ec2.instance(member.id)?.state === 'stopped') cloud.ec2.others.start(member.id);
          restart();
        };
      });
    const [first, ...rest] = pair;
    if (first === undefined) return [];
    facts.terminatedByOthers.add(first.id);
    cloud.ec2.others.terminate(first.id);
    return fault === 'one is terminated' ? [] : rest.map(store.hang);
  };

  const outcome = { lines: world.lines };
  try {
    await commit();
    await converge();
    // A volume counts as current once its member has had it for a minute.
    await within(90);
    store.fill();
    if (delaySeconds >= 0) await operate();
    await within(delaySeconds);
    const ends = strike();
    await within(-delaySeconds);
    if (delaySeconds < 0) await operate();
    await within(story.faultMinutes * 60);
    facts.healedAt = clock.now();
    for (const end of ends) end();
    store.settings.copyMinutes = 0.5;
    await commit({
      ...(wanted.Leave === 'exit 1' && { Leave: 'refuse' }),
      ...(operation === 'scale in and revert' && { places: PLACES }),
    });
    await converge();
    return { ...outcome, violations: [], facts: judged.size };
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    return { ...outcome, violations: [{ rule: error.rule, message: error.message }], facts: judged.size };
  } finally {
    await world.stop();
  }
};
