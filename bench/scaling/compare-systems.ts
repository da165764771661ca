import {
  type ReplayScenario,
  type ReplayScore,
  replayAgainstAutoscaler,
} from '../../lib/core/scaling/play-load.js';
import type { Figure, Measured } from '../figure.js';
import type { Load } from './loads.js';
import { clairvoyant } from './rivals.js';
import {
  HPA,
  PREDICTIVE,
  type Setup,
  type System,
  TARGET_TRACKING,
  WITHOUT_SHORT,
  withShort,
} from './systems.js';

const MEAN_SIZE = 20;
/** The targets apply to this boot time. */
const BOOT_SECONDS = 120;
/** A forecast is worth less the further it has to look ahead. */
const SLOW_BOOT_SECONDS = [300, 900];
const SHORT = 0.01;
/** Halvings of a target's range: a utilization is found to 0.4 % of itself. */
const HALVINGS = 10;
/** `Short` has a narrower range, and the hours depend on it far less. */
const SHORT_HALVINGS = 6;

/** The systems to compare with, and the most that `Short` may need of their instance-hours on real load. */
const RIVALS: readonly { readonly system: System; readonly defaults?: number; readonly tuned?: number }[] = [
  { system: TARGET_TRACKING, defaults: 0.8 },
  { system: PREDICTIVE, defaults: 0.9 },
  { system: HPA, defaults: 0.95, tuned: 1 },
  { system: WITHOUT_SHORT },
];

/** Scales a load to the mean size. Only its second half is scored. */
export const playOf = ({ minutes }: Load, bootSeconds = BOOT_SECONDS): ReplayScenario => {
  const known = minutes.filter((load) => load !== undefined);
  const factor = (MEAN_SIZE * known.length) / known.reduce((sum, load) => sum + load, 0);
  return {
    needs: minutes.map((load) => load && load * factor),
    first: Math.max(1, Math.ceil(1.2 * factor * (known[0] ?? 0))),
    bootSeconds,
    scoreFrom: Math.floor(minutes.length / 2),
  };
};

export interface Found extends ReplayScore {
  readonly settings: string;
  /** No target in the range keeps to the allowed minutes; this is the run with the most cautious one. */
  readonly fails?: true;
}

/** The cheapest run that a bisection of the target finds with at most `allowed` minutes short. */
export const search = (
  { range, play, settings, targetText }: Setup,
  allowed: number,
  halvings: number,
): Found => {
  const run = (target: number): Found => {
    const { instanceHours, minutesShort, launches } = play(target);
    return {
      instanceHours,
      minutesShort,
      launches,
      settings: [targetText(target), settings].filter(Boolean).join(', '),
    };
  };
  let [low, high] = range;
  let best: Found | undefined;
  for (let step = 0; step < halvings; step += 1) {
    const target = Math.sqrt(low * high);
    const found = run(target);
    if (found.minutesShort > allowed) high = target;
    else [low, best] = [target, best === undefined ? found : cheaper(best, found)];
  }
  const last = best ?? run(range[0]);
  return last.minutesShort > allowed ? { ...last, fails: true } : last;
};

const cheaper = (one: Found, other: Found): Found =>
  (one.fails === other.fails ? other.instanceHours < one.instanceHours : one.fails) ? other : one;

const compareOn = (load: Load, bootSeconds: number) => {
  const play = playOf(load, bootSeconds);
  const scored = play.needs.slice(play.scoreFrom);
  const known = scored.filter((need) => need !== undefined).length;
  const allowed = SHORT * known;
  const short = withShort(play);
  const asked = short.play(SHORT);
  const textOf = ({ instanceHours, launches }: ReplayScore): string =>
    `${Math.round(instanceHours)} h, ${Math.round((launches * 1_440) / scored.length)} launches a day`;
  return {
    name: load.name,
    textOf,
    asked: { ...asked, percent: (100 * asked.minutesShort) / known },
    ours: search(short, allowed, SHORT_HALVINGS),
    bound: replayAgainstAutoscaler(play, clairvoyant(play)),
    rivals: RIVALS.map(({ system }) => {
      const found = system.setups(play).map((setup) => search(setup, allowed, HALVINGS));
      return { defaults: found[0], tuned: found.reduce(cheaper) };
    }),
  };
};

type Compared = ReturnType<typeof compareOn>;

const KINDS = { defaults: 'with its defaults', tuned: 'tuned in hindsight' } as const;
const eachRival = RIVALS.flatMap((rival, index) =>
  (['defaults', 'tuned'] as const).map((kind) => ({
    what: `of ${rival.system.name} ${KINDS[kind]}`,
    atMost: rival[kind],
    foundOn: ({ rivals }: Compared): Found | undefined => rivals[index]?.[kind],
  })),
);

