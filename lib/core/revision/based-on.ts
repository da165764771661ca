/** The revision of each group that a plan was made for, by ID. */
export type BaseRevisionsByGroup = Readonly<Record<string, number>>;

/**
 * Returns the revision number that a plan is based on, or 0 if Holdfast does not manage the group. The stored number cannot be used
 * then, because an unwatch or a destroy keeps it.
 */
export const baseRevision = (
  group: { readonly watch: string; readonly revision: number } | undefined,
): number => (group?.watch === 'watched' ? group.revision : 0);

/**
 * The harm that a plan has shown. A group changes without a new revision when it scales, when a rollout proceeds, and when its
 * data is restored, so a confirmation repeats these effects beside the revision.
 */
export interface PlanEffects {
  /** The number of instances that are terminated without a successor. */
  readonly Terminates: number;
  /** The number of instances that a rollout replaces. */
  readonly Replaces: number;
  /** A hash of each further consequence, such as a volume that a pet loses. */
  readonly Risks: readonly string[];
}

export type PlanEffectsByGroup = Readonly<Record<string, PlanEffects>>;

/** Whether a plan does anything that the confirmed plan has not shown. A plan that does less needs no new confirmation. */
export const exceedsShownEffects = (now: PlanEffects, shown: PlanEffects): boolean =>
  now.Terminates > shown.Terminates ||
  now.Replaces > shown.Replaces ||
  now.Risks.some((risk) => !shown.Risks.includes(risk));
