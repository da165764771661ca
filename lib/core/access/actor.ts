/** The requester of a change, as far as known. It is informational, and authorizes nothing. */
export interface Actor {
  /**
   * How the requester is known. `caller`: verified by AWS. `stated`: the client's unverified claim. `upload`: identified by its
   * file.
   */
  readonly kind: 'caller' | 'stated' | 'upload';
  /** An ARN, a name, or the key of an object. */
  readonly name: string;
}

/** A display name: the resource part of a caller's ARN, such as `assumed-role/Admin/alice`. */
export const actorDisplayName = ({ kind, name }: Actor): string =>
  (kind === 'caller' && name.split(':').slice(5).join(':')) || name;
