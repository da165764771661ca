/** The revision of each group that a plan was made for, by ID. */
export type BaseRevisionsByGroup = Readonly<Record<string, number>>;

/**
 * Returns the revision number that a plan is based on, or 0 if Holdfast does not manage the group. The stored number cannot be used
 * then, because an unwatch or a destroy keeps it.
 */
export const baseRevision = (
  group: { readonly watch: string; readonly revision: number } | undefined,
): number => (group?.watch === 'watched' ? group.revision : 0);
