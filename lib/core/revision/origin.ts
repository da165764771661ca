const COMMANDS = ['api', 'scale', 'shrink', 'restart', 'refresh', 'rollback'] as const;

/** The stored origin of a revision: a command, or the key of an upload. */
export type RevisionOriginName = (typeof COMMANDS)[number] | `s3:${string}`;

/** The kind of a revision's origin. `other` is an origin that a newer release has stored. */
export type RevisionOriginKind = (typeof COMMANDS)[number] | 'upload' | 'other';

/** Parses the origin of a history entry. */
export const revisionOriginOf = (entry: { readonly origin: string } | undefined): RevisionOriginKind =>
  COMMANDS.find((name) => name === entry?.origin) ?? (entry?.origin.startsWith('s3:') ? 'upload' : 'other');

/** Whether a `Refresh` or a restart has released other images under the same config hash. */
export const revisionChangesImages = (entry: {
  readonly origin: string;
  readonly newImages?: true;
}): boolean => revisionOriginOf(entry) === 'refresh' || entry.newImages === true;
