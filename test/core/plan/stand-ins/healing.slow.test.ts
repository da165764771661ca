/** Whole incidents on the planner's world, where a boot takes a minute. Only the machines are judged. */

import { describe, expect, it } from 'vitest';
import { instanceId } from '../../../../lib/core/base/ids.js';
import type { Machine } from '../../../support/planner/planner-machines.js';
import {
  count,
  type Declared,
  HOUR,
  MINUTE,
  V1,
  V2,
  ZONES,
} from '../../../support/planner/planner-samples.js';
import { plannerWorld } from '../../../support/planner/planner-world.js';
import { choicesOf } from '../../../support/planner/seeded-choices.js';

type Fault = (machine: Machine & { readonly age: number; readonly index: number }) => boolean;

const site = (size: number, declared: Declared = {}) => {
  const world = plannerWorld((items) => items);
  const commit = (change: Declared) =>
    world.declare(
      { size, ...declared, ...change },
      { atMost: Math.max(size, change.size ?? 0) + 1, atLeast: 0 },
    );
  commit({});
  world.settle();
  world.run(HOUR);
  const running = () => world.machines().filter(({ id }) => world.alive().includes(id));
  const state = () => ({
    serving: running().filter(
      ({ ill, healthyAt, state }) => state === 'running' && !ill && healthyAt <= world.now(),
    ).length,
    running: running().length,
    launched: world.machines().length - size,
    lost: world.machines().filter((it, index) => index < size && !running().includes(it)).length,
    updated: running().filter(({ hash }) => hash === V2).length,
    zones: running()
      .map(({ zone }) => zone)
      .sort()
      .join(''),
    rollout: world.group().rollout?.status,
    isBreakerOpen: world.group().breaker.openSince !== undefined,
  });
  /** Lets minutes pass in which the machines with this fault fail their checks. `age` is in minutes. */
  const run = (minutes: number, fails: Fault = () => false) => {
    for (let step = 0; step < 2 * minutes; step += 1) {
      for (const [index, it] of world.machines().entries())
        it.ill = fails({ ...it, index, age: (world.now() - it.launchedAt) / MINUTE });
      world.run(MINUTE / 2);
    }
    return state();
  };
  return { world, commit, run, idOf: (index: number) => world.machines()[index]?.id ?? '' };
};

const first =
  (some: number): Fault =>
  ({ index }) =>
    index < some;
const all: Fault = () => true;
const ROLLBACK = { onFailure: 'rollback', maxSurge: count(1), maxUnavailable: count(0) } as const;

describe('failed cattle', () => {
  it.each([
    [1, 4, 1.5],
    [5, 40, 1.5],
    [2, 2, 3],
    [3, 4, 3],
    [20, 20, 3],
  ])('%i of %i are in service again after %f minutes, and terminated later', (failed, size, minutes) => {
    const { run } = site(size);
    expect(run(minutes, first(failed))).toMatchObject({ serving: size, launched: failed, lost: 0 });
    expect(run(6, first(failed))).toMatchObject({ lost: 0 });
    expect(run(6, first(failed))).toMatchObject({
      running: size,
      launched: failed,
      lost: failed,
      isBreakerOpen: false,
    });
  });

  it('need no second probe when they fail minutes apart', () => {
    const { run } = site(10);
    run(3, first(1));
    expect(run(1.5, first(4))).toMatchObject({ serving: 10, isBreakerOpen: true });
  });

  it.each<[number, Declared, number]>([
    [1, {}, 0],
    [1, { repair: { launchFirst: true } }, 1],
    [4, { repair: { launchFirst: false } }, 0],
    [4, { repair: { enabled: false } }, 0],
    [3, { quorum: 3 }, 0],
  ])('in a group of %i with %j get %i stand-ins', (size, declared, launched) => {
    expect(site(size, declared).run(9, first(1))).toMatchObject({ launched, lost: 0 });
  });

  it('get no probe with LaunchFirst false', () => {
    expect(site(4, { repair: { launchFirst: false } }).run(30, first(2))).toMatchObject({
      launched: 0,
      lost: 0,
    });
  });

  it('that shut themselves down follow the first healthy stand-in in one step', () => {
    const { world, run } = site(9);
    for (const id of world.alive()) world.stop(id, 'Client.InstanceInitiatedShutdown');
    expect(run(3)).toMatchObject({ serving: 9, lost: 0 });
  });

  it.each([2, 5])('are removed first by a smaller size of %i', (size) => {
    const { commit, run } = site(6);
    run(4, first(4));
    commit({ size });
    const lost = 6 - size;
    expect(run(1, first(4))).toMatchObject({ serving: size, lost, running: size + 4 - lost, launched: 4 });
  });
});