const ratio = ({ ours }: Compared, other: ReplayScore | undefined): number =>
  ours.instanceHours / (other?.instanceHours ?? Number.NaN);

const figuresOf = (compared: Compared): readonly Figure[] => {
  const { name, asked, ours, bound, textOf } = compared;
  const foundText = (found: Found): string =>
    `${textOf(found)} (${found.settings})${found.fails ? ', short more than 1 %' : ''}`;
  return [
    {
      what: `${name}: minutes short when 1 % is asked for`,
      value: asked.percent,
      unit: '%',
      limit: { atLeast: 0.5, atMost: 1.3 },
      detail: textOf(asked),
    },
    {
      what: `${name}: instance-hours at 1 % short`,
      value: Math.round(ours.instanceHours),
      unit: 'h',
      detail: foundText(ours),
    },
    ...eachRival.map(({ what, foundOn }): Figure => {
      const found = foundOn(compared);
      const value = ratio(compared, found);
      return {
        what: `${name}: ${what}`,
        value,
        unit: '×',
        detail: `${value > 1 ? 'Short loses: ' : ''}${found && foundText(found)}`,
      };
    }),
    {
      what: `${name}: of the clairvoyant bound`,
      value: ratio(compared, bound),
      unit: '×',
      detail: textOf(bound),
    },
  ];
};

const geometricMean = (values: readonly number[]): number =>
  Math.exp(values.reduce((sum, value) => sum + Math.log(value), 0) / values.length);

/** The geometric mean of the loads' ratios, with their range and the loads on which `Short` loses. */
export const summaryOf = (
  ratios: readonly { readonly name: string; readonly value: number }[],
): Omit<Figure, 'what'> => {
  const values = ratios.map(({ value }) => value);
  const lost = ratios
    .filter(({ value }) => value > 1)
    .map(({ name, value }) => `${name} ${value.toFixed(3)}`);
  const range = `${Math.min(...values).toFixed(3)} to ${Math.max(...values).toFixed(3)}`;
  return {
    value: geometricMean(values),
    unit: '×',
    detail: `${range}; loses on ${lost.join(', ') || `none of ${ratios.length}`}`,
  };
};

const figuresAt = (bootSeconds: number, loads: readonly Load[], isReal: boolean): readonly Figure[] => {
  const all = loads.map((load) => compareOn(load, bootSeconds));
  const against = (other: (compared: Compared) => ReplayScore | undefined) =>
    summaryOf(all.map((compared) => ({ name: compared.name, value: ratio(compared, other(compared)) })));
  return [
    ...eachRival.map(({ what, atMost, foundOn }) => ({
      what: `Short, geometric mean: ${what}`,
      ...against(foundOn),
      ...(isReal && atMost !== undefined ? { limit: { atMost } } : {}),
    })),
    {
      what: 'Short, geometric mean: of the strongest rival on each load',
      ...against(({ rivals }) => rivals.map(({ tuned }) => tuned).reduce(cheaper)),
    },
    {
      what: 'Short, geometric mean: of the clairvoyant bound',
      value: against(({ bound }) => bound).value,
      unit: '×',
    },
    ...all.flatMap(figuresOf),
  ];
};

/** The instance-hours of `Scaling.Short` over those of each other system, when all are short in 1 % of minutes. */
export const compareSystems = (loads: readonly Load[], isReal: boolean): Measured => {
  const slow = SLOW_BOOT_SECONDS.flatMap((seconds) =>
    figuresAt(seconds, loads, isReal).map(({ what, limit: _, ...figure }) => ({
      ...figure,
      what: `boot of ${seconds / 60} minutes, ${what}`,
    })),
  );
  return {
    figures: [...figuresAt(BOOT_SECONDS, loads, isReal), ...slow],
    notes: [
      `Short beside others: each ${isReal ? 'trace' : 'generated load'} is scaled to a mean of ${MEAN_SIZE} instances, and only its second half is scored. An instance is in service two minutes after its launch, unless a row names another boot time, and billed from the launch. A minute is short if the load needs more instances than are in service. The target of each system, and for Holdfast the share in Short, is searched for the fewest instance-hours at 1 % short. "Tuned" is the best of 3 to 28 combinations of the other settings, for each load. The targets apply to boots of two minutes, and those for the means to real traces (--traces DIR).`,
      'Holdfast is the code that decides in a control plane. The others are models of documented rules: target tracking of requests per target; predictive scaling, whose forecaster AWS does not publish, as target tracking with an hourly minimum from earlier days; and the Kubernetes HPA with one pod for each instance. The HPA asks the pods every 15 s, and so sees the load a minute sooner than those that read CloudWatch. The clairvoyant bound knows the future, pays for boots and is never short.',
    ],
  };
};
