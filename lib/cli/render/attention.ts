import type { StateView } from '../../app/views/api-views.js';
import type { AttentionEntry } from '../../app/views/fold-attention.js';
import { firstOf } from '../../core/text/first-of.js';
import { withReadableTimes } from '../../core/text/readable-times.js';
import type { Context } from '../command.js';
import type { Style } from './paint.js';
import { stepLines } from './steps.js';
import { timeText } from './time.js';
import { hanging } from './wrap.js';

const STYLES: Readonly<Record<AttentionEntry['Level'], Style>> = {
  notice: 'heading',
  blocked: 'bad',
  warning: 'doubtful',
};

/** More groups than this are counted, and `group ls` names them. */
const MOST_NAMED = 8;

const timePhrase = (word: string, time: string | undefined): string =>
  time === undefined ? '' : ` ${word} ${timeText(time)} UTC`;

/** Says how many members of these groups serve. */
export type Serving = (groups: readonly Pick<AttentionEntry, 'Stack' | 'Group'>[]) => string | undefined;

/** One cause in `holdfast status`. */
export function entryText(
  entry: AttentionEntry,
  serving: Serving,
  { stacks, paint, width }: Context,
): string {
  const { Stack, Level, Name, Group, Groups, Zone, Cause, Until, Diagnosis, Consequences } = entry;
  const isShared = Groups.length > 1;
  const own = isShared ? `${Groups.length} groups` : (Groups[0] ?? Zone);
  const subject = [stacks.length > 1 && Stack, own].filter(Boolean).join('/') || 'fleet';
  const level = Level === 'notice' ? '' : ` (${Level})`;
  const counts = serving(Groups.map((it) => ({ Stack, Group: it })));
  const lines = [
    ...(counts === undefined ? [] : [counts]),
    ...(isShared
      ? [
          `${Diagnosis?.Resource === undefined ? '' : `${Diagnosis.Resource} in `}${firstOf(Groups, MOST_NAMED)}`,
        ]
      : []),
    `${isShared && Group !== undefined ? `for example ${Group}: ` : ''}${withReadableTimes(Cause)}`,
    ...(Consequences.length === 0 ? [] : [`as a result: ${Consequences.join(', ')}`]),
  ];
  return [
    paint(
      STYLES[Level],
      `${subject}: ${Name}${level}${timePhrase('since', Diagnosis?.Since)}${timePhrase('until', Until)}`,
    ),
    ...lines.map((line) => hanging('  ', line, width)),
    ...stepLines(entry.Steps, width),
  ].join('\n');
}

/** A group that converges by itself. */
export interface Progress extends Pick<StateView, 'Name' | 'Cause' | 'WaitsFor' | 'Since'> {
  readonly Stack: string;
  readonly Group: string;
}

/** Renders the condition that each progressing group waits for, longest first. Groups that wait for the same thing share their lines. */
export function progressText(
  groups: readonly Progress[],
  serving: Serving,
  { stacks, width }: Context,
): string {
  const nameOf = ({ Stack, Group }: Progress) => (stacks.length > 1 ? `${Stack}/${Group}` : Group);
  const sorted = groups.toSorted((a, b) => (a.Since ?? 'now').localeCompare(b.Since ?? 'now'));
  const alike = new Map<string, readonly [Progress, ...Progress[]]>();
  for (const group of sorted) {
    const key = `${group.Name}: ${group.Cause}; ${group.WaitsFor}`;
    const others = alike.get(key);
    alike.set(key, others === undefined ? [group] : [...others, group]);
  }
  return [...alike.values()]
    .flatMap((all) => {
      const [{ Name, Since, WaitsFor, Cause = 'Holdfast is checking the group' }] = all;
      return [
        hanging('', `${firstOf(all.map(nameOf), MOST_NAMED)}: ${Name}${timePhrase('since', Since)}`, width),
        hanging('  ', withReadableTimes([serving(all), Cause, WaitsFor].filter(Boolean).join('; ')), width),
      ];
    })
    .join('\n');
}