describe('Repair.UnhealthyTimeout', () => {
  const repair = { graceSeconds: 1200, unhealthyTimeoutSeconds: 120 };

  it.each<[number, Declared]>([
    [1, {}],
    [4, {}],
    [2, { pets: ['a', 'b'] }],
  ])('ends a failure in a group of %i with %j, but not a slow boot', (size, declared) => {
    const { run } = site(size, { ...declared, repair });
    const fails: Fault = ({ index, age }) => index === 0 || age < 15;
    expect(run(1.5, fails)).toMatchObject({ lost: 0 });
    expect(run(1, fails)).toMatchObject({ lost: 1 });
    expect(run(16, fails)).toMatchObject({ serving: size, launched: 1 });
  });

  it('leaves a restarted member the time to boot', () => {
    const { world, run, idOf } = site(1, { repair });
    world.stop(idOf(0));
    run(1);
    world.start(idOf(0));
    expect(run(15, all)).toMatchObject({ lost: 0 });
  });
});

describe('a spare', () => {
  it('is terminated after 15 minutes, instead of its outdated member', () => {
    const { commit, run } = site(4, { updating: { strategy: 'opportunistic' } });
    commit({ hash: V2 });
    run(2, first(1));
    expect(run(14)).toMatchObject({ running: 5, updated: 1 });
    expect(run(2)).toMatchObject({ running: 4, lost: 0 });
  });

  it('stands in for the next failure', () => {
    const { run } = site(4);
    run(2, first(1));
    run(12);
    expect(run(9, ({ index }) => index === 1)).toMatchObject({ serving: 4, launched: 1, lost: 0 });
  });

  it('does not cut the timeout of later failures short', () => {
    const { run } = site(4);
    run(3, first(1));
    run(11);
    expect(run(9, first(3))).toMatchObject({ serving: 4, lost: 0 });
  });

  it('is not kept by another member that flaps', () => {
    const { run } = site(8);
    run(4, first(8));
    expect(run(20, ({ index, age }) => index === 0 && age % 12 < 2)).toMatchObject({ running: 9, lost: 0 });
  });

  it('of a runner stays until it takes the place of one that finishes', () => {
    const { world, run, idOf } = site(3, { ephemeral: true, pools: ZONES });
    run(2, first(1));
    expect(run(40)).toMatchObject({ running: 4 });
    expect(world.converged()).toBe(true);
    world.finish(idOf(1));
    expect(run(2)).toMatchObject({ running: 3, launched: 1 });
  });

  it('of a runner leaves with a smaller size', () => {
    const { commit, run } = site(3, { ephemeral: true });
    run(2, first(1));
    run(20);
    commit({ size: 2 });
    expect(run(1)).toMatchObject({ running: 2 });
  });

  it('stays while it is protected, and costs no member', () => {
    const { world, run, idOf } = site(3);
    run(4, first(2));
    const [at, instance] = [world.now(), instanceId(idOf(3))];
    world.command({ aside: [{ instance, as: 'protected', reason: 'job', at, until: at + 30 * MINUTE }] });
    expect(run(29)).toMatchObject({ running: 4, lost: 0, launched: 2 });
    expect([world.alive().at(-1), world.converged()]).toEqual([instance, true]);
    expect(run(2)).toMatchObject({ running: 3, lost: 0 });
  });

  it('does not delay a smaller size', () => {
    const { commit, run } = site(4);
    run(2, first(1));
    run(1);
    commit({ size: 3 });
    expect(run(1)).toMatchObject({ running: 3, lost: 1 });
  });
});

