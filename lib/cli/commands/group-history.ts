import type { ApiResult, RevisionView } from '../../app/api-types.js';
import { adviceStepView } from '../../app/views/problem-views.js';
import { adviceToReadBootOutput } from '../../core/state/advice/step.js';
import { formatIsoTimesForDisplay } from '../../core/text/readable-times.js';
import { toCamelCaseJson } from '../camel.js';
import type { Command, CommandContext } from '../command.js';
import { authorText } from '../render/by.js';
import type { TextStyle } from '../render/paint.js';
import { formatRemediationSteps } from '../render/steps.js';
import { renderTable } from '../render/table.js';
import type { TableCell } from '../render/table-cell.js';
import { utcTimeText } from '../render/time.js';
import { hangingIndentText } from '../render/wrap.js';
import { revisionDiff } from '../revision-diff.js';
import {
  addStackFlagsToStateCommands,
  addStackFlagsToStepCommands,
  splitStackAndGroup,
} from '../target/address-steps.js';

const COLUMNS = [
  { header: 'REVISION', align: 'right' },
  { header: 'COMMITTED (UTC)' },
  { header: 'HASH' },
  { header: 'BY' },
  { header: 'OUTCOME' },
] as const;

const STYLES: Readonly<Record<string, TextStyle>> = {
  succeeded: 'good',
  failed: 'bad',
  paused: 'doubtful',
  stopped: 'doubtful',
  'rolled-back': 'bad',
  'rolling-back': 'bad',
};

const rolloutText = ({ Status, Replaced, Total }: NonNullable<RevisionView['Rollout']>): string =>
  Status === 'succeeded' ? Status : `${Status} at ${Replaced} of ${Total}`;

/**
 * Describes a failed revision's rollout. An automatic rollback is the rollout of the next revision, so its progress is not shown
 * here.
 */
const failedText = (rollout: RevisionView['Rollout']): string =>
  rollout === undefined
    ? 'failed'
    : rollout.Status.startsWith('roll')
      ? `failed, ${rollout.Status.replace('-', ' ')}`
      : `failed at ${rollout.Replaced} of ${rollout.Total}`;

/**
 * Returns a text for each failed revision, with its cause. If the failure still blocks the group, the text includes the commands
 * that resolve it.
 */
async function failureTexts(
  context: CommandContext,
  { ID, Revisions }: ApiResult<'Group.History'>,
): Promise<readonly string[]> {
  const failures = new Map(
    Revisions.flatMap(({ Failure }) => (Failure ? [[Failure.Revision, Failure] as const] : [])),
  );
  const open = Revisions.find(({ Current }) => Current)?.Failure;
  const group = open && (await (await context.target()).call('Group.DescribeGroup', { ID }));
  const problem =
    group &&
    addStackFlagsToStateCommands(context, group).Problems.find(({ Name }) => Name === 'rollout failed');
  return [...failures.values()].map(({ Revision, Cause, Instance }) => {
    const output = [adviceToReadBootOutput({ instance: Instance }) ?? []].flat().map(adviceStepView);
    const steps =
      (Revision === open?.Revision && problem?.Steps) ||
      addStackFlagsToStepCommands(context, splitStackAndGroup(ID).label, output);
    const title = context.paint('bad', `Revision ${Revision} failed:`);
    return [
      title,
      hangingIndentText('  ', formatIsoTimesForDisplay(Cause), context.width),
      ...formatRemediationSteps(steps, context.width),
    ].join('\n');
  });
}

/** A revision's latest rollout, and whether it is the current or the last converged revision. */
function outcomeOf({ Current, Steady, Untried, Rollout, Failure }: RevisionView): TableCell {
  const marks = [
    Current ? 'current' : '',
    Steady ? 'last converged' : '',
    Failure !== undefined ? failedText(Rollout) : Rollout === undefined ? '' : rolloutText(Rollout),
    Untried && Failure === undefined ? 'untried' : '',
  ];
  const text = marks.filter((mark) => mark !== '').join(', ');
  if (Failure !== undefined) return { text, style: 'bad' };
  const style = Rollout === undefined ? (Current ? 'good' : undefined) : STYLES[Rollout.Status];
  return { text, style: Untried && style === 'good' ? 'doubtful' : style };
}

const signedText = ({ Signatures, Unsigned }: RevisionView): readonly string[] => {
  if (Unsigned === 'emergency') return ['not signed (emergency)'];
  return Signatures === undefined ? [] : [`signed by ${Signatures.map(({ Name }) => Name).join(', ')}`];
};

export const groupHistoryCommand: Command = {
  name: 'history',
  summary: "list a group's revisions and the outcomes of their rolling updates",
  words: [{ name: 'ID', help: 'the group' }],
  flags: [
    {
      flags: '--diff <from..to>',
      help: 'compare two revisions line by line; one number shows what that revision changed',
    },
  ],
  examples: ['holdfast group history web', 'holdfast group history web --diff 3..5'],
  run: async (context, given) => {
    const range = given.text('diff');
    if (range !== undefined) return revisionDiff(context, given.word(0), range);
    const target = await context.target();
    const answer = await target.call('Group.History', { ID: given.word(0) });
    const rows = answer.Revisions.map((revision) => ({
      cells: [
        String(revision.Revision),
        utcTimeText(revision.At),
        revision.ConfigHash.slice(0, 8),
        [
          revision.Origin,
          ...(revision.By && revision.By.Kind !== 'upload' ? [authorText(revision.By)] : []),
          ...signedText(revision),
        ].join(', '),
        outcomeOf(revision),
        revision.Message ?? '',
      ],
    }));
    const hasMessages = answer.Revisions.some(({ Message }) => Message !== undefined);
    const columns = hasMessages ? [...COLUMNS, { header: 'MESSAGE' }] : COLUMNS;
    const text = [renderTable(columns, rows, context), ...(await failureTexts(context, answer))].join('\n\n');
    return { text, json: toCamelCaseJson(answer) };
  },
};
