import type { GroupCommitResult } from '../../app/api-types.js';
import { planLinesWithoutWarnings, skippedGroupLines } from './plan.js';

/** One group of a file: what committing it would do, and the lines of its spec that change. */
export interface PlannedGroup {
  readonly plan: GroupCommitResult;
  /** The lines in the format of `diff -u`; empty for an unchanged spec. */
  readonly lines: readonly string[];
}

/** The most characters of plans in a comment. GitHub refuses comments of more than 65,536 characters, and GitLab of a million. */
const MAX_COMMENT_LENGTH = 60_000;

/** Formats plans as a comment on a pull request or merge request, with the spec diffs collapsed. A warning that `refusal` states is left out. */
export function markdownPlans(
  groups: readonly PlannedGroup[],
  notes: readonly string[] = [],
  refusal = '',
): string {
  const stated = refusal.slice(0, MAX_COMMENT_REFUSAL_LENGTH);
  const changed = groups.filter(({ plan }) => plan.Changed);
  const unchanged = groups.filter(({ plan }) => !plan.Changed).map(({ plan }) => code(plan.ID));
  const head = [
    `### Holdfast: ${changed.length === 0 ? 'nothing changes' : `${changed.length} of ${groups.length} groups change`}`,
  ];
  const remarks = [...notes, ...skippedGroupLines(groups.map(({ plan }) => plan))];
  const rest = [
    ...(remarks.length === 0 ? [] : [fenced('text', remarks)]),
    ...(unchanged.length === 0 ? [] : [`Unchanged: ${unchanged.join(', ')}`]),
  ];
  const whole = [...head, ...changed.map((it) => section(it, stated, true)), ...rest].join('\n\n');
  if (whole.length <= MAX_COMMENT_LENGTH) return whole;
  const short = [...head, ...changed.map((it) => section(it, stated, false)), ...rest].join('\n\n');
  const note = 'The changed lines are too many to show here; `holdfast group diff` has them.';
  return `${short.slice(0, MAX_COMMENT_LENGTH)}\n\n${note}`;
}

/** The most characters of a refusal's text in a pull request comment: the space that remains beside the longest plan. */
const MAX_COMMENT_REFUSAL_LENGTH = 4_000;

export const markdownRefusal = (why: string): string => {
  const shown =
    why.length > MAX_COMMENT_REFUSAL_LENGTH
      ? [why.slice(0, MAX_COMMENT_REFUSAL_LENGTH), "… see the job's log"]
      : [why];
  return `### Holdfast: the commit would fail\n\n${fenced('text', shown)}`;
};

const section = ({ plan, lines }: PlannedGroup, stated: string, withLines: boolean): string =>
  [
    `#### ${code(plan.ID)}`,
    fenced('text', planLinesWithoutWarnings(plan)),
    ...plan.Warnings.filter((warning) => !stated.includes(warning)).map(
      (warning) => `**Warning:** ${code(warning.replaceAll('\n', ' '))}`,
    ),
    ...(withLines && lines.length > 0
      ? [`<details><summary>Changed lines</summary>\n\n${fenced('diff', lines)}\n\n</details>`]
      : []),
  ].join('\n\n');

/** Returns a code fence that is longer than any run of backticks in the text, so that a user's text cannot end it. */
const fenceFor = (text: string, least: number): string =>
  '`'.repeat(Math.max(least, ...[...text.matchAll(/`+/g)].map(([run]) => run.length + 1)));

const fenced = (language: string, lines: readonly string[]): string => {
  const text = lines.join('\n');
  const fence = fenceFor(text, 3);
  return `${fence}${language}\n${text}\n${fence}`;
};

const code = (text: string): string => {
  const fence = fenceFor(text, 1);
  const pad = text.startsWith('`') || text.endsWith('`') ? ' ' : '';
  return `${fence}${pad}${text}${pad}${fence}`;
};
