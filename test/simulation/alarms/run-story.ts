import { attentionItemsOf } from '../../../lib/app/views/attention.js';
import { startWorld, type World } from '../../support/world.js';
import { unvaried, type Variation, variedIncident } from '../generators/variation.js';
import { ENTRY_OF } from '../laws/alarms.js';
import type { Outcome } from '../simulation.js';
import { documentOf, faultMinutes, ID, type Scene, STORIES, type Story, type StoryName } from './stories.js';
import { type Minute, witnessRecoveries, witnessShortages } from './witnesses.js';

/** By seed. Below four minutes, the fleet's alarm waits longer than the witness (`divergenceMinutes`). */
const GRACES = [5, 10, 7, 20];
const FULL_MINUTES = 72;
const LONGEST_MINUTES = 300;

interface Setting extends Variation {
  readonly grace: number;
  /** From running to the end of the status checks. */
  readonly checksMs: number;
}

const alarmsOf = async (world: World): Promise<Pick<Minute, 'alarms' | 'unexplained'>> => {
  const raised = world.cloud.cloudwatch
    .alarms()
    .flatMap(({ state, definition }) => (state === 'ALARM' ? definition : []));
  const { Groups = [], Fleet } = raised.length === 0 ? {} : await world.api('Group.List', {});
  const items = attentionItemsOf(Groups, [], Fleet);
  const nameOf = ({ AlarmName = '' }) => AlarmName;
  const unexplained = raised.filter(
    ({ MetricName = '' }) => !items.some(ENTRY_OF[MetricName] ?? (() => true)),
  );
  return { alarms: raised.map(nameOf), unexplained: unexplained.map(nameOf) };
};

const play = async (world: World, story: Story, setting: Setting): Promise<readonly Minute[]> => {
  const { grace, delayMs, faults } = setting;
  await world.commit(documentOf(story, grace, 'ami-0abc'));
  await world.settle(ID);
  await world.advance(300 + delayMs / 1000);
  for (const fault of faults) world.faults.add(fault);
  let wanted = story.size;
  const steps: (readonly [number, () => unknown])[] = [];
  const scene: Scene = {
    world,
    grace,
    ids: world.members(ID).map(({ id }) => id),
    at: (minute, step) => void steps.push([minute, step]),
    scale: (Size) => {
      wanted = Size;
      return world.api('Group.SetSize', { ID, Size, Confirm: true });
    },
    release: () => {
      wanted -= 1;
      return world.commit(documentOf(story, grace, 'ami-0def'));
    },
  };
  await story.begin(scene);
  const endsAt = faultMinutes(grace);
  scene.at(endsAt, async () => {
    await story.end?.(scene);
    // A launch that works would settle the failures too.
    if (story.end === undefined) world.faults.clear();
  });
  const minutes: Minute[] = [];
  for (let full = 0; full < FULL_MINUTES && minutes.length < LONGEST_MINUTES; ) {
    for (const [minute, step] of steps) if (minute === minutes.length) await step();
    await world.advance(60);
    world.seen.length = 0;
    const working = world
      .members(ID)
      .filter(
        ({ state, checks, tags }) =>
          state === 'running' && checks.instance === 'ok' && !tags['holdfast.warm'],
      );
    const isShort = working.length < wanted;
    const hasFault = minutes.length < endsAt;
    full = isShort || (hasFault && story.raises !== false) ? 0 : full + 1;
    minutes.push({ isShort, hasFault, ...(await alarmsOf(world)) });
  }
  return minutes;
};

/** Plays an incident under the deployed template's alarms. @throws if it has not reached the rules that it is for. */
export const judge = async (name: StoryName, setting: Setting): Promise<Outcome> => {
  const story: Story = STORIES[name];
  const { seed, grace, checksMs } = setting;
  const world = await startWorld({ alone: true, seed, cloud: { timing: { checksMs } } });
  const minutes = await play(world, story, setting).finally(() => world.stop());
  const [short, full] = [witnessShortages(minutes, grace), witnessRecoveries(minutes)];
  const { raises } = story;
  if (full.checked === 0 || (raises === undefined && short.checked === 0))
    throw new Error(`"${name}" has not reached a witness`);
  const raised = [...new Set(minutes.flatMap(({ alarms }) => alarms))].join().toLowerCase();
  const starts = minutes.filter(({ alarms }, at) => alarms.length > 0 && !minutes[at - 1]?.alarms.length);
  // Only young losses keep an alarm for an hour, and a story with its own end has none.
  const stale = story.end && minutes.at(10 - FULL_MINUTES)?.alarms[0];
  const violations = [
    ...(story.staysRaised && starts.length > 1
      ? [{ rule: 'flaps' as const, message: `${raised} fired ${starts.length} times` }]
      : []),
    ...(stale
      ? [{ rule: 'lingers' as const, message: `${stale} outlasts the recovery by ten minutes` }]
      : []),
    ...short.violations,
    ...full.violations,
    ...(raises && !raised.includes(raises.toLowerCase())
      ? [{ rule: 'silent' as const, message: `${raises} never fired` }]
      : []),
    ...(raises === false && raised !== '' ? [{ rule: 'needless' as const, message: `${raised} fired` }] : []),
  ];
  const lines = minutes.map((minute, index) => `minute ${index}: ${JSON.stringify(minute)}`);
  return { violations, lines: [`${name}: ${JSON.stringify(setting)}`, ...lines] };
};

export const runStory = (name: StoryName, seed: number): Promise<Outcome> =>
  judge(name, { ...unvaried(seed), grace: GRACES[seed % GRACES.length] ?? 10, checksMs: 90_000 });

/** Plays the incident and the circumstances that the seed chooses. */
export const runVaried = (seed: number): Promise<Outcome> => {
  const { name, variation, luck } = variedIncident(Object.keys(STORIES) as StoryName[], seed);
  const setting = { ...variation, grace: luck.from(5, 20), checksMs: luck.from(30_000, 150_000) };
  return judge(name, setting);
};
