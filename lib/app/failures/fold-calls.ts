/** A failing call and the problems that it causes in groups are one incident, so `status` shows them as one entry. */

import type { AttentionItem } from '../views/attention.js';

type NonEmptyAttentionItems = readonly [AttentionItem, ...AttentionItem[]];

/**
 * Whether a problem in `holdfast status` (`item`) is caused by the given failing AWS call, or is the same failure in another Lambda
 * function.
 */
const isCausedBy = ({ Stack, Call, Groups, Diagnosis }: AttentionItem, item: AttentionItem): boolean => {
  if (item.Stack !== Stack || Call === undefined) return false;
  const kind = item.Diagnosis?.Kind ?? '';
  if (item.Call !== undefined) return item.Call.Action === Call.Action && kind === Diagnosis?.Kind;
  if (item.Group !== undefined && Groups?.includes(item.Group) === false) return false;
  return item.Diagnosis?.Calls?.includes(Call.Action) === true;
};

/** Merges the problems in `holdfast status` that one failing AWS call has caused into one list, at the position of the first. */
export const mergeProblemsOfSameAwsCall = (
  entries: readonly NonEmptyAttentionItems[],
): readonly NonEmptyAttentionItems[] =>
  entries
    .flat()
    .filter((item) => item.Call !== undefined)
    .reduce((all, call) => {
      const [first, ...others] = all.filter((items) => items.some((item) => isCausedBy(call, item)));
      return all
        .filter((it) => !others.includes(it))
        .map((it): NonEmptyAttentionItems => (it === first ? [...it, ...others.flat()] : it));
    }, entries);

/**
 * Returns the problem `root` with the errors of the failing AWS calls in `items` appended to its cause. The steps that grant
 * missing permissions come before its own steps. A problem with an unknown cause gets only the calls' steps.
 */
export const appendFailingCallsToProblem = (
  root: AttentionItem,
  items: NonEmptyAttentionItems,
): AttentionItem => {
  const calls = items.filter((it) => it !== root && it.Call !== undefined);
  if (calls.length === 0) return root;
  const denials = calls.filter(({ Diagnosis }) => Diagnosis?.Kind === 'call-denied');
  const Since = root.Diagnosis?.Since ?? calls[0]?.Diagnosis?.Since;
  return {
    ...root,
    Cause: [root, ...calls].map(({ Cause }) => Cause).join('; '),
    Steps: (root.Diagnosis?.Kind === 'unknown' ? calls : [...denials, root]).flatMap(({ Steps }) => Steps),
    ...(root.Diagnosis && { Diagnosis: { ...root.Diagnosis, Since } }),
  };
};
