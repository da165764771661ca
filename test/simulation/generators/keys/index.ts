import { seededRandom } from '../../../../lib/local/seeded-random.js';
import { COMMANDS } from '../crowded.js';
import { type Dice, dice } from '../dice.js';
import { faultsOf } from '../faults.js';
import { lagOf, temperOf } from '../plain.js';
import { hasQuorum } from '../spec-of.js';
import type { Action, Step, Story, Wanted } from '../story.js';
import { withUnhealthyTimeout } from '../unhealthy-timeout.js';
import { rebalanceScene, spotScene, zoneScene } from './capacity.js';
import { byHandScene, emergencyScene, jointScene, protectScene } from './commands.js';
import { loadScene, rulesScene } from './loads.js';
import { gateScene, hookScene, imagesScene, launchScene, volumeScene } from './rollouts.js';
import { anyMember, OF, type Scene, type SceneOf } from './scene.js';
import { checkedScene, clusterScene, workerScene } from './software.js';

/** Seeds take these in turn. Those with many keys come twice. */
const SCENES: readonly SceneOf[] = [
  loadScene,
  checkedScene,
  clusterScene,
  rulesScene,
  gateScene,
  workerScene,
  spotScene,
  (luck) => luck.one([zoneScene, rebalanceScene])(luck),
  imagesScene,
  launchScene,
  loadScene,
  checkedScene,
  hookScene,
  volumeScene,
  protectScene,
  byHandScene,
  jointScene,
  emergencyScene,
];

const SECOND_MS = 1_000;

/** One group with keys or methods that other series leave out. The usual commands, failures and faults come close to its events. */
export const keysStoryOf = (seed: number): Story => {
  const luck = dice(seededRandom(seed * 8009 + 23));
  const scene = withSettings(luck, (SCENES[seed % SCENES.length] ?? loadScene)(luck));
  const { partner, models = false, needsSignatures, pauseSeconds = 0 } = scene;
  const founding = { do: 'commit', isValid: true, ...(needsSignatures && { alias: 'template' }) } as const;
  const steps: Step[] = [
    ...(scene.before ?? []).map((action) => ({ at: 0, ...action })),
    ...(partner ? [{ at: 500, ...founding, plane: OF.plane, ...partner }] : []),
    { at: 1_000 + luck.upTo(4_000), ...founding, ...OF, wanted: scene.wanted },
  ];
  const roll = rollsOf(luck, scene);
  const temper = temperOf(luck);
  // Rules about outcomes are judged only in a calm world.
  const [faults, deeds] = [luck.one([0, 1, 2]), luck.one([0, 2, 3])];
  let at = Math.max(luck.from(120, 240), pauseSeconds) * SECOND_MS;
  for (let left = luck.from(2, 3); left > 0; left -= 1) {
    for (const [seconds, action] of scene.event(roll))
      steps.push({ at: at + seconds * SECOND_MS, ...action });
    const within = luck.one([10, 60, 240]) * SECOND_MS;
    for (let count = luck.from(0, deeds); count > 0; count -= 1)
      steps.push({ at: at + luck.upTo(within), ...deedOf(luck, scene, roll) });
    for (let count = luck.from(0, faults); count > 0; count -= 1) {
      const rules = scene.faults && luck.chance(0.3) ? scene.faults : faultsOf(luck, temper);
      for (const rule of rules.filter(({ forMs = 0 }) => forMs < LONGEST_FAULT_MS))
        steps.push({ at: at - 15_000 + luck.upTo(within), do: 'fault', rule });
    }
    at += Math.max(luck.from(90, 420), pauseSeconds) * SECOND_MS;
  }
  // The last event gets time to act before the faults stop.
  steps.push({ at, do: 'thaw', ...OF });
  return {
    seed,
    skewMs: luck.chance(0.3) ? 5_000 : 0,
    lagMs: lagOf(steps),
    models,
    ...(needsSignatures && { needsSignatures }),
    steps: withUnhealthyTimeout(seed, steps).toSorted((a, b) => a.at - b.at),
  };
};

/** An hour without EC2 is left to the plain stories. */
const LONGEST_FAULT_MS = 1_000_000;

/** Keys that go with any scene. */
const withSettings = (luck: Dice, scene: Scene): Scene => {
  const { wanted } = scene;
  const keys = { ...wanted.keys, ...(luck.chance(0.15) ? { Alarm: true } : {}) };
  const repair = {
    ...wanted.repair,
    ...(!hasQuorum(wanted) && !wanted.repair?.Rebalance && luck.chance(0.1) ? { Enabled: false } : {}),
  };
  return { ...scene, wanted: { ...wanted, keys, repair } };
};

type Roll = Parameters<Scene['event']>[0];

/** Each call commits the next config, in one of the ways that the scene allows. */
const rollsOf = (luck: Dice, { wanted: first, partner, needsSignatures }: Scene): Roll => {
  let wanted = first;
  return (change) => {
    wanted = { ...wanted, ...change, version: wanted.version + 1 };
    const commit = { do: 'commit', ...OF, wanted } as const;
    if (needsSignatures) return { ...commit, alias: luck.one(['emergency', 'emergency', 'commit']) };
    if (partner && luck.chance(partner.wanted.refreshes ? 0.2 : 0.7))
      return { ...commit, along: { ...partner, wanted: { ...partner.wanted, version: wanted.version } } };
    return luck.one<Action>([commit, commit, { ...commit, asInfraKit: true }, { ...commit, do: 'upload' }]);
  };
};

const FAILURES = ['terminate', 'terminate', 'stop', 'start', 'impair', 'heal', 'interrupt', 'untag'] as const;
const ON_MODELS = ['kill-software', 'cut-off', 'reconnect'] as const;

/** What a user does to the group, or what happens to one of its instances. */
const deedOf = (luck: Dice, { wanted, models }: Scene, roll: Roll): Action => {
  const isCattle = wanted.kind === 'cattle' || wanted.kind === 'spread';
  const resizes = Number(isCattle);
  switch (luck.weighted({ roll: 3, command: 4, scale: 2 * resizes, shrink: resizes, named: 3, failure: 6 })) {
    case 'roll':
      return roll(sometimesBad(luck, wanted));
    case 'command':
      return { do: luck.chance(0.05) ? 'destroy' : luck.one(COMMANDS), ...OF };
    case 'scale': {
      const held = wanted.scaling ? { for: luck.one(['2m', '6m']) } : {};
      return { do: 'scale', ...OF, size: luck.from(0, 5), ...held };
    }
    case 'shrink':
      return { do: 'shrink', ...anyMember(luck), ...(luck.chance(0.5) ? { asInfraKit: true } : {}) };
    case 'named':
      if (luck.chance(0.3)) return { do: 'replace', ...anyMember(luck) };
      return { do: 'report', ...anyMember(luck), as: luck.one(['unhealthy', 'unhealthy', 'now', 'healthy']) };
    case 'failure':
      return { do: luck.one(models ? [...FAILURES, ...ON_MODELS] : FAILURES), ...anyMember(luck) };
  }
};

const sometimesBad = (luck: Dice, { refreshes }: Wanted): Partial<Wanted> =>
  !refreshes && luck.chance(0.2) ? { bad: true } : {};
