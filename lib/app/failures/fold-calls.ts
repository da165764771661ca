/** A failing call and the problems that it causes in groups are one incident, so `status` shows them as one entry. */

import type { AttentionItem } from '../attention.js';
import { stepsOf } from '../problem-views.js';

type Items = readonly [AttentionItem, ...AttentionItem[]];

/** Problems shorten AWS's message, and some omit its code. */
const QUOTED = 60;

const actionOf = ({ Diagnosis }: AttentionItem): string | undefined => Diagnosis?.Resource?.split(' ')[1];

/** Whether the item quotes the call's error, or is the same failure in another function. */
const isCausedBy = (call: AttentionItem, item: AttentionItem): boolean => {
  if (item.Stack !== call.Stack || call.Error === undefined) return false;
  if (item.Error !== undefined)
    return actionOf(item) === actionOf(call) && item.Diagnosis?.Kind === call.Diagnosis?.Kind;
  const words = call.Error.slice(call.Error.indexOf(' ') + 1).slice(0, QUOTED);
  return (
    item.Cause.includes(words) && (item.Group === undefined || (call.Groups?.includes(item.Group) ?? true))
  );
};

/** Joins the entries that one call has caused, in the place of the first. */
export const joinedByCalls = (entries: readonly Items[]): readonly Items[] =>
  entries
    .flat()
    .filter((item) => item.Error !== undefined)
    .reduce((all, call) => {
      const [first, ...others] = all.filter((items) => items.some((item) => isCausedBy(call, item)));
      return all
        .filter((it) => !others.includes(it))
        .map((it): Items => (it === first ? [...it, ...others.flat()] : it));
    }, entries);

/** Adds the failing calls to an entry's text, and puts the permissions that they lack before its steps. */
export const withCalls = (root: AttentionItem, items: Items): AttentionItem => {
  const calls = items.filter((it) => it !== root && it.Error !== undefined);
  if (calls.length === 0) return root;
  const texts = calls.map(({ Cause, Error: error = '' }) =>
    root.Cause.includes(error) ? Cause.replace(`: ${error}`, '') : Cause,
  );
  const denials = calls.filter(({ Diagnosis }) => Diagnosis?.Kind === 'call-denied');
  const Since = root.Diagnosis?.Since ?? calls[0]?.Diagnosis?.Since;
  return {
    ...root,
    Cause: [root.Cause, ...texts].join('; '),
    Steps: [...denials, root].flatMap(stepsOf),
    ...(root.Diagnosis && { Diagnosis: { ...root.Diagnosis, Since } }),
  };
};
