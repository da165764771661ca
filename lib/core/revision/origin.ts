const COMMANDS = ['api', 'scale', 'shrink', 'restart', 'refresh', 'rollback'] as const;

/** The stored origin of a revision: a command, or the key of an upload. */
export type OriginName = (typeof COMMANDS)[number] | `s3:${string}`;

/** `other`: an origin that a newer release has stored. */
export type OriginKind = (typeof COMMANDS)[number] | 'upload' | 'other';

/** Parses the origin of a history entry. */
export const originOf = (entry: { readonly origin: string } | undefined): OriginKind =>
  COMMANDS.find((name) => name === entry?.origin) ?? (entry?.origin.startsWith('s3:') ? 'upload' : 'other');

/** Whether a `Refresh` or a restart has released other images under the same config hash. */
export const changesImages = (entry: { readonly origin: string; readonly newImages?: true }): boolean =>
  originOf(entry) === 'refresh' || entry.newImages === true;
