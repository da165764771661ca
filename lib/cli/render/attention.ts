import type { GroupStateView } from '../../app/views/api-views.js';
import type { MergedAttentionItem } from '../../app/views/fold-attention.js';
import { truncatedListText } from '../../core/text/first-of.js';
import { formatIsoTimesForDisplay } from '../../core/text/readable-times.js';
import type { CommandContext } from '../command.js';
import type { TextStyle } from './paint.js';
import { formatRemediationSteps } from './steps.js';
import { utcTimeText } from './time.js';
import { hangingIndentText } from './wrap.js';

const STYLES: Readonly<Record<MergedAttentionItem['Level'], TextStyle>> = {
  notice: 'heading',
  blocked: 'bad',
  warning: 'doubtful',
};

/** The most groups that one entry names. Further groups are counted, and `group ls` names them. */
const MAX_NAMED_STATUS_GROUPS = 8;

const timePhrase = (word: string, time: string | undefined): string =>
  time === undefined ? '' : ` ${word} ${utcTimeText(time)} UTC`;

/** Returns a text that says how many members of these groups are healthy. */
export type HealthyCountFormatter = (
  groups: readonly Pick<MergedAttentionItem, 'Stack' | 'Group'>[],
) => string | undefined;

/** Renders one entry of `holdfast status`: a cause, the groups that it affects, and the next steps. */
export function formatProblemWithNextSteps(
  entry: MergedAttentionItem,
  serving: HealthyCountFormatter,
  { stacks, paint, width }: CommandContext,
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
          `${Diagnosis?.Resource === undefined ? '' : `${Diagnosis.Resource} in `}${truncatedListText(Groups, MAX_NAMED_STATUS_GROUPS)}`,
        ]
      : []),
    `${isShared && Group !== undefined ? `for example ${Group}: ` : ''}${formatIsoTimesForDisplay(Cause)}`,
    ...(Consequences.length === 0 ? [] : [`as a result: ${Consequences.join(', ')}`]),
  ];
  return [
    paint(
      STYLES[Level],
      `${subject}: ${Name}${level}${timePhrase('since', Diagnosis?.Since)}${timePhrase('until', Until)}`,
    ),
    ...lines.map((line) => hangingIndentText('  ', line, width)),
    ...formatRemediationSteps(entry.Steps, width),
  ].join('\n');
}

/** A group that has not converged yet, but needs no operator to do so. */
export interface ProgressingGroup extends Pick<GroupStateView, 'Name' | 'Cause' | 'WaitsFor' | 'Since'> {
  readonly Stack: string;
  readonly Group: string;
}

/** Renders the condition that each progressing group waits for, longest first. Groups that wait for the same thing share their lines. */
export function progressingGroupsText(
  groups: readonly ProgressingGroup[],
  serving: HealthyCountFormatter,
  { stacks, width }: CommandContext,
): string {
  const nameOf = ({ Stack, Group }: ProgressingGroup) => (stacks.length > 1 ? `${Stack}/${Group}` : Group);
  const sorted = groups.toSorted((a, b) => (a.Since ?? 'now').localeCompare(b.Since ?? 'now'));
  const alike = new Map<string, readonly [ProgressingGroup, ...ProgressingGroup[]]>();
  for (const group of sorted) {
    const key = `${group.Name}: ${group.Cause}; ${group.WaitsFor}`;
    const others = alike.get(key);
    alike.set(key, others === undefined ? [group] : [...others, group]);
  }
  return [...alike.values()]
    .flatMap((all) => {
      const [{ Name, Since, WaitsFor, Cause = 'Holdfast is checking the group' }] = all;
      return [
        hangingIndentText(
          '',
          `${truncatedListText(all.map(nameOf), MAX_NAMED_STATUS_GROUPS)}: ${Name}${timePhrase('since', Since)}`,
          width,
        ),
        hangingIndentText(
          '  ',
          formatIsoTimesForDisplay([serving(all), Cause, WaitsFor].filter(Boolean).join('; ')),
          width,
        ),
      ];
    })
    .join('\n');
}
