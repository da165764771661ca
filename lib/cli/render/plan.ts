import type { GroupCommitResult } from '../../app/api-types.js';
import { plural } from '../../core/text/plural.js';
import { toCamelCaseObject } from '../camel.js';
import type { CommandContext, CommandResult } from '../command.js';
import { escapeToOneLine } from './terminal-text.js';

/**
 * Returns the lines of a plan without its warnings. The API repeats the warnings in the plan's text, for clients that print only
 * that text.
 */
export const planLinesWithoutWarnings = ({
  Plan,
  Warnings,
}: Pick<GroupCommitResult, 'Plan' | 'Warnings'>): readonly string[] => {
  const warned = new Set(Warnings.flatMap((warning) => warning.split('\n')));
  return Plan.split('\n').filter((line) => !warned.has(line));
};

/**
 * Converts a plan for `--json`. It omits the fields that only a dry run has for its clients, so that `--pretend` prints the same JSON
 * as the real command.
 */
export const planAsJson = ({ BasedOn: _, Effects: __, StackRefusal: ___, ...plan }: GroupCommitResult) =>
  toCamelCaseObject(plan);

export const warningLines = (
  warnings: readonly string[],
  { paint }: Pick<CommandContext, 'paint'>,
): readonly string[] => warnings.map((warning) => `  ${paint('doubtful', `warning: ${warning}`)}`);

/** Renders one group's plan. The first line has InfraKit's format. */
const planLines = (
  committed: GroupCommitResult,
  how: 'committed' | 'pretended',
  context: Pick<CommandContext, 'paint'>,
): readonly string[] => {
  const { ID, Warnings } = committed;
  const [first = '', ...more] = planLinesWithoutWarnings(committed);
  const said = how === 'committed' ? `Committed ${ID}: ${first}` : `Committing ${ID} would involve: ${first}`;
  return [said, ...more.map((line) => `  ${line}`), ...warningLines(Warnings, context)];
};

/** Counts the groups that `--changed` skipped, and names those that differ from their files or have warnings. */
export const skippedGroupLines = (groups: readonly GroupCommitResult[]): readonly string[] => {
  const skipped = groups.filter(({ Skipped }) => Skipped);
  if (skipped.length === 0) return [];
  return [
    `Skipped ${plural(skipped.length, 'group whose document has', 'groups whose documents have')} not changed`,
    ...skipped.flatMap(({ ID, Differs, Warnings }) => [
      ...(Differs === undefined ? [] : [`  ${ID} differs from its file: ${Differs}`]),
      ...Warnings.map((warning) => `  ${ID}: warning: ${warning}`),
    ]),
  ].map(escapeToOneLine);
};

/**
 * Returns a command's result with each group's plan, for a real commit or for `--pretend`. `details` has further lines for some
 * groups.
 */
export const commandResultFromPlans = (
  groups: readonly GroupCommitResult[],
  how: 'committed' | 'pretended',
  context: Pick<CommandContext, 'paint'>,
  details?: ReadonlyMap<string, readonly string[]>,
): CommandResult & { readonly changed: boolean } => ({
  text: [
    ...groups
      .filter(({ Skipped }) => !Skipped)
      .flatMap((group) => [
        ...planLines(group, how, context),
        ...(details?.get(group.ID) ?? []).map((line) => `  ${line}`),
      ]),
    ...skippedGroupLines(groups),
  ].join('\n'),
  json: { groups: groups.map(planAsJson) },
  changed: groups.some(({ Changed }) => Changed),
});

/** Returns the command's own headline, followed by one group's plan. */
export const headlineWithPlanText = (
  line: string,
  committed: GroupCommitResult,
  context: Pick<CommandContext, 'paint'>,
): string =>
  [
    line,
    ...planLinesWithoutWarnings(committed)
      .filter((planned) => planned !== '')
      .map((planned) => `  ${planned}`),
    ...warningLines(committed.Warnings, context),
  ].join('\n');
