import type { CommandContext, CommandResult } from './command.js';
import { diffLines } from './diff-lines.js';
import { CommandFailure, usageError } from './failure.js';
import { sortedSpecText, specDiffLines } from './spec-change.js';
import type { ControlPlaneClient } from './target/target.js';

const RANGE = /^(?:([1-9]\d{0,8})\.\.)?([1-9]\d{0,8})$/;

/** Compares the specs of two stored revisions. `range` is `FROM..TO`, or one revision, which is compared with the one before it. */
export async function revisionDiff(
  context: CommandContext,
  ID: string,
  range: string,
): Promise<CommandResult> {
  const [, first, second] = RANGE.exec(range) ?? [];
  if (second === undefined)
    throw usageError(`"${range}" names no revisions; give two such as 3..5, or one to see what it changed`);
  const target = await context.target();
  const after = await target.call('Group.Inspect', { ID, Revision: Number(second) });
  const to = after.Revision;
  const from = first === undefined ? await previousOf(target, ID, to) : Number(first);
  const before = await target.call('Group.Inspect', { ID, Revision: from });
  const [was, is] = [sortedSpecText(before.Spec.Properties), sortedSpecText(after.Spec.Properties)];
  const changed = was !== is;
  return {
    text: changed
      ? [`${after.ID}: from revision ${from} to ${to}`, ...specDiffLines(was, is, context.paint)].join('\n')
      : `${after.ID}: revisions ${from} and ${to} have the same spec`,
    json: { id: after.ID, from, to, changed, lines: changed ? [...diffLines(was, is)] : [] },
  };
}

/**
 * Returns the number of the stored revision before this one. That is not always `revision - 1`, because some old revisions are no
 * longer stored.
 */
async function previousOf(target: ControlPlaneClient, ID: string, revision: number): Promise<number> {
  const { Revisions } = await target.call('Group.History', { ID });
  const earlier = Revisions.map(({ Revision }) => Revision).filter((number) => number < revision);
  if (earlier.length > 0) return Math.max(...earlier);
  throw new CommandFailure(
    'NotFound',
    `group "${ID}" has no revision before ${revision}; holdfast group inspect ${ID} --revision ${revision} prints its spec`,
  );
}
