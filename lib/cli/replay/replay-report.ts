import {
  type LoadReplayInput,
  type LoadReplayResult,
  UNDATED_LOAD_START,
} from '../../app/load/replay-load.js';
import type { ReplayScore } from '../../core/scaling/play-load.js';
import type { MetricPoints } from '../../core/scaling/read-points.js';
import { roundUpInstances } from '../../core/scaling/whole-instances.js';
import { plural } from '../../core/text/plural.js';
import type { CommandContext, CommandResult } from '../command.js';
import { renderTable } from '../render/table.js';
import { compactDurationText, utcTimeText } from '../render/time.js';
import { wrapText } from '../render/wrap.js';
import { replayChart } from './replay-chart.js';
import { formatLearnedLoadPattern, summarizeLearnedLoadPattern } from './replay-pattern.js';

/** Where each load was read, and the reader's notes. */
export interface ReplayedLoadSources {
  readonly sources: readonly string[];
  readonly notes: readonly string[];
}

/**
 * Reports a replay of recorded load, and compares it with two fixed sizes: the smallest that lacks capacity no more often, and one
 * that never does.
 */
export function replayReport(
  replay: LoadReplayInput,
  played: LoadReplayResult,
  origin: ReplayedLoadSources,
  context: CommandContext,
): CommandResult {
  const { spec, scoreFrom, startsAt, bootSeconds } = replay;
  const loads = spec.scaling.track.map(({ perInstance }, index) => ({
    source: origin.sources[index],
    capacity: replay.capacities?.[index] ?? perInstance,
    capacityAssumed: replay.capacities?.[index] === undefined,
  }));
  const inputs = loads.flatMap(({ source, capacity, capacityAssumed }) => [
    `load: ${source}`,
    `capacity: ${capacity} per instance, ${capacityAssumed ? 'assumed from Track; --capacity sets another' : 'from --capacity'}`,
  ]);
  const needs = played.needs.slice(scoreFrom);
  const sizes = needs
    .flatMap((need) => (need === undefined ? [] : roundUpInstances(need)))
    .sort((a, b) => b - a);
  const fixedAt = (size: number) => ({
    size,
    instanceHours: hundredths((size * needs.length) / 60),
    minutesShort: sizes.filter((need) => need > size).length,
    launches: 0,
  });
  const own = {
    instanceHours: hundredths(played.instanceHours),
    minutesShort: Math.ceil(played.minutesShort),
    launches: played.launches,
  };
  const [fixed, peak] = [fixedAt(sizes[own.minutesShort] ?? 0), fixedAt(sizes[0] ?? 0)];
  const notes = [...origin.notes, ...notesOf(replay, needs, sizes)];
  const row = (name: string, { instanceHours, minutesShort, launches }: ReplayScore) => ({
    cells: [
      name,
      instanceHours.toFixed(1),
      `${minutesShort} (${((100 * minutesShort) / Math.max(1, sizes.length)).toFixed(2)}%)`,
      String(launches),
    ],
  });
  const table = renderTable(
    [
      { header: 'SIZE' },
      ...['INSTANCE-HOURS', 'MINUTES SHORT', 'LAUNCHES'].map((header) => ({
        header,
        align: 'right' as const,
      })),
    ],
    [
      row('by Scaling', own),
      ...(fixed.size === peak.size || fixed.size === 0 ? [peak] : [fixed, peak]).map((score) =>
        row(`fixed at ${score.size}`, score),
      ),
    ],
    context,
  );
  const label = (minute: number): string =>
    startsAt === UNDATED_LOAD_START
      ? `minute ${minute}`
      : `${utcTimeText(new Date(startsAt + minute * 60_000).toISOString()).slice(0, -3)} UTC`;
  const charted = {
    needs,
    serving: played.serving.slice(scoreFrom),
    from: label(scoreFrom),
    until: label(played.needs.length),
  };
  const pattern = summarizeLearnedLoadPattern(replay, played);
  return {
    text: [
      [
        `${spec.id}: ${compactDurationText(needs.length * 60_000)} of load (${plural(needs.length, 'minute')}), with a boot time of ${compactDurationText(bootSeconds * 1000)}`,
        ...inputs.flatMap((line) => wrapText(line, context.width)),
      ].join('\n'),
      replayChart(charted, context.width, context.paint),
      table,
      ...(spec.scaling.short === undefined
        ? []
        : [formatLearnedLoadPattern(pattern, needs.length, label).join('\n')]),
      ...(notes.length === 0
        ? []
        : [notes.flatMap((note) => wrapText(`note: ${note}`, context.width)).join('\n')]),
    ].join('\n\n'),
    json: {
      id: spec.id,
      minutes: needs.length,
      minutesUnknown: needs.length - sizes.length,
      ...own,
      fixed,
      fixedAtPeak: peak,
      loads,
      ...(pattern && { pattern }),
      notes,
    },
  };
}

const hundredths = (value: number): number => Math.round(100 * value) / 100;

/** Returns the caveats of a replay's result. `sizes` has the number of instances that the load needed in each minute with data. */
const notesOf = (
  { spec: { scaling }, loads }: LoadReplayInput,
  needs: MetricPoints,
  sizes: readonly number[],
): readonly string[] => {
  const { track, rules, max, schedules } = scaling;
  const unknown = needs.length - sizes.length;
  const most = Math.max(max, ...schedules.map((schedule) => schedule.max ?? 0));
  const above = sizes.filter((size) => size > most).length;
  const isAverage = track.some(
    (source, index) => 'cpu' in source && loads[index]?.every((total = 0) => total <= 100),
  );
  return [
    unknown > 0 &&
      `the load has gaps of ${plural(unknown, 'minute')} in all; they are billed, and never count as short`,
    above > 0 && `the load needed more than the Max of ${most} in ${plural(above, 'minute')}`,
    isAverage &&
      'the CPU use is never above 100%; the load must be the sum over all instances, not their average',
    track.some((source) => 'queue' in source) &&
      'a queue is replayed with its recorded length, although another size would have emptied it at another pace',
    rules !== undefined && 'the alarms of Scaling.Rules are not replayed',
  ].filter((note) => note !== false);
};