describe('the zones', () => {
  const TWO = { pools: ZONES.slice(0, 2) };
  const second: Fault = ({ index }) => index === 1;
  const withSpare = (size: number, declared: Declared) => {
    const it = site(size, declared);
    it.run(2, first(1));
    it.run(1);
    return it;
  };

  it.each([0, 1])('need no further launch if both members fail and number %i stays down', (dead) => {
    const { run } = site(2, TWO);
    run(5, first(2));
    expect(run(30, ({ index }) => index === dead)).toMatchObject({ zones: 'ab', launched: 2 });
  });

  it('keep the stand-in in the right zone when the other is due', () => {
    for (const dead of [0, 1]) {
      const { run } = site(2, { ...TWO, repair: { unhealthyTimeoutSeconds: 1800 } });
      run(5, first(2));
      expect(run(30, ({ index }) => index === dead)).toMatchObject({ zones: 'ab', launched: 2 });
    }
  });

  it('get a refill, while a spare in the wrong zone serves until that is healthy', () => {
    const { run } = withSpare(2, TWO);
    expect(run(9, second)).toMatchObject({ serving: 2, launched: 1 });
    for (let step = 0; step < 6; step += 1) expect(run(0.5, second).serving).toBeGreaterThanOrEqual(2);
    expect(run(0)).toMatchObject({ zones: 'ab', launched: 2 });
  });

  it('stay even if the group grows beside a stand-in that then leaves', () => {
    const { commit, run } = site(2, { pools: ZONES });
    run(2, first(1));
    commit({ size: 3 });
    run(2, first(1));
    expect(run(16)).toMatchObject({ zones: 'abc', launched: 2 });
  });

  it('stay even if two members die under an open breaker beside a spare', () => {
    const { run } = withSpare(3, { pools: ZONES });
    expect(run(20, ({ index }) => index === 1 || index === 2)).toMatchObject({ zones: 'abc', serving: 3 });
  });

  it('stay even if a member is terminated under an open breaker beside an old spare', () => {
    const { world, run, idOf } = withSpare(3, { pools: ZONES });
    run(10);
    run(2, first(2));
    world.kill(idOf(2));
    run(2, first(2));
    expect(run(20)).toMatchObject({ zones: 'abc' });
  });

  it('cost no second member for one lucky spare in the wrong zone', () => {
    const { run } = withSpare(6, { pools: ZONES });
    expect(run(30, ({ index }) => ![0, 3, 6].includes(index))).toMatchObject({ serving: 3, lost: 1 });
  });

  it('end even after any short failures, deaths and growth', () => {
    for (let seed = 1; seed <= 60; seed += 1) {
      const { pick } = choicesOf(seed);
      const pools = ZONES.slice(0, pick(2, 3));
      let size = pick(2, 3, 4, 6);
      const { world, run } = site(size, { pools });
      const commit = () => world.declare({ size, pools }, { atMost: 2 * size, atLeast: 0 });
      commit();
      world.drainsTake(pick(0, 5) * MINUTE);
      const downUntil = new Map<string, number>();
      const fails: Fault = ({ id }) => world.now() < (downUntil.get(id) ?? 0);
      // Two failures in one zone would make launches avoid it.
      const victims = pools.flatMap(({ zone }) => world.machines().find((it) => it.zone === zone)?.id ?? []);
      for (let step = 0; step < 5; step += 1) {
        const [act, id] = [pick<number | string>(0.5, 2, 5, 999, 'kill', 'grow'), pick(...victims)];
        if (act === 'grow') size += 1;
        if (typeof act === 'number') downUntil.set(id, world.now() + act * MINUTE);
        else if (act === 'kill') world.kill(id);
        else commit();
        run(pick(0, 0.5, 1, 3, 8), fails);
      }
      const { zones, running } = run(45, fails);
      const counts = pools.map(({ zone }) => [...zones].filter((it) => it === zone).length);
      const isEven = Math.max(...counts) - Math.min(...counts) <= 1;
      expect({ isEven, running }, world.lines.join('\n')).toEqual({ isEven: true, running: size });
    }
  });
});

