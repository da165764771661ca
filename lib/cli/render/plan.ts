import type { Committed } from '../../app/api-types.js';
import { plural } from '../../core/text/plural.js';
import { camelFields } from '../camel.js';
import type { CommandResult, Context } from '../command.js';
import { oneLine } from './terminal-text.js';

/** A plan's text repeats its warnings, for clients that show nothing else. */
export const withoutWarnings = ({
  Plan,
  Warnings,
}: Pick<Committed, 'Plan' | 'Warnings'>): readonly string[] => {
  const warned = new Set(Warnings.flatMap((warning) => warning.split('\n')));
  return Plan.split('\n').filter((line) => !warned.has(line));
};

/** A plan for `--json`. No option takes its `BasedOn`, so a pretended command prints what the real one does. */
export const planFields = ({ BasedOn: _, ...plan }: Committed) => camelFields(plan);

export const warningLines = (
  warnings: readonly string[],
  { paint }: Pick<Context, 'paint'>,
): readonly string[] => warnings.map((warning) => `  ${paint('doubtful', `warning: ${warning}`)}`);

/** The first line has InfraKit's format. */
const planLines = (
  committed: Committed,
  how: 'committed' | 'pretended',
  context: Pick<Context, 'paint'>,
): readonly string[] => {
  const { ID, Warnings } = committed;
  const [first = '', ...more] = withoutWarnings(committed);
  const said = how === 'committed' ? `Committed ${ID}: ${first}` : `Committing ${ID} would involve: ${first}`;
  return [said, ...more.map((line) => `  ${line}`), ...warningLines(Warnings, context)];
};

/** Counts the groups that `--changed` skipped, and names those that differ from their files or have warnings. */
export const skippedLines = (groups: readonly Committed[]): readonly string[] => {
  const skipped = groups.filter(({ Skipped }) => Skipped);
  if (skipped.length === 0) return [];
  return [
    `Skipped ${plural(skipped.length, 'group whose document has', 'groups whose documents have')} not changed`,
    ...skipped.flatMap(({ ID, Differs, Warnings }) => [
      ...(Differs === undefined ? [] : [`  ${ID} differs from its file: ${Differs}`]),
      ...Warnings.map((warning) => `  ${ID}: warning: ${warning}`),
    ]),
  ].map(oneLine);
};

/** The plan of each group, whether committed or pretended. `details` has further lines for some groups. */
export const plansResult = (
  groups: readonly Committed[],
  how: 'committed' | 'pretended',
  context: Pick<Context, 'paint'>,
  details?: ReadonlyMap<string, readonly string[]>,
): CommandResult & { readonly changed: boolean } => ({
  text: [
    ...groups
      .filter(({ Skipped }) => !Skipped)
      .flatMap((group) => [
        ...planLines(group, how, context),
        ...(details?.get(group.ID) ?? []).map((line) => `  ${line}`),
      ]),
    ...skippedLines(groups),
  ].join('\n'),
  json: { groups: groups.map(planFields) },
  changed: groups.some(({ Changed }) => Changed),
});

/** The plan of one group after a line of the command's own. */
export const planBelow = (line: string, committed: Committed, context: Pick<Context, 'paint'>): string =>
  [
    line,
    ...withoutWarnings(committed)
      .filter((planned) => planned !== '')
      .map((planned) => `  ${planned}`),
    ...warningLines(committed.Warnings, context),
  ].join('\n');
