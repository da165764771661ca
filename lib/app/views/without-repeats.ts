/** A group's reasons and waits quote the causes of its problems. Views for people give each cause once; the JSON keeps all. */

import type { StatusLine } from '../../core/state/status-line.js';
import { repeats, withoutLabel } from '../../core/text/repeats.js';
import type { GroupView, WaitView } from './api-views.js';
import { problemItems } from './attention.js';
import { foldAttention } from './fold-attention.js';
import { linesOf } from './state-views.js';
import { shownWaits } from './wait-views.js';

/** A shorter cause is easier to read again than a reference to it. */
export const isWorthReferring = (cause: string): boolean => cause.length > 24;

interface Remainder {
  readonly lines: readonly StatusLine[];
  readonly waits: readonly WaitView[];
  /** Refers to the problem that gives this cause, if one does. */
  readonly referenceTo: (cause: string) => string | undefined;
  /** Replaces the causes in a text by references. */
  readonly shorten: (text: string) => string;
}

/** The lines and waits that add to the group's problems. `listed` has the health reasons that the view shows beside the instances. */
export const withoutRepeats = (
  group: GroupView,
  listed: ReadonlySet<string | undefined> = new Set(),
): Remainder => {
  const { Waits = [], Converged, Breaker, Rollout, Instances } = group;
  const problems = foldAttention(problemItems(group));
  const referenceTo = (cause: string) => {
    const problem = isWorthReferring(cause) && problems.find(({ Cause }) => repeats(Cause, cause));
    return problem ? `see "${problem.Name}"` : undefined;
  };
  const reasons = [...new Set(Instances.flatMap(({ Reason }) => Reason ?? []))].filter(
    (it) => isWorthReferring(it) && (listed.has(it) || referenceTo(it)),
  );
  const causes = [
    ...problems.map(({ Cause }) => Cause),
    ...Waits.map(({ Why }) => Why),
    Breaker?.Reason,
    Rollout?.Failure?.Cause,
    ...reasons,
  ];
  const shorten = (whole: string): string => {
    let text = whole;
    for (const cause of causes) {
      const reference = cause && referenceTo(cause);
      if (cause && reference) text = text.replaceAll(cause, reference);
    }
    for (const reason of reasons) {
      const quoted = referenceTo(reason) ?? reason;
      text = text.replaceAll(` (${quoted})`, '').replaceAll(`: ${quoted})`, ')');
    }
    return text;
  };
  const lines = linesOf(group).filter(({ text }) => !problems.some(({ Cause }) => repeats(Cause, text)));
  const linesFor = ({ Why }: WaitView) =>
    lines.filter(({ kind, text }) => kind === 'skipped' && repeats(text, Why));
  // One wait stands for the lines of all its members.
  const adding = shownWaits(Waits, Converged);
  const waits = Waits.filter((it) => adding.includes(it) || linesFor(it).length > 1);
  const covered = new Set(waits.filter(({ InReasons }) => InReasons).flatMap(linesFor));
  return {
    lines: lines.filter((it) => !covered.has(it)).map((it) => ({ ...it, text: shorten(it.text) })),
    waits: waits.map((it) => ({
      ...it,
      Why: referenceTo(withoutLabel(it.Why, it.Reason)) ?? shorten(it.Why),
    })),
    referenceTo,
    shorten,
  };
};