describe('an open breaker', () => {
  it('probes a shared outage at the back-off, and loses no member', () => {
    const { run } = site(6);
    expect(run(3, all)).toMatchObject({ launched: 1 });
    expect(run(177, all)).toMatchObject({ launched: 11, lost: 0 });
    expect(run(17)).toMatchObject({ running: 6, lost: 0 });
  });

  it('releases the stand-ins only once for a fault that needs traffic, and probes again after they fail', () => {
    const { world, run } = site(8);
    const { launched, lost } = run(90, ({ age }) => age > 3);
    expect(launched).toBeLessThanOrEqual(8 + 6);
    expect(lost).toBe(0);
    expect(run(25, first(world.machines().length))).toMatchObject({ serving: 8 });
  });

  it('terminates one member if only the probe boots', () => {
    expect(site(4).run(60, ({ index }) => index !== 4)).toMatchObject({ serving: 1, lost: 1 });
  });

  it('terminates no member before a long timeout', () => {
    const { run } = site(4, { repair: { unhealthyTimeoutSeconds: 1800 } });
    expect(run(29, first(3))).toMatchObject({ serving: 4, lost: 0 });
    expect(run(2, first(3))).toMatchObject({ running: 4, lost: 3 });
  });

  it('refills a place at once beside a probe that does not boot', () => {
    const { world, run, idOf } = site(4);
    const fails: Fault = ({ index }) => index < 2 || index === 4;
    run(2, fails);
    world.kill(idOf(2));
    expect(run(1.5, fails)).toMatchObject({ serving: 2 });
  });

  it('gives a stand-in to a refill that failed in the outage', () => {
    const { world, run, idOf } = site(4);
    world.kill(idOf(0));
    run(15, all);
    expect(run(10, first(world.machines().length))).toMatchObject({ serving: 4 });
  });
});

describe('a shared outage', () => {
  it.each([0, 1])(
    'does not roll back a commit that waits for its window, if one member fails %i minutes earlier',
    (lead) => {
      const { world, commit, run } = site(4, { updating: ROLLBACK });
      world.windowIs({ open: false, changesAt: world.now() + 9 * HOUR });
      commit({ hash: V2 });
      run(lead, ({ index }) => index === 0 || index > 3);
      expect(run(45, all)).toMatchObject({ rollout: 'running', lost: 0, updated: 0 });
    },
  );

  it('starts no trial of an opportunistic commit, and its probes back off', () => {
    const { commit, run } = site(4, { updating: { strategy: 'opportunistic' } });
    commit({ hash: V2 });
    expect(run(90, all)).toMatchObject({ rollout: undefined, launched: 7, updated: 0 });
  });

  it('at a checkpoint leaves the rollback free to remove the canary', () => {
    const checkpoints = [{ atPercent: 25, wait: { kind: 'seconds', seconds: 3600 } }] as const;
    const { commit, run } = site(4, { updating: { ...ROLLBACK, checkpoints } });
    commit({ hash: V2 });
    expect(run(4)).toMatchObject({ updated: 1, lost: 1 });
    expect(run(12, all)).toMatchObject({ updated: 0, lost: 1, rollout: 'rolling-back' });
  });

  it('costs one member for a fix that does not work, although each has a stand-in', () => {
    const { commit, run } = site(4);
    const fails: Fault = ({ age, hash }) => age > 3 || hash === V2;
    expect(run(6, fails)).toMatchObject({ running: 8, serving: 0 });
    commit({ hash: V2 });
    expect(run(3, fails)).toMatchObject({ lost: 1, updated: 1 });
  });

  it('is ended by an opportunistic fix without waiting for the earlier probe', () => {
    const { world, commit, run } = site(4, { updating: { strategy: 'opportunistic' } });
    const fails: Fault = ({ hash }) => hash === V1;
    run(11, fails);
    commit({ hash: V2 });
    world.command({ rollsSince: 2 });
    expect(run(4, fails)).toMatchObject({ serving: 4 });
  });

  it('needs no probe beside the rollout of its fix', () => {
    const { commit, run } = site(4);
    commit({ hash: V2 });
    expect(run(4, ({ hash }) => hash === V1)).toMatchObject({
      serving: 4,
      launched: 4,
      rollout: 'succeeded',
    });
  });
});

describe('a stand-in for a new member that fails', () => {
  const canaryFails: Fault = ({ index, age }) => index === 6 && age > 2;

  it('does not let the rollout replace more members', () => {
    const { commit, run } = site(6);
    commit({ hash: V2 });
    const { lost } = run(3, canaryFails);
    expect(run(12, canaryFails)).toMatchObject({ lost, serving: 6, rollout: 'paused' });
  });

  it('does not let the bake succeed', () => {
    const { commit, run } = site(6, { updating: { maxUnavailable: count(6), bakeSeconds: 300 } });
    commit({ hash: V2 });
    expect(run(15, canaryFails)).toMatchObject({ rollout: 'paused' });
  });
});
