/**
 * Removes repeated causes from human-readable output, where a group's reasons and waits would quote its problems again. The JSON
 * output keeps them all.
 */

import type { StatusLine } from '../../core/state/status-line.js';
import { containsMessage, withoutLabel } from '../../core/text/repeats.js';
import type { GroupView, PostponedWorkView } from './api-views.js';
import { groupProblemItems } from './attention.js';
import { mergeAttentionItemsByCause } from './fold-attention.js';
import { statusLinesOfView } from './state-views.js';
import { waitsToShow } from './wait-views.js';

/** Whether a cause's text is long enough to be replaced by a reference to its problem. A shorter one is easier to read twice. */
export const isCauseLongEnoughToReference = (cause: string): boolean => cause.length > 24;

interface UnrepeatedDetails {
  readonly lines: readonly StatusLine[];
  readonly waits: readonly PostponedWorkView[];
  /** Returns a reference such as `see "no capacity"` to the problem with this cause, if there is one. */
  readonly referenceTo: (cause: string) => string | undefined;
  /** Replaces the causes in a text by references. */
  readonly shorten: (text: string) => string;
}

/**
 * Returns the status lines and waits that add information to the group's problems, with repeated causes replaced by references.
 * `listed` has the health reasons that the view already shows beside the instances.
 */
export const deduplicateStatusDetails = (
  group: GroupView,
  listed: ReadonlySet<string | undefined> = new Set(),
): UnrepeatedDetails => {
  const { Waits = [], Converged, Breaker, Rollout, Instances } = group;
  const problems = mergeAttentionItemsByCause(groupProblemItems(group));
  const referenceTo = (cause: string) => {
    const problem =
      isCauseLongEnoughToReference(cause) && problems.find(({ Cause }) => containsMessage(Cause, cause));
    return problem ? `see "${problem.Name}"` : undefined;
  };
  const reasons = [...new Set(Instances.flatMap(({ Reason }) => Reason ?? []))].filter(
    (it) => isCauseLongEnoughToReference(it) && (listed.has(it) || referenceTo(it)),
  );
  const causes = [
    ...problems.map(({ Cause }) => Cause),
    ...Waits.map(({ Why }) => Why),
    Breaker?.Reason,
    Rollout?.Failure?.Cause,
    ...reasons,
  ];
  const shorten = (original: string): string => {
    let text = original;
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
  const lines = statusLinesOfView(group).filter(
    ({ text }) => !problems.some(({ Cause }) => containsMessage(Cause, text)),
  );
  const linesFor = ({ Why }: PostponedWorkView) =>
    lines.filter(({ kind, text }) => kind === 'skipped' && containsMessage(text, Why));
  // A wait that covers several status lines is shown instead of them.
  const adding = waitsToShow(Waits, Converged);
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
