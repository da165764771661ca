import type { GroupId } from '../../core/base/ids.js';
import type { DestroyRequest } from '../../core/group/group-record.js';
import type { DocumentFingerprint } from '../../core/revision/applied-document.js';
import type { ParsedSpec } from '../../ports/spec-parser.js';
import type { CommitPrecondition } from './basis.js';
import type { CommitOrigin } from './origin.js';
import type { ShownPlan } from './require-planned.js';

export interface CommitRequest extends ShownPlan {
  readonly specs: readonly ParsedSpec[];
  readonly pretend: boolean;
  /** The user accepts that more instances are terminated at once than the budget allows. */
  readonly confirm: boolean;
  /** The caller is interactive, so unusually large growth needs confirmation. */
  readonly asksToGrow?: boolean;
  readonly requestId?: string;
  readonly origin: CommitOrigin;
  /** The result of the signature check for each group's own file, if the groups come from several files. */
  readonly signed?: ReadonlyMap<GroupId, Pick<CommitOrigin, 'admission' | 'rejected'>>;
  /** The fingerprint of each group's document, for a commit with `--changed`. */
  readonly marks?: ReadonlyMap<GroupId, DocumentFingerprint>;
  /** The user's message, which is stored in the revision history. */
  readonly message?: string | undefined;
  /** Instances to terminate, stored in the same write, so that a scale-in removes these and no others. */
  readonly naming?: readonly DestroyRequest[];
  /** The commit restores a group whose record was lost: the group has no record, and adopts instances with this control plane's tag. */
  readonly restoresGroups?: boolean;
  readonly basis: CommitPrecondition;
}

/** The request as it applies to one of its groups. */
export const commitRequestForGroup = (request: CommitRequest, id: GroupId): CommitRequest => ({
  ...request,
  origin: {
    ...request.origin,
    ...request.signed?.get(id),
    ...(request.marks && { mark: request.marks.get(id) }),
  },
});
