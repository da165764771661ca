/** The revision of each group that a plan was made for, by ID. */
export type BaseRevisionsByGroup = Readonly<Record<string, number>>;

/** The revision that a plan is based on. It is 0 unless the group is watched, because an unwatch and a destroy keep the number. */
export const baseRevision = (
  group: { readonly watch: string; readonly revision: number } | undefined,
): number => (group?.watch === 'watched' ? group.revision : 0);
