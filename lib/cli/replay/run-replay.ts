import type { SpecDocument } from '../../app/api-types.js';
import { type LoadReplayInput, replayByDay } from '../../app/load/replay-load.js';
import { parseGroup } from '../../config/parse-group.js';
import { parseDuration } from '../../core/base/duration.js';
import type { TrackedLoad } from '../../core/scaling/load-source.js';
import { MAX_BOOT_SECONDS } from '../../core/scaling/service-log.js';
import { plural } from '../../core/text/plural.js';
import { quotedValue } from '../../core/text/schema-issues.js';
import { flavorRegistry } from '../../flavors/index.js';
import type { CommandArguments, CommandContext, CommandResult } from '../command.js';
import { readFileBytes } from '../documents.js';
import { CommandFailure, usageError } from '../failure.js';
import { readGroupFiles } from '../group-files.js';
import { compactDurationText } from '../render/time.js';
import type { DecimalMark } from './csv-numbers.js';
import { ratePeriodSeconds } from './csv-units.js';
import { MAX_LOAD_METRICS_FILE_BYTES, parseLoadMetricsFile } from './read-load-file.js';
import { type ReplayedLoadSources, replayReport } from './replay-report.js';

type Spec = LoadReplayInput['spec'];
type Loaded = Pick<LoadReplayInput, 'loads' | 'startsAt'> & ReplayedLoadSources;

const FILE_FLAGS = { column: '--column', decimal: '--decimal', per: '--per', timeZone: '--time-zone' };

export async function runReplay(context: CommandContext, given: CommandArguments): Promise<CommandResult> {
  const [file, load] = [given.word(0), given.text('load')];
  if (file === '-' && load === '-') throw usageError('only one of FILE and --load can be standard input');
  const bootSeconds = secondsOf('--boot', given.text('boot') ?? '2m', 0, MAX_BOOT_SECONDS);
  const from = given.text('scoreFrom') ?? '0';
  if (!/^\d{1,9}$/.test(from))
    throw usageError(`--score-from must be a number of minutes such as 1440, not ${quotedValue(from)}`);
  const { document, spec } = chosenGroup((await readGroupFiles(context, given)).specs, given.text('group'));
  const capacities = capacitiesOf(given.texts('capacity'), spec);
  const { notes, sources, ...loaded } =
    load === undefined
      ? await fromCloudWatch(context, given, document)
      : await fromFile(context, given, load, spec);
  const minutes = loaded.loads[0]?.length ?? 0;
  if (Number(from) >= minutes)
    throw usageError(
      `--score-from ${from} leaves nothing to score: the load has ${plural(minutes, 'minute')}`,
    );
  const replay = { spec, ...loaded, capacities, bootSeconds, scoreFrom: Number(from) };
  for (const days = replayByDay(replay); ; ) {
    const day = days.next();
    // Yields to the event loop, so that Node can deliver Ctrl-C during a long replay.
    await context.world.clock.sleep(1);
    if (context.io.signal.aborted) throw new CommandFailure('Interrupted', 'interrupted', { exitCode: 130 });
    if (day.done) return replayReport(replay, day.value, { sources, notes }, context);
  }
}

const secondsOf = (flag: string, text: string, least: number, most: number): number => {
  const seconds = (parseDuration(text) ?? Number.NaN) / 1000;
  if (seconds >= least && seconds <= most) return seconds;
  throw usageError(
    `${flag} must be a duration from ${least}s to ${compactDurationText(most * 1000)}, such as 90s or 5m, not ${quotedValue(text)}`,
  );
};

const capacitiesOf = (texts: readonly string[], { scaling: { track } }: Spec): readonly number[] => {
  const wrong = texts.find((text) => !(Number(text) > 0 && Number(text) <= 1e12));
  if (wrong !== undefined)
    throw usageError(`--capacity must be a number above 0, such as 3000, not ${quotedValue(wrong)}`);
  if (texts.length > 0 && texts.length !== track.length)
    throw usageError(
      `the group tracks ${plural(track.length, 'load')}; give --capacity once for each, in the order of Track`,
    );
  return texts.map(Number);
};

const chosenGroup = (documents: readonly SpecDocument[], id: string | undefined) => {
  const flavors = flavorRegistry();
  const named = documents.filter(({ ID }) => id === undefined || ID === id);
  if (named.length === 0)
    throw usageError(
      `the file has no group ${quotedValue(id ?? '')}; it has: ${documents.map(({ ID }) => ID).join(', ')}`,
    );
  const tracking = named.flatMap((document) => {
    const parsed = parseGroup(document.ID, document.Properties, flavors);
    const scaling = parsed.ok ? parsed.spec.scaling : undefined;
    return parsed.ok && scaling?.track.length ? [{ document, spec: { ...parsed.spec, scaling } }] : [];
  });
  const [first, second] = tracking;
  if (first === undefined)
    throw usageError(
      `${named.length === 1 ? `group "${named[0]?.ID}" has no` : 'no group of the file has a'} Scaling.Track, which says how much load one instance takes; add one`,
    );
  if (second !== undefined)
    throw usageError(
      `several groups track a load: ${tracking.map(({ spec }) => spec.id).join(', ')}; choose one with --group`,
    );
  return first;
};

async function fromCloudWatch(
  context: CommandContext,
  given: CommandArguments,
  Spec: SpecDocument,
): Promise<Loaded> {
  if (context.choice.kind !== 'stack' && given.text('url') === undefined)
    throw usageError(
      'there is no load to replay; give a CSV file with --load, or --stack to read two weeks from CloudWatch',
    );
  for (const [name, flag] of Object.entries(FILE_FLAGS))
    if (name === 'column' ? given.texts(name).length > 0 : given.text(name) !== undefined)
      throw usageError(`${flag} applies only to a file; give one with --load`);
  const { From, Loads } = await (await context.target()).call('Group.LoadHistory', { Spec });
  const silent = Loads.find(({ Totals }) => !Totals.some(Boolean));
  if (silent !== undefined) {
    const what =
      silent.Source === '% of CPU'
        ? `CPU use of members of "${Spec.ID}"`
        : silent.Source.replace(/^of /, 'data of ');
    throw new CommandFailure(
      'NotFound',
      `CloudWatch has no ${what} in the last two weeks; check Scaling.Track, or give --load`,
    );
  }
  // Trims the minutes without data at both ends: a metric may be younger than two weeks, and its newest minutes have not arrived
  // yet.
  const first = Math.min(...Loads.map(({ Totals }) => Totals.findIndex(Boolean)));
  const end = 1 + Math.max(...Loads.map(({ Totals }) => Totals.findLastIndex((total) => total !== null)));
  return {
    startsAt: Date.parse(From) + first * 60_000,
    loads: Loads.map(({ Totals }) => Totals.slice(first, end).map((total) => total ?? undefined)),
    sources: Loads.map(({ Source }) => `${Source.replace(/^of /, '')}, from CloudWatch`),
    notes: [],
  };
}

async function fromFile(
  context: CommandContext,
  given: CommandArguments,
  path: string,
  { scaling }: Spec,
): Promise<Loaded> {
  const { track, schedules } = scaling;
  const columns = given.texts('column');
  if (columns.length > 0 && columns.length !== track.length)
    throw usageError(
      `the group tracks ${plural(track.length, 'load')}; give --column once for each, in the order of Track`,
    );
  const per = given.text('per');
  const perSeconds = per === undefined ? undefined : secondsOf('--per', per, 1, 3_600);
  const options = {
    count: track.length,
    columns,
    decimal: decimalOf(given.text('decimal')),
    timeZone: zoneOf(given.text('timeZone')),
  };
  const { file, bytes } = await readFileBytes(context, path, MAX_LOAD_METRICS_FILE_BYTES);
  const {
    startsAt,
    loads,
    columns: read,
    stepSeconds,
    notes,
    assumed,
  } = parseLoadMetricsFile(file, bytes, options);
  if (per !== undefined && !track.some(isSum))
    throw usageError('--per applies only to requests, and to metrics with a Stat of Sum or SampleCount');
  const step = compactDurationText(stepSeconds * 1000);
  /** The seconds over which each value of a sum was counted, if the user or the file says so. */
  const periods = read.map(({ unit, kind }, index) =>
    isSum(track[index])
      ? (perSeconds ?? ratePeriodSeconds(unit) ?? (kind === 'sum' ? Math.max(1, stepSeconds) : undefined))
      : undefined,
  );
  const unsure = read.filter((_, index) => isSum(track[index]) && periods[index] === undefined);
  const sums = unsure.length > 0 ? `; if each is a sum over ${step}, add --per ${step}` : '';
  const spacing =
    stepSeconds === 60 || (unsure.length === 0 && track.some(isSum))
      ? []
      : [`its rows are ${step} apart, and each was taken as the load of a minute${sums}`];
  const doubts = unsure.flatMap(({ name, kind }) => {
    if (kind === 'promql')
      return `${name} was taken as a count per minute; if the query is a rate(), add --per 1s`;
    return kind === 'statistic' ? `Track needs a sum, and ${name} is another statistic; export Sum` : [];
  });
  return {
    startsAt,
    loads: loads.map((points, index) => {
      const seconds = periods[index] ?? 60;
      return seconds === 60 ? points : points.map((total) => total && (total * 60) / seconds);
    }),
    sources: read.map(({ name, unit }, index) => {
      const seconds = periods[index] ?? 60;
      const converted =
        seconds === 60 ? '' : `, converted from ${compactDurationText(seconds * 1000)} to one minute`;
      return `${name} of ${file}${unit && `, in ${unit}`}${converted}`;
    }),
    notes: [...notes, ...spacing, ...doubts, ...(schedules.length > 0 ? assumed : [])].map(
      (note) => `${file}: ${note}`,
    ),
  };
}

/** Whether the metric is a sum, so that a data point's value grows with the length of its period. */
const isSum = (source: TrackedLoad | undefined): boolean =>
  source !== undefined &&
  ('targetGroup' in source || ('metric' in source && ['Sum', 'SampleCount'].includes(source.metric.stat)));

const decimalOf = (text: string | undefined): DecimalMark | undefined => {
  if (text === undefined) return undefined;
  if (text === 'point' || text === '.') return '.';
  if (text === 'comma' || text === ',') return ',';
  throw usageError(`--decimal must be point or comma, not ${quotedValue(text)}`);
};

const zoneOf = (timeZone: string | undefined): string | undefined => {
  try {
    return timeZone === undefined
      ? undefined
      : new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone;
  } catch {
    throw usageError(
      `--time-zone must be an IANA time zone such as Europe/Berlin, not ${quotedValue(timeZone ?? '')}`,
    );
  }
};
